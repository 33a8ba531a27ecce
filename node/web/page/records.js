// Lists of records.
import { head, rate, second, since } from "./live.js";
import { short } from "./shortids.js";
import { clean, duration, number, t } from "./text.js";
import { multilineText } from "./transfers.js";
import { Card, Summary, Table, html, useNode } from "./ui.js";

/** @import { Client, Item } from "./client.js" */
/** @typedef {Item extends infer R ? (R extends Item ? keyof R : never) : never} FieldName */
/** @typedef {{[F in FieldName]?: Extract<Required<Item>, Record<F, unknown>>[F]}} Fields of any type of record */
/** @typedef {{record: Fields, height?: number, time?: string}} Row height and time are those of the block */

/**
 * Returns the amount, with a sign if it changes the balance of the account.
 * @param {Fields} record
 * @param {string} [account]
 */
function amountOf({ type, amount, all, sender, receiver }, account) {
  if (all) return t("wholeAmount");
  if (amount === undefined) return "";
  if (!account || !amount || sender === receiver || type === "undelegate") return number(amount);
  if (receiver === account) return html`<span class="good">+${number(amount)}</span>`;
  return `${sender === account ? "−" : ""}${number(amount)}`;
}

/** @param {{list: Row[], account?: string}} props */
export function RecordTable({ list, account }) {
  if (!list.length) return html`<p>${t("noRecords")}</p>`;

  const rows = list.map(({ record, height = 0, time }) => [
    html`<a href="#/record/${record.id}"><code>${short(record.id ?? "")}</code></a>`,
    html`
      <${Summary} record=${record} />
      ${record.data && html`<bdi class="excerpt">${clean(multilineText(record.data) ?? record.data)}</bdi>`}`,
    amountOf(record, account),
    ...(time ? [html`<a href="#/block/${height}">${number(height)}</a>`, duration(since(time))] : []),
  ]);
  const labels = [t("record"), t("content"), t("field.amount"), t("height"), t("age")];

  return html`
    <${Table} layout="records" head=${labels.slice(0, rows[0].length)} rows=${rows}
      classes=${["", "wrapped", "numeric", "numeric", "numeric"]} />`;
}

/**
 * Returns the newest records of the chain, the newest first.
 * @param {Client} client
 * @param {number} count
 */
export async function newestRecords(client, count) {
  const { winners } = await client.call("winners", { limit: count, empty: false });

  /** @type {Row[]} */
  const list = [];
  for (const { height, time, records } of winners) {
    const limit = Math.min(records, count - list.length);
    if (!limit) break;

    const { items = [] } = await client.call("block", { height, ids: true, offset: -limit, limit });
    list.push(...items.reverse().map((record) => ({ record, height, time })));
  }

  return list;
}

/** @param {{count?: number}} props */
export function LatestRecords({ count = 6 }) {
  const { data } = useNode((client) => newestRecords(client, count), rate.value > 1 ? second.value : head.value);

  return !!data?.length && html`
    <${Card} title=${t("latestRecords")} kind="latest"><${RecordTable} list=${data} /><//>`;
}
