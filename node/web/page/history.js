// The records of an account, the newest first.
//
// The node has cursors only toward older rows, so "Newer" follows the trail of the pages that were shown. It also has
// no cursor for the newest record. So the place of the first page is that record's id, and the cursor of the second.
import { pageSize } from "./layout.js";
import { second, status } from "./live.js";
import { CursorPager, currentPlace, usePage } from "./pager.js";
import { RecordTable } from "./records.js";
import { indexGap } from "./search.js";
import { t } from "./text.js";
import { Card, html, useNode } from "./ui.js";

/** @import { Client } from "./client.js" */
/** @import { Place } from "./pager.js" */

/**
 * @param {Client} client
 * @param {string} id
 */
async function loadRow(client, id) {
  const found = await client.call("record", { id });
  if (found.state !== "committed") throw new Error(`record ${id} is in no block`);

  const { record, height } = found;
  const { winners } = await client.call("winners", { height, limit: 1 });

  return { record: { ...record, id }, height, time: winners[0].time };
}

/**
 * Returns a page, with a place that keeps showing it.
 * @param {Client} client
 * @param {string} account
 * @param {Place} place
 */
async function loadPage(client, account, { first, cursor }) {
  /** @type {(limit: number, from?: string) => ReturnType<typeof client.call<"history">>} */
  const read = (limit, from) => client.call("history", { account, cursor: from, limit });

  if (cursor) {
    const rest = await read(first ? pageSize - 1 : pageSize, cursor);
    const rows = first ? [await loadRow(client, first), ...rest.records] : rest.records;
    return { ...rest, rows, place: { first, cursor } };
  }

  const newest = await read(1);
  if (!newest.next) return { ...newest, rows: newest.records, place: {} };

  const rest = await read(pageSize - 1, newest.next);
  const rows = [...newest.records, ...rest.records];
  return { ...rest, rows, place: { first: newest.records.at(0)?.id, cursor: newest.next } };
}

/**
 * Reports whether an account has records above a page that is not live.
 * @param {Client} client
 * @param {string} account
 * @param {Place} place
 */
async function hasNewerRecords(client, account, { first }) {
  if (!first) return true; // the cursor came from a newer page

  const { records } = await client.call("history", { account, limit: 1 });
  return records.at(0)?.id !== first;
}

/** @param {{account: string}} props */
export function History({ account }) {
  const { place, trail } = currentPlace();
  const isLive = !place.cursor;
  const state = usePage((client) => loadPage(client, account, place), isLive && second.value);
  const { page } = state;

  const newer = trail.length ? { place: trail[trail.length - 1], trail: trail.slice(0, -1) } : undefined;
  const older = page?.next ? { place: { cursor: page.next }, trail: [...trail, page.place] } : undefined;

  const isEndOfTrail = !isLive && !newer;
  const { data: hasNewer } = useNode(
    async (client) => isEndOfTrail && hasNewerRecords(client, account, place), isEndOfTrail && second.value,
  );
  const advice = isEndOfTrail && hasNewer ? t("newerRecords") : "";

  const doubt = status.value?.ready === false ? t("searchBehind") : page && !page.next && indexGap(page.index);
  const hasResult = page && (page.rows.length > 0 || !doubt); // with a doubt, "no records" could be wrong

  return html`
    <${Card} title=${t("history")} lead=${t("historyLead")}>
      <${CursorPager} state=${state} isLive=${isLive} newer=${newer} older=${older} advice=${advice} />
      ${hasResult && html`<${RecordTable} list=${page.rows} account=${account} />`}
      ${doubt && html`<p>${doubt}</p>`}
    <//>`;
}
