// Parts that the views of the explorer share.
import { head, status } from "./live.js";
import { language, number, t } from "./text.js";
import { html } from "./ui.js";

/** Rows in a page of a list. */
export const pageSize = 25;

/** @typedef {([label: string, value: unknown] | false | undefined)[]} Labeled */

/** @param {Labeled} list */
const terms = (list) => list.map((row) => row && html`<div><dt>${row[0]}</dt><dd>${row[1]}</dd></div>`);

/** @param {{list: Labeled}} props */
export const Facts = ({ list }) => html`<dl class="labeled">${terms(list)}</dl>`;

/** @param {{list: Labeled}} props */
export const KeyFigures = ({ list }) => html`<dl class="card key-figures">${terms(list)}</dl>`;

/** @param {{title: unknown, lead?: string, facts?: unknown[], children?: unknown}} props */
export const Heading = ({ title, lead, facts, children }) => html`
  <div class="heading">
    ${facts && html`<p class="facts">${facts.map((fact) => html`<span>${fact}</span>`)}${children}</p>`}
    <h1>${title}</h1>
    ${lead && html`<p class="lead">${lead}</p>`}
  </div>`;

/**
 * A link to a neighboring page. Without one it stays as a disabled link, so that it keeps its room and the focus.
 * @param {string} sign
 * @param {string} label
 * @param {string | false} route
 * @param {string} [id] lets the focus follow the link to another view
 */
const step = (sign, label, route, id) => html`
  <a id=${id} href=${route ? `#/${route}` : location.hash} aria-label=${label} aria-disabled=${!route}
    tabindex=${route ? 0 : -1}>${sign}</a>`;

/**
 * Links to the same view of the previous and the next block.
 * @param {{view: string, height: number}} props
 */
export function Neighbors({ view, height }) {
  const oldest = status.value?.oldest ?? 1;

  return html`
    <span class="steps" data-paging>
      ${step("←", t("previous"), height > oldest && `${view}/${height - 1}`, "previous")}
      ${step("→", t("next"), height < head.value && `${view}/${height + 1}`, "next")}
    </span>`;
}

/**
 * Returns the offset of a page, which a URL counts from 1. For a page that does not exist, it takes the nearest.
 * @param {string | undefined} page
 * @param {number} total
 */
export const offsetOf = (page, total) =>
  pageSize * Math.max(0, Math.min(parseInt(page ?? "") || 1, Math.ceil(total / pageSize)) - 1);

/**
 * The offset is that of the rows that are shown. The links count from the requested page, which may still be loading.
 * @param {{route: string, requested?: string, offset: number, total: number}} props
 */
export function Pager({ route, requested, offset, total }) {
  const page = offsetOf(requested, total) / pageSize + 1;
  const last = Math.ceil(total / pageSize);
  const range = `${number(offset + 1)}–${number(Math.min(total, offset + pageSize))}`;

  /** @type {(to: number, sign: string) => unknown} */
  const link = (to, sign) => step(sign, t("pageNumber", { n: to }), to !== page && `${route}/${to}`);

  return last > 1 && html`
    <p class="facts pages">
      <span>${t("of", { value: range, total: number(total) })}</span>
      <span class="steps" data-paging>
        ${link(1, "«")}${link(Math.max(page - 1, 1), "‹")}${link(Math.min(page + 1, last), "›")}${link(last, "»")}
      </span>
    </p>`;
}

/** @param {number} height */
export const blockLink = (height) => html`<a href="#/block/${height}">${t("block", { height: number(height) })}</a>`;

/** @param {string | number} time RFC 3339, or milliseconds since 1970 */
export const dateAndTime = (time) => new Date(time).toLocaleString(language);

/** @param {number} amount */
export const tokens = (amount) => t(amount === 1 ? "oneToken" : "tokens", { n: number(amount) });
