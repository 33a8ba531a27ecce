// The list of blocks.
import { useRef } from "./vendor.js";
import { Activity } from "./activity.js";
import { Heading, pageSize } from "./layout.js";
import { second, since, status } from "./live.js";
import { guestName } from "./names.js";
import { CursorPager, currentPlace, turnTo, usePage } from "./pager.js";
import { blockGap } from "./search.js";
import { short } from "./shortids.js";
import { duration, number, t } from "./text.js";
import { Card, Participant, Table, html } from "./ui.js";

/** @import { Client, Winner } from "./client.js" */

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

/** @typedef {(height: number) => Promise<Winner[]>} Reader returns a page from a height down, and one block more */

/**
 * The node lists blocks only downward. So this bisects for the height from which one page reaches down to a block, or
 * takes the newest if there are fewer rows. It returns what the node lists from there.
 * @param {Reader} read
 * @param {{after: number, newest: number, guess: number}} heights
 */
async function readAfter(read, { after, newest, guess }) {
  let [low, high] = [after, newest];

  for (let top = Math.min(Math.max(guess, after + pageSize), high); ; top = Math.ceil((low + high) / 2)) {
    const list = await read(top);
    const count = list.filter((block) => block.height > after).length;

    if (count > pageSize) high = list[1].height;
    else if (count < pageSize && top < high) low = top;
    else return list;
  }
}

/**
 * Returns the blocks directly below or above a height, or else the newest, and the steps to the neighboring pages.
 * @param {Client} client
 * @param {{before?: number, after?: number, empty: boolean, guess: number}} query guess may be the first row's height.
 */
async function loadPage(client, { before, after, empty, guess }) {
  const oldest = status.value?.oldest || 1;
  const newest = (await client.call("winners", { empty, limit: 1 })).winners.at(0)?.height ?? 0;

  /** @type {Reader} */
  const read = async (height) =>
    height < oldest ? [] : (await client.call("winners", { height, empty, limit: pageSize + 1 })).winners;

  const top = before ? Math.min(before - 1, newest) : after ?? newest;
  const list = await (after ? readAfter(read, { after: Math.max(after, oldest - 1), newest, guess }) : read(top));
  const rows = list.filter((block) => block.height > (after ?? 0)).slice(0, pageSize);

  // A page without rows lies between top and the next height.
  const first = rows.at(0)?.height ?? Math.max(top, 1);
  const last = rows.at(-1)?.height ?? top + 1;

  return {
    rows,
    newer: newest > first ? { place: { after: String(first) } } : undefined,
    older: list.length > rows.length ? { place: { before: String(last) } } : undefined,
  };
}

/** @param {string} [text] */
const heightIn = (text = "") => (/^[1-9]\d{0,14}$/.test(text) ? Number(text) : undefined);

export function Blocks() {
  const { empty: filter, ...place } = currentPlace().place;
  const [before, after] = [place.before, place.after].map(heightIn);
  const empty = filter !== "false";

  const guess = useRef(0); // spares each refresh the bisection
  const state = usePage((client) => loadPage(client, { before, after, empty, guess: guess.current }), second.value);
  const { page } = state;
  const first = page?.rows.at(0)?.height;
  guess.current = first ?? 0;

  // With the other filter, the list continues downward from the same height.
  const top = after && first ? { before: String(first + 1) } : place;
  const toggle = () => turnTo({ place: state.isVoid ? {} : top }, empty ? { empty: "false" } : {});
  const gap = page && !page.older && status.value && status.value.oldest > 1 && blockGap(status.value);

  return html`
    <${Heading} title=${t("blocks")} />
    <div class="blocks"><${Card}>
      <${CursorPager} state=${state} isLive=${!before && !after} newer=${page?.newer} older=${page?.older}
        filter=${{ empty: filter }}>
        <label class="filter"><input type="checkbox" checked=${!empty} onChange=${toggle} />${t("hideEmpty")}</label>
      <//>
      ${page && (page.rows.length ? html`<${BlockTable} list=${page.rows} />` : html`<p>${t("noSuchBlocks")}</p>`)}
      ${gap && html`<p>${gap}</p>`}
    <//><${Activity} /></div>`;
}
