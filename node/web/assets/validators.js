// The list of validators, their connections, and evidence against them.
import { Heading, KeyFigures } from "./layout.js";
import { second, staking, status, validators } from "./live.js";
import { Awaited } from "./notice.js";
import { StakeShares } from "./shares.js";
import { clean, number, t } from "./text.js";
import { Card, Participant, Table, Verdict, Who, allValidators, byName, html, initials, useNode } from "./ui.js";
import { SlashLink, State, describe } from "./validator.js";

/** @import { Peer, ValidatorStatus } from "./client.js" */

const plainColumns = ["stake", "expected", "won", "missed", "height", "version"];
const stakingColumns = [
  "stake", "stake.own", "stake.delegated", "field.commissionPercent", "stake.rewards", "stake.uptime", "stake.slashed",
];

export function Validators() {
  const { data } = useNode((client) => client.call("peers"), second.value);
  const peers = data?.peers ?? [];
  const bonds = staking.value;
  const columns = bonds ? stakingColumns : plainColumns;
  const list = [...allValidators.value].sort((a, b) => b.effectiveStake - a.effectiveStake || byName(a, b));

  const rows = list.map((v) => {
    const values = describe(v, peers);
    return [html`<${Participant} id=${v.key} />`, html`<${State} v=${v} />`, ...columns.map((key) => values[key])];
  });

  return html`
    <${Heading} title=${t("validators")} />
    ${bonds && html`<${KeyFigures} list=${[
      [t("stake.bonded"), number(bonds.totals.bonded)],
      [t("stake.unbonding"), number(bonds.totals.unbonding)],
      [t("stake.burned"), number(bonds.totals.burned)],
      [t("stake.epochEnd"), t("block", { height: number(bonds.epochEnd) })],
    ]} />`}
    <${Card}>
      <${Awaited} />
      <${Table} stacked label=${t("validators")} rows=${rows} classes=${["", "", ...columns.map(() => "numeric")]}
        head=${["validator", "state", ...columns].map((key) => t(key))} />
      ${bonds && html`<p>${t("stake.weightNote")}</p>`}
    <//>
    <${StakeShares} />
    <div class="halves"><${Connections} peers=${peers} /><${Evidence} /></div>`;
}

/**
 * Which validator is connected to which, as each reports it.
 * @param {{peers: Peer[]}} props
 */
function Connections({ peers }) {
  const list = [...validators.value].sort(byName);
  const byKey = new Map(peers.map((p) => [p.key, p]));

  /** @type {(a: ValidatorStatus, b: ValidatorStatus) => string[]} class, mark and text */
  const connection = (a, b) => {
    const reported = a.online ? byKey.get(a.key)?.connected?.includes(b.name) : undefined;
    const connected = a.key === status.value?.key ? byKey.get(b.key)?.online : reported;

    if (connected === undefined) return ["", "·", t("unknown")];
    return connected ? ["good", "●", t("connected")] : ["bad", "○", t("notConnected")];
  };

  /** @param {string[]} connection */
  const sign = ([kind, mark, text]) => html`<span class=${kind} role="img" title=${text}>${mark}</span>`;

  return list.length > 1 && html`
    <${Card} title=${t("connections")} lead=${t("connectionsLead")}>
      <div class="scroll" tabindex="0" role="region" aria-label=${t("connections")}>
        <table class="matrix">
          <thead>
            <tr><td></td>${list.map((v) => html`<th scope="col" title=${v.name}>${initials(v.name)}</th>`)}</tr>
          </thead>
          <tbody>${list.map((a) => html`
            <tr>
              <th scope="row"><${Who} id=${a.key} /></th>
              ${list.map((b) => html`<td>${a !== b && sign(connection(a, b))}</td>`)}
            </tr>`)}
          </tbody>
        </table>
      </div>
    <//>`;
}

/** Evidence in the chain, and the evidence that only this node has. */
function Evidence() {
  const { evidence: count, equivocators } = status.value ?? {};
  const { data } = useNode((client) => client.call("evidence"), count, JSON.stringify(equivocators));
  const banned = allValidators.value.filter((v) => v.evidence);

  /** @type {(text: string, list?: {validator: string, name: string, height: number, round: number}[]) => unknown[]} */
  const sentences = (text, list = []) => list
    .filter((e) => !banned.some((v) => v.key === e.validator))
    .map((e) => t(text, { name: clean(e.name), height: number(e.height), round: number(e.round) }));

  const found = [
    ...banned.map((v) => html`<${SlashLink} v=${v} />`),
    ...new Set(sentences("votedTwice", data?.evidence)), // the same for prevotes and precommits
    ...sentences("proposedTwice", data?.proposals),
  ];

  return html`
    <${Card} title=${t("evidence")} lead=${t("evidenceLead")}>
      ${data && !found.length && html`<${Verdict} good>${t("noEvidence")}<//>`}
      ${found.map((line) => html`<${Verdict}>${line}<//>`)}
    <//>`;
}
