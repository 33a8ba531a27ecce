// Charts of block time and records over the newest blocks.
import { blocks, head } from "./live.js";
import { Plot, roundUp } from "./plot.js";
import { language, number, t } from "./text.js";
import { Card, html } from "./ui.js";

/** With more blocks, a bar shows the mean of several. */
const maxBars = 60;

/** With fewer blocks, the bars do not get wider. */
const minBars = 20;

/** @typedef {{height: number, time: string, count: number, seconds: number, records: number}} Bar */

/** Sums the blocks in groups that begin at fixed heights, so that old bars do not change with each block. */
function groupBlocks() {
  const list = blocks.value;
  const size = Math.ceil(list.length / maxBars);

  /** @type {Bar[]} */
  const bars = [];
  for (const [i, { height, time, records }] of list.slice(1).entries()) {
    if (i === 0 || height % size === 0) bars.push({ height, time, count: 0, seconds: 0, records: 0 });

    const bar = bars[bars.length - 1];
    bar.count++;
    bar.seconds += (Date.parse(time) - Date.parse(list[i].time)) / 1000;
    bar.records += records;
  }

  return bars;
}

/** @param {Bar} bar */
const clock = (bar) => new Date(bar.time).toLocaleTimeString(language);

/** @param {{title: string, bars: Bar[], of: "seconds" | "records", format: (value: number) => string}} props */
function Bars({ title, bars, of, format }) {
  /** @param {"count" | typeof of} field */
  const sum = (field) => bars.reduce((n, bar) => n + bar[field], 0);

  const values = bars.map((bar) => bar[of] / bar.count);
  const top = roundUp(Math.max(...values) || 1);
  const width = Math.min(0.8, bars.length / minBars);
  const lead = t("meanOver", { mean: format(sum(of) / sum("count")), n: number(sum("count")) });
  const axis = [top, top / 2, 0].map((value) => value.toLocaleString(language))
    .map((n) => (of === "seconds" ? t("seconds", { n }) : n));
  const rows = () => bars.map((bar, i) => [number(bar.height), clock(bar), format(values[i])]);

  return html`
    <${Card} title=${title} lead=${lead}>
      <${Plot} from=${bars[0].height} to=${head.value} values=${axis}
        label="${title}: ${lead}" head=${[t("height"), t("time"), title]} rows=${rows}>
        <svg viewBox="0 -1 ${bars.length} 1" preserveAspectRatio="none">
          ${values.map((value, i) => html`
            <rect x=${i + (1 - width) / 2} y=${-value / top} width=${width} height=${value / top}>
              <title>${t("block", { height: number(bars[i].height) })}: ${format(value)}</title>
            </rect>`)}
        </svg>
      <//>
    <//>`;
}

/** @param {number} value */
const seconds = (value) => t("seconds", { n: number(value, 2) });

/** @param {number} value */
const count = (value) => number(value, value % 1 ? (value < 1 ? 2 : 1) : 0);

export function Activity() {
  const bars = groupBlocks();

  return bars.length > 1 && html`
    <div class="halves">
      <${Bars} title=${t("blockTime")} bars=${bars} of="seconds" format=${seconds} />
      ${bars.some((bar) => bar.records) && html`
        <${Bars} title=${t("recordsPerBlock")} bars=${bars} of="records" format=${count} />`}
    </div>`;
}
