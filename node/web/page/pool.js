// The records that wait for a block.
import { Heading, KeyFigures, Pager, offsetOf, pageSize } from "./layout.js";
import { second } from "./live.js";
import { RecordTable } from "./records.js";
import { clean, number, t } from "./text.js";
import { Card, Pending, html, useNode } from "./ui.js";

/** @param {{page?: string}} props */
export function Pool({ page }) {
  const { data, error } = useNode(async (client) => {
    const status = await client.call("status");
    const offset = offsetOf(page, status.poolSize + status.poolQueued);
    return { status, offset, ...(await client.call("pool", { offset, limit: pageSize, ids: true })) };
  }, page, second.value);
  if (!data) return html`<${Heading} title=${t("pool")} /><${Pending} error=${error} />`;

  const { status, offset, pool, more = 0 } = data;
  const rule = status.rule.trim() !== "true" &&
    html`${t("nextBlockLead", { name: clean(status.name) })} <code>${status.rule}</code>`;

  return html`
    <${Heading} title=${t("pool")} lead=${t("poolLead")} />
    <${KeyFigures} list=${[
      [t("poolReady"), number(status.poolSize)],
      [t("poolQueued"), number(status.poolQueued)],
      [t("poolBytes"), number(status.poolBytes)],
    ]} />
    <${Card} title=${t("records")} lead=${rule}>
      <${Pager} route="pool" requested=${page} offset=${offset} total=${offset + pool.length + more} />
      <${RecordTable} list=${pool.map((record) => ({ record }))} />
    <//>`;
}
