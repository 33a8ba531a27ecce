// The frame of a chart over heights: its axes, and a mark for each event.
import { number, t } from "./text.js";
import { incidents } from "./timeline.js";
import { Chart, html } from "./ui.js";

/** The label of a mark takes at most this part of the width. */
const flagWidth = 0.36;
const flagRows = 3;

/**
 * Rounds up to 1, 2 or 5 times a power of ten.
 * @param {number} value
 */
export function roundUp(value) {
  const power = 10 ** Math.floor(Math.log10(value));
  return power * ([1, 2, 5].find((factor) => factor * power >= value) ?? 10);
}

/** @param {import("./timeline.js").Incident} incident */
const hasMark = ({ kind, beganEarlier }) => kind !== "return" && !beganEarlier;

/**
 * The labels of events, above the chart. The newest come first, and those without room get only their line.
 * @param {{marked: import("./timeline.js").Incident[], position: (height: number) => number}} props
 */
function Flags({ marked, position }) {
  /** @type {number[]} the left edge of the leftmost label in each row */
  const rows = [];

  const flags = marked.map((e) => {
    const at = position(e.height);
    const row = [...rows, Infinity].findIndex((left) => left > at + (1 - at) * flagWidth);
    const hasRoom = row < flagRows;
    if (hasRoom) rows[row] = at * (1 - flagWidth);

    const label = html`
      <a href="#/${e.route}" title=${e.text}>
        <span class="on-desktop">${e.name} </span>${t(`flag.${e.kind}`)}
      </a>`;
    return html`
      <div class="flag ${e.kind}" style=${{ "--at": `${100 * at}%`, "--row": hasRoom ? row + 1 : 0 }}>
        ${hasRoom && label}
      </div>`;
  });

  return html`<div class="flags" style=${{ "--row": rows.length, "--width": flagWidth }}>${flags}</div>`;
}

/**
 * @param {{from: number, to: number, values: string[], tall?: boolean, named?: boolean, children: unknown}} props
 *   values label the vertical axis from the top. named leaves room for names at the right edge. The other properties
 *   are those of Chart.
 */
export function Plot({ from, to, values, tall, named, children, ...chart }) {
  const span = Math.max(1, to - from);
  const maxTicks = to < 1000 ? 5 : to < 100_000 ? 3 : 2; // longer numbers would overlap on a phone
  const step = roundUp(Math.max(1, span / maxTicks));

  /** @param {number} height */
  const position = (height) => Math.min(1, (height - from) / span);

  const marked = incidents.value.filter((e) => hasMark(e) && e.height >= from);

  // The title of the axis and the edge of the card need room.
  const ticks = [0, 1, 2, 3, 4, 5]
    .map((i) => step * (Math.ceil(from / step) + i))
    .filter((height) => position(height) > 0.1 && position(height) < 0.97);

  return html`
    <div class="plot ${tall ? "tall" : ""} ${named ? "named" : ""}">
      <${Flags} marked=${marked} position=${position} />
      <${Chart} ...${chart}>
        <div class="area">
          ${children}
          ${marked.map((e) => html`<i class="flagpole" style=${{ left: `${100 * position(e.height)}%` }}></i>`)}
          <div class="y-axis">${values.map((text) => html`<span>${text}</span>`)}</div>
        </div>
        <div class="x-axis">
          <b>${t("height")}</b>
          ${ticks.map((height) => html`<span style=${{ left: `${100 * position(height)}%` }}>${number(height)}</span>`)}
        </div>
      <//>
    </div>`;
}
