// The list of validators, their connections, and evidence against them.
import { Feed } from "./feed.js";
import { Heading, KeyFigures } from "./layout.js";
import { head, lastSeen, now, second, sinceAtNode, staking, status, validators } from "./live.js";
import { Awaited, isEpochWaiting } from "./notice.js";
import { Quorum } from "./quorum.js";
import { StakeShares } from "./shares.js";
import { Strip } from "./strip.js";
import { clean, number, t } from "./text.js";
import { Card, Participant, Table, Verdict, Who, allValidators, byName, html, initials, useNode } from "./ui.js";
import { SlashLink, State, describe, linkKeys, yieldNote } from "./validator.js";

/** @import { Peer, ValidatorStatus } from "./client.js" */

const plainColumns = ["stake", "expected", "won", "missed", "height", "version"];
const stakingColumns = [
  "stake.power", "stake.own", "stake.delegated", "field.commissionPercent", "stake.yield", "stake.uptime",
];

/** In milliseconds. Validators report their connections every ten seconds. */
const reportAge = 12_000;

/** The class, the mark and the key of the text for each state of a connection. */
const signs = { up: ["good", "●", "connected"], down: ["bad", "○", "notConnected"], unknown: ["", "?", "unknown"] };

export function Validators() {
  const { data } = useNode((client) => client.call("peers"), second.value);
  const peers = data?.peers ?? [];
  const bonds = staking.value;
  const figures = bonds ? [...stakingColumns, ...(bonds.totals.burned ? ["stake.slashed"] : [])] : plainColumns;
  const columns = [...linkKeys(), ...figures];
  const list = [...allValidators.value].sort((a, b) => b.effectiveStake - a.effectiveStake || byName(a, b));

  const rows = list.map((v) => {
    const values = describe(v, peers);
    if (!v.slashed) values["stake.slashed"] = null; // a phone leaves out empty cells

    const state = html`<${State} v=${v} peers=${peers} />`;
    return [html`<${Participant} id=${v.key} />`, state, ...columns.map((key) => values[key])];
  });

  return html`
    <${Heading} title=${t("validators")} />
    ${bonds && html`<${KeyFigures} list=${[
      [t("stake.bonded"), number(bonds.totals.bonded)],
      [t("stake.unbonding"), number(bonds.totals.unbonding)],
      [t("stake.burned"), number(bonds.totals.burned)],
      [t(isEpochWaiting() ? "stake.earliestEnd" : "stake.epochEnd"), t("block", { height: number(bonds.epochEnd) })],
    ]} />`}
    <${Card}>
      <${Awaited} />
      <${Table} layout="stacked" label=${t("validators")} rows=${rows}
        classes=${["", "", ...columns.map((key) => (key === "region" ? "" : "numeric"))]}
        head=${["validator", "state", ...columns].map((key) => t(key))} />
      ${bonds && html`<p>${t("stake.weightNote")} ${yieldNote()}</p>`}
    <//>
    <${Quorum}>${head.value > 0 && html`<${Strip} />`}<//>
    <${StakeShares} />
    <div class="halves"><${Connections} peers=${peers} /><${Evidence} /></div>
    <${Feed} />`;
}

/**
 * Which validator is connected to which, as each reports it.
 * @param {{peers: Peer[]}} props
 */
function Connections({ peers }) {
  const list = [...validators.value].sort(byName);
  const byKey = new Map(peers.map((p) => [p.key, p]));

  /** @param {ValidatorStatus} v */
  const hasJustCome = (v) => v.online && sinceAtNode(byKey.get(v.key)?.since) < reportAge;

  /** @type {(a: ValidatorStatus, b: ValidatorStatus) => string[]} */
  const connection = (a, b) => {
    const hasJustLeft = !b.online && now.value - (lastSeen.get(b.key)?.at ?? 0) < reportAge;
    const isListed = byKey.get(a.key)?.connected?.includes(b.name);
    const isOutdated = hasJustLeft || (!isListed && [a, b].some(hasJustCome));
    const reported = a.online && !isOutdated ? isListed : undefined;
    const connected = a.key === status.value?.key ? byKey.get(b.key)?.online : reported;

    if (connected === undefined) return signs.unknown;
    return connected ? signs.up : signs.down;
  };

  /** @param {string[]} connection */
  const sign = ([kind, mark, text]) => html`<span class=${kind} role="img" title=${t(text)}>${mark}</span>`;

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
      <p class="names">${Object.values(signs).map(([kind, mark, text]) => html`
        <span><span class=${kind}>${mark}</span> ${t(text)}</span>`)}
      </p>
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
