// Why a validator was slashed or jailed. The browser verifies the evidence of double signing.
import { VerificationError, recordId, verifyDoubleSign } from "./client.js";
import { Heading, KeyFigures, blockLink } from "./layout.js";
import { second, status } from "./live.js";
import { clean, number, percent, t } from "./text.js";
import { Card, Copy, Participant, Pending, Table, Verdict, html, useNode } from "./ui.js";
import { NoValidator, State, findValidators } from "./validator.js";

/** @import { Client, DoubleSign } from "./client.js" */
/** @import { KnownValidator } from "./ui.js" */

/**
 * Verifies that a final block has the record, and that it proves a double sign of the key.
 * @param {Client} client
 * @param {string} key
 * @param {string} id of the record
 */
async function verifyEvidence(client, key, id) {
  const { networkId, genesis } = await client.genesis();
  const { record } = await client.call("record", { id, times: true });
  const doubleSign = record?.type === "evidence" ? record.doubleSign : null;

  try {
    if (!record || doubleSign?.validator !== key) throw new Error("the evidence is not against this validator");
    verifyDoubleSign(doubleSign, networkId);
    if (recordId(record) !== id) throw new Error("the evidence is not the record in the block");
  } catch (error) {
    throw new VerificationError(/** @type {Error} */ (error).message);
  }

  const { height } = (await client.verifyRecord(id)).header;
  const { set, stake, skippedSets } = await client.verifyBlock(height);

  // The node could give the key the name of an innocent validator.
  const name = clean([...set, ...genesis.validators].find((v) => v.key === key)?.name ?? key);

  return { doubleSign, height, name, skippedSets, share: percent(stake.signed / stake.total, 0) };
}

/** @param {{id: string}} props */
export function Slash({ id }) {
  const named = findValidators(id);
  const v = named.find((one) => one.evidence) ?? named[0];

  if (!v) return html`<${NoValidator} id=${id} />`;
  if (v.evidence) return html`<${Equivocation} v=${v} id=${v.evidence} />`;
  if (!v.slashed) return html`<${Heading} title=${t("notSlashed", v)} />`;

  return html`
    <${Heading} title=${t("whySlashed", v)} lead=${t("downtimeLead", status.value?.params.staking?.downtime)} />
    <${Penalty} v=${v} reason="downtime" />`;
}

/** @param {{v: KnownValidator, id: string}} props */
function Equivocation({ v, id }) {
  const { data, error } = useNode((client) => verifyEvidence(client, v.key, id), id);
  if (!data) return html`<${Heading} title=${t("whySlashed", v)} /><${Pending} error=${error} />`;

  const { doubleSign, name, height, share } = data;
  const place = { name, height: number(doubleSign.height), round: number(doubleSign.round) };
  const offense = t(doubleSign.kind === "proposal" ? "proposedTwice" : "votedTwice", place);

  return html`
    <${Heading} title=${t("whySlashed", { name })} lead="${offense} ${t("doubleSignLead")}"
      facts=${[blockLink(height), html`<a href="#/record/${id}">${t("type.evidence")}</a>`]} />
    <div class="halves">
      <${Conflict} ...${doubleSign} />
      <${Card} title=${t("verifiedHere")}>
        <${Verdict} good>${t("verifiedSignatures", { name })}<//>
        <${Verdict} good>${t("verifiedConflict")}<//>
        <${Verdict} good>${t("verifiedInclusion", { height: number(height), share })}<//>
        ${data.skippedSets && html`<p>${t("skippedForSlash")}</p>`}
      <//>
    </div>
    <${Penalty} v=${v} reason="doubleSign" />`;
}

/**
 * Shows the two messages side by side, beginning with what differs.
 * @param {DoubleSign} props
 */
function Conflict({ kind, first, second }) {
  const isProposal = kind === "proposal";
  const titles = [1, 2].map((n) => t(isProposal ? "nthProposal" : "nthVote", { n }));

  /** @type {(label: string, field: keyof typeof first, show: (message: typeof first) => unknown) => unknown[]} */
  const row = (label, field, show) => {
    const isConflict = field !== "signature" && first[field] !== second[field];
    return [t(label), ...[first, second].map((m) => (isConflict ? html`<b class="bad">${show(m)}</b>` : show(m)))];
  };

  const rows = [
    row("forBlock", "block", ({ block }) => (/^0+$/.test(block) ? t("nilBlock") : html`<${Copy} text=${block} />`)),
    isProposal && row("validRound", "validRound", ({ validRound }) => (validRound < 0 ? "–" : number(validRound))),
    row("field.signature", "signature", ({ signature }) => html`<${Copy} text=${signature} />`),
  ];

  return html`
    <${Card} title=${t("difference")}>
      <${Table} layout="conflict" head=${[t(`type.${kind}`), ...titles]} rows=${rows.filter(Boolean)} />
    <//>`;
}

/**
 * Shows the newest slash, as posnet events does. The figure of the validator is the sum of all its slashes.
 * @param {{v: KnownValidator, reason: "downtime" | "doubleSign"}} props
 */
function Penalty({ v, reason }) {
  const { data, error } = useNode(
    (client) => client.call("events", { validator: v.key, kinds: ["slash"], newest: true, limit: 1 }),
    second.value, // the index can lag behind the chain
  );
  if (!data) return html`<${Pending} error=${error} />`;

  const total = v.slashed ?? 0;
  const burned = data.events.find((e) => e.reason === reason)?.amount ?? 0;
  const isKnown = burned > 0 || data.index.complete;

  return html`
    <${KeyFigures} list=${[
      [t("penalty"), `${status.value?.params.staking?.[reason].slashPercent}%`],
      [t("tokensBurned"), isKnown ? number(burned) : t("earningsUnknown")],
      total > burned && [t("allPenalties"), html`<a href="#/validator/${v.key}">${number(total)}</a>`],
      [t("state"), html`<${State} v=${v} />`],
    ]} />
    <p class="note">${t("penaltyLead")}</p>`;
}

/**
 * Why a validator was jailed, also after its return.
 * @param {{id: string, page?: string}} props page is the height.
 */
export function Jail({ id, page }) {
  const height = Number(page);
  const { data, error } = useNode((client) => client.call("events", { validator: id, from: height, to: height }), page);
  if (!data) return html`<${Heading} title=${t("events")} /><${Pending} error=${error} />`;

  if (data.index.head < height) {
    return html`<${Heading} title=${t("searchUnsure")} lead=${t("blockNotYet", { height: number(height) })} />`;
  }

  const jail = data.events.find((e) => e.kind === "jail");
  if (!jail) return html`<${Heading} title=${t("searchNothing")} />`;

  const [v] = findValidators(id);
  const burned = data.events.find((e) => e.kind === "slash" && e.reason === "downtime")?.amount ?? 0;

  return html`
    <${Heading} title=${t("whyJailed", { name: clean(jail.name) })}
      facts=${[blockLink(jail.height), html`<${Participant} id=${id} name=${jail.name} />`]}
      lead=${t("downtimeLead", status.value?.params.staking?.downtime)} />
    <${KeyFigures} list=${[
      [t("jailEnd"), t("block", { height: number(jail.due) })],
      [t("tokensBurned"), number(burned)],
      v && [t("stateNow"), html`<${State} v=${v} />`],
    ]} />
    <p class="note">${t("jailNote")}</p>`;
}
