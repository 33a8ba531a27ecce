// Why a validator was slashed or jailed. The browser verifies the evidence of double signing.
import { SkippedSets } from "./block.js";
import { VerificationError, recordId, verifyDoubleSign } from "./client.js";
import { Facts, Heading, KeyFigures, blockLink } from "./layout.js";
import { status } from "./live.js";
import { clean, number, percent, t } from "./text.js";
import { Card, Copy, Participant, Pending, Verdict, html, useNode } from "./ui.js";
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

  const downtime = status.value?.params.staking?.downtime;
  return html`
    <${Heading} title=${t("whySlashed", v)} lead=${t("downtimeLead", downtime)} />
    <${Penalty} v=${v} slashPercent=${downtime?.slashPercent} />`;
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
    <${Penalty} v=${v} slashPercent=${status.value?.params.staking?.doubleSign.slashPercent} />
    <div class="halves">
      ${[doubleSign.first, doubleSign.second].map((message, i) => html`
        <${Message} n=${i + 1} name=${name} ...${doubleSign} ...${message} />`)}
    </div>
    <${Card} title=${t("verifiedHere")}>
      <${Verdict} good>${t("verifiedSignatures", { name })}<//>
      <${Verdict} good>${t("verifiedConflict")}<//>
      <${Verdict} good>${t("verifiedInclusion", { height: number(height), share })}<//>
      ${data.skippedSets && html`<${SkippedSets} />`}
    <//>`;
}

/** @param {DoubleSign & DoubleSign["first"] & {n: number, name: string}} props */
const Message = ({ n, name, kind, validator, height, round, block, validRound, signature }) => html`
  <${Card} title=${t(kind === "proposal" ? "nthProposal" : "nthVote", { n })}>
    <${Facts} list=${[
      [t("validator"), html`<${Participant} id=${validator} name=${name} />`],
      [t("height"), number(height)],
      [t("field.round"), number(round)],
      kind !== "proposal" && [t("step"), t(`type.${kind}`)],
      [t("forBlock"), html`<b class="bad">${/^0+$/.test(block) ? t("nilBlock") : html`<${Copy} text=${block} />`}</b>`],
      kind === "proposal" && [t("validRound"), validRound < 0 ? "–" : number(validRound)],
      [t("field.signature"), html`<${Copy} text=${signature} />`],
    ]} />
  <//>`;

/** @param {{v: KnownValidator, slashPercent: number}} props */
const Penalty = ({ v, slashPercent }) => html`
  <${KeyFigures} list=${[
    [t("penalty"), `${slashPercent}%`],
    [t("tokensBurned"), number(v.slashed ?? 0)],
    [t("state"), html`<${State} v=${v} />`],
  ]} />
  <p class="note">${t("penaltyLead")}</p>`;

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
