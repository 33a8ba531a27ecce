// The chart of each validator's share of the stake over the blocks that the node keeps.
import { penalties, second, status } from "./live.js";
import { Plot } from "./plot.js";
import { PenaltyTag } from "./quorum.js";
import { clean, number, percent, t } from "./text.js";
import { Card, Pending, Who, allValidators, colorOf, html, sum, useNode } from "./ui.js";

/** @import { StakeSample } from "./client.js" */
/** @typedef {ReturnType<typeof bandsOf>[number]} Band */

const refreshSeconds = 3;

/** More labels have no room at the edge of the chart, so they go above it. */
const maxEdgeLabels = 5;
const axis = [1, 0.75, 0.5, 0.25, 0].map((share) => percent(share, 0));

/** Without staking, it shows nothing. */
export const StakeShares = () => status.value?.params.staking && html`<${Shares} />`;

/**
 * Returns the stake of a validator in each sample. A jailed validator keeps its tokens, but is missing from the
 * samples. It gets its present bond during its present term, and otherwise its last stake before the term.
 * @param {string} name
 * @param {StakeSample[]} samples
 */
function historyOf(name, samples) {
  const v = allValidators.value.find((one) => one.name === name);
  const events = penalties.value.filter((e) => e.name === name && e.kind !== "slash");
  const bond = (v?.ownStake ?? 0) + (v?.delegatedStake ?? 0);

  let point = { stake: 0, isJailed: false };
  const points = samples.map(({ height, stakes }) => {
    const event = events.find((e) => e.height <= height);
    const isNewest = event === events[0];
    const isRemoved = isNewest && (!v || v.state === "removed");
    const isReturning = event?.kind === "return" && point.isJailed; // until the end of the epoch

    if (!stakes[name] && !isRemoved && (event?.kind === "jail" || isReturning)) {
      point = { stake: isNewest && !isReturning ? bond : point.stake, isJailed: true };
    } else {
      point = { stake: Number(stakes[name]) || 0, isJailed: false };
    }
    return point;
  });

  return { name: clean(name), id: v?.key ?? "", points };
}

/** @param {StakeSample[]} samples */
function bandsOf(samples) {
  const names = [...new Set(samples.flatMap((s) => Object.keys(s.stakes)))].sort();
  const histories = names.map((name) => historyOf(name, samples));
  const totals = samples.map((_, i) => sum(histories, (h) => h.points[i].stake));

  // Each band reaches from its upper edge to the bottom, and the next covers the rest of it.
  const edges = samples.map(() => 0);

  return histories.map(({ name, id, points }) => {
    const shares = points.map((p, i) => p.stake / totals[i] || 0);
    const path = `M0 1${edges.map((edge) => `V${edge}h1`).join("")}V1`;
    const jailed = points.flatMap((p, i) => (p.isJailed ? [{ i, top: edges[i], share: shares[i] }] : []));
    shares.forEach((share, i) => (edges[i] += share));

    return { name, id, shares, path, jailed };
  });
}

/**
 * Hatches the jail terms. It has no viewBox, which would distort the pattern.
 * @param {{areas: Band["jailed"], columns: number}} props
 */
const Hatching = ({ areas, columns }) => html`
  <svg class="hatching">
    <pattern id="hatch" width="10" height="10" patternUnits="userSpaceOnUse" patternTransform="rotate(45)">
      <path d="M0 0h6v10h-6z" />
    </pattern>
    ${areas.map(({ i, top, share }) => html`
      <rect x="${(100 * i) / columns}%" y="${100 * top}%" width="${100 / columns}%" height="${100 * share}%" />`)}
  </svg>`;

/** @param {Band} props */
function Label({ id, name, shares }) {
  const now = shares[shares.length - 1];

  return html`
    <li style=${{ flexGrow: 1000 * now }}>
      <span><${Who} id=${id} name=${name} /> <${PenaltyTag} id=${id} /></span>
      <small><span class="on-desktop">${percent(shares[0])} → </span>${percent(now)}</small>
    </li>`;
}

function Shares() {
  const tick = Math.floor(second.value / refreshSeconds);
  const { data, error } = useNode((client) => client.call("stakes", { limit: 100 }), tick);
  if (!data) return error && html`<${Pending} error=${error} />`;

  const { samples } = data;
  const bands = bandsOf(samples);
  const jailed = bands.flatMap((band) => band.jailed);
  const labels = bands.map((band) => html`<${Label} ...${band} />`);
  const isAtEdge = bands.length <= maxEdgeLabels;

  const title = t("stake.shares");
  const rows = () => samples.map((s, i) => [number(s.height), ...bands.map((band) => percent(band.shares[i]))]);

  return html`
    <${Card} title=${title} lead=${t(jailed.length ? "stake.hatched" : "stake.sharesLead")} kind="growing">
      ${!isAtEdge && html`<ul class="legend">${labels}</ul>`}
      <${Plot} tall named=${isAtEdge} from=${samples[0].height} to=${samples[samples.length - 1].height}
        values=${axis} label=${title} head=${[t("height"), ...bands.map((band) => band.name)]} rows=${rows}>
        <svg class="bands" viewBox="0 0 ${samples.length} 1" preserveAspectRatio="none">
          ${bands.map(({ id, name, path }) => html`<path class=${colorOf(id)} d=${path}><title>${name}</title><//>`)}
        </svg>
        <${Hatching} areas=${jailed} columns=${samples.length} />
        ${isAtEdge && html`<ul class="band-names">${labels}</ul>`}
      <//>
    <//>`;
}
