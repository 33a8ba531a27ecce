// The list of blocks.
import { useState } from "./vendor.js";
import { Activity } from "./activity.js";
import { CursorPager, Heading, pageSize } from "./layout.js";
import { second, since, status } from "./live.js";
import { guestName } from "./names.js";
import { blockGap } from "./search.js";
import { duration, number, short, t } from "./text.js";
import { Card, Participant, Pending, Table, html, useNode } from "./ui.js";

/** @import { Winner } from "./client.js" */

/** @param {Winner} block */
function rowOf(block) {
  const height = number(block.height);
  const name = block.guest ? guestName(block.key) : block.validator;

  return [
    html`<a href="#/block/${block.height}">${height}</a>`,
    html`<code>${short(block.hash)}</code>`,
    html`<${Participant} id=${block.key} name=${name} guest=${block.guest} />`,
    number(block.round),
    number(block.records),
    duration(since(block.time)),
    html`<a href="#/draw/${block.height}" aria-label="${t("why")} ${t("wonBy", { height, name })}">${t("why")}</a>`,
  ];
}

/** @param {{list: Winner[]}} props */
export const BlockTable = ({ list }) => html`
  <${Table} label=${t("blocks")} rows=${list.map(rowOf)}
    head=${[t("height"), t("hash"), t("winner"), t("field.round"), t("records"), t("age"), t("draw")]}
    classes=${["", "optional", "", "numeric optional", "numeric", "numeric", "numeric"]} />`;

export function Blocks() {
  const [cursors, setCursors] = useState(/** @type {number[]} */ ([]));
  const [empty, setEmpty] = useState(true);
  const height = cursors.at(-1);

  // One block more than a page is the cursor of the next.
  const args = { height, empty, limit: pageSize + 1 };
  const oldest = status.value?.oldest ?? 1;
  const { data, error } = useNode((client) => client.call("winners", args), height ?? second.value, empty, oldest);
  const list = data?.winners.slice(0, pageSize) ?? [];
  const next = data?.winners[pageSize]?.height;

  return html`
    <${Heading} title=${t("blocks")} />
    <div class="blocks"><${Card}>
      <label class="filter">
        <input type="checkbox" checked=${!empty} onChange=${() => setEmpty(!empty)} />${t("hideEmpty")}
      </label>
      ${!data && html`<${Pending} error=${error} />`}
      ${data && (list.length ? html`<${BlockTable} list=${list} />` : html`<p>${t("noSuchBlocks")}</p>`)}
      ${!next && status.value && oldest > 1 && html`<p>${blockGap(status.value)}</p>`}
      <${CursorPager} cursors=${cursors} next=${next} onChange=${setCursors} />
    <//><${Activity} /></div>`;
}
