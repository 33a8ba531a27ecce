// One block: its verified header, its signers, its records and its rounds.
import { Facts, Heading, Pager, blockLink, dateAndTime, offsetOf, pageSize } from "./layout.js";
import { status } from "./live.js";
import { RecordTable } from "./records.js";
import { RoundsCard } from "./rounds.js";
import { number, percent, t } from "./text.js";
import { Card, Hash, Participant, Pending, StakeBar, Table, Verdict, html, twoThirds, useNode } from "./ui.js";

/** @import { Client } from "./client.js" */
/** @typedef {Awaited<ReturnType<Client["verifyBlock"]>>} VerifiedBlock */

/** With staking, each block begins with a signers record, which counts leave out. */
export const firstCounted = () => (status.value?.params.staking ? 1 : 0);

/**
 * Returns the round and the number of records, for a heading.
 * @param {VerifiedBlock["header"]} header
 */
export function blockFacts({ height, round, records }) {
  const n = records - firstCounted();
  const link = html`<a href="#/rounds/${height}">${t("round", { round: number(round) })}</a>`;

  return [link, t(n === 1 ? "oneRecord" : "nRecords", { n: number(n) })];
}

/** @param {{id: string, page?: string}} props */
export function Block({ id, page }) {
  const height = Number(id);
  const { data, error } = useNode((client) => client.verifyBlock(height));

  return html`
    <${Heading} title=${t("block", { height: number(height) })} facts=${data ? blockFacts(data.header) : []} />
    ${!data ? html`<${Pending} error=${error} />` : html`
      <div class="columns"><${Details} ...${data} /><${Signers} ...${data} /></div>
      <${Records} height=${height} total=${data.header.records - firstCounted()} page=${page} />
      <${RoundsCard} height=${height} />`}`;
}

/** @param {VerifiedBlock} props */
function Details({ header, hash, set }) {
  const { height, winner, proposer } = header;
  const name = set.find((v) => v.key === proposer)?.name;
  const actions = html`
    <div class="actions">
      <a class="button" href="#/draw/${height}">${t("whyWinner")}</a>
      <a class="button" href="#/change/${height}">${t("changeBlock")}</a>
    </div>`;

  const { data } = useNode((client) => client.call("block", { height, ids: true, limit: 1 }));
  const first = data?.items?.[0];
  const signers = first?.type === "signers" && html` · <a href="#/record/${first.id}">${t("type.signers")}</a>`;

  return html`
    <${Card} title=${t("details")} action=${actions}>
      <${Facts} list=${[
        winner !== proposer && [t("winner"), html`<${Participant} id=${winner} guest />`],
        [t("proposer"), html`<${Participant} id=${proposer} name=${name} />`],
        [t("time"), dateAndTime(header.time)],
        [t("parent"), height > 1 ? [blockLink(height - 1), signers] : t("genesis")],
        [t("parentHash"), html`<${Hash} text=${header.prev} />`],
        [t("hash"), html`<${Hash} text=${hash} />`],
        [t("recordsRoot"), html`<${Hash} text=${header.recordsRoot} />`],
        [t("stateDigest"), html`<${Hash} text=${header.state} />`],
      ]} />
    <//>`;
}

export function SkippedSets() {
  return html`<p class="verdict caution"><span aria-hidden="true">!</span> ${t("skippedSets")}</p>`;
}

/** @param {VerifiedBlock} props */
function Signers({ set, stake, skippedSets }) {
  const list = set
    .map(({ key, name, stake: weight }) => ({ key, name, weight, off: !stake.signers.includes(key) }))
    .sort((a, b) => Number(a.off) - Number(b.off) || b.weight - a.weight);

  const rows = list.map((v) => [
    html`<${Participant} id=${v.key} name=${v.name} />`,
    percent(v.weight / stake.total, 0),
    v.off ? "–" : t("yes"),
  ]);

  return html`
    <${Card} title=${t("whoSigned")} lead=${t("whoSignedLead")}>
      <${StakeBar} segments=${list} mark=${{ at: twoThirds(stake.total), label: t("twoThirds") }} />
      <${Table} head=${[t("validator"), t("stake"), t("signed")]} classes=${["", "numeric", "numeric"]} rows=${rows} />
      <${Verdict} good>${t("signedBy", { share: percent(stake.signed / stake.total, 0) })}<//>
      ${skippedSets && html`<${SkippedSets} />`}
    <//>`;
}

/**
 * Returns a page of the counted records of a block.
 * @param {Client} client
 * @param {number} height
 * @param {number} offset
 */
export async function loadRecords(client, height, offset) {
  const args = { height, ids: true, times: true, offset: offset + firstCounted(), limit: pageSize };
  const { items = [] } = await client.call("block", args);

  return { offset, items };
}

/** @param {{height: number, total: number, page?: string}} props */
function Records({ height, total, page }) {
  const offset = offsetOf(page, total);
  const { data, error } = useNode((client) => loadRecords(client, height, offset), offset);
  if (!data) return html`<${Pending} error=${error} />`;

  return html`
    <${Card} title=${t("records")}>
      <${Pager} route="block/${height}" requested=${page} offset=${data.offset} total=${total} />
      <${RecordTable} list=${data.items.map((record) => ({ record }))} />
    <//>`;
}
