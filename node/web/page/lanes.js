// The picture of a round: a lane for each validator over time, and the stake that has voted.
import { validators } from "./live.js";
import { blockLetters, blockName, mayHaveMissed, moment, nameList, timeSpan, voteKinds, votesOf } from "./roundtext.js";
import { clean, number, t } from "./text.js";
import { timeScale } from "./timescale.js";
import { Chart, Who, byName, colorOf, html } from "./ui.js";

/** @import { Round, Rounds, VoteKind } from "./roundtext.js" */
/** @typedef {ReturnType<typeof timeScale>} Scale */

/**
 * @typedef {object} Signal A message that has arrived, or a timeout.
 * @property {string} kind proposal, prevote, precommit or timeout
 * @property {number} atMs
 * @property {string} text what it was for
 * @property {boolean} [isNil]
 * @property {string} [letter] of its block
 */

const maxRoomyLanes = 10;

/** The least distance between the labels of the axis, as a part of the width. */
const tickDistance = { phone: 0.45, desktop: 0.16 };

/**
 * Many validators get narrow lanes, and their stake comes first.
 * @param {Rounds} seen
 */
export const isCrowded = (seen) => seen.validators.length > maxRoomyLanes;

/** @param {number} part */
const percentage = (part) => `${(100 * part).toFixed(2)}%`;

/**
 * Returns each validator with its signals, by time. Timeouts are in the lane of the node that reports them.
 * @param {Rounds} seen
 * @param {Round} round
 */
function lanesOf(seen, round) {
  const letters = blockLetters(seen);

  /** @type {(kind: string, message: {atMs: number, block?: string}) => Signal} */
  const signalOf = (kind, { atMs, block }) =>
    ({ kind, atMs, isNil: !block, letter: letters.get(block), text: blockName(letters, block) });

  const proposals = round.proposals.map((p) => signalOf("proposal", p));
  if (round.passMs !== undefined) proposals.push({ ...signalOf("proposal", { atMs: round.passMs }), text: t("pass") });

  const timeouts = round.timeouts.map(({ step, atMs }) => (
    { kind: "timeout", atMs, text: t(voteKinds.some((kind) => kind === step) ? `type.${step}` : "type.proposal") }
  ));

  // A full node has timeouts, but no stake.
  const hasOwnLane = !timeouts.length || seen.validators.some((v) => v.name === seen.node);
  const members = [...seen.validators].sort((a, b) => b.stake - a.stake || byName(a, b));
  if (!hasOwnLane) members.push({ name: seen.node, key: "", stake: 0 });

  return members.map((v) => {
    const votes = voteKinds.flatMap((kind) => (
      votesOf(round, kind).votes.filter((vote) => vote.validator === v.name).map((vote) => signalOf(kind, vote))
    ));

    /** @type {Signal[]} */
    const signals = [v.name === round.proposer ? proposals : [], v.name === seen.node ? timeouts : [], votes].flat();
    const absence = mayHaveMissed(seen, round, v.name) ? "notRecorded" : v.offline ? "offline" : "nothingArrived";

    const region = clean(validators.value.find((one) => one.key === v.key)?.region);

    return { ...v, region, absence, signals: signals.sort((a, b) => a.atMs - b.atMs) };
  });
}

/** @param {Partial<Signal> & {left?: string, title?: string}} props */
const Glyph = ({ kind, isNil, letter, left, title }) => html`
  <i class="glyph ${kind} ${isNil ? "nil" : ""}" style=${{ left }} title=${title} data-letter=${letter}></i>`;

/**
 * Returns the place of a signal in CSS. Signals that would cover each other move apart, and stay within the lane.
 * @param {number[]} positions of all signals of the lane
 * @param {number} index
 */
function placeInLane(positions, index) {
  const pushes = positions.slice(0, index + 1).map((at, i) => `${percentage(at)} + ${index - i} * var(--glyph)`);
  return `min(max(${pushes.join(", ")}), 100% - ${positions.length - 1 - index} * var(--glyph))`;
}

/** @param {{lane: ReturnType<typeof lanesOf>[number], scale: Scale, isOwn: boolean}} props */
function Lane({ lane: { key, name, region, stake, signals, absence }, scale, isOwn }) {
  const positions = signals.map((s) => scale.position(s.atMs));

  /** @param {Signal} s */
  const title = (s) => `${t(`type.${s.kind}`)} · ${s.text} · ${moment(s.atMs)}`;

  return html`
    <div class="lane ${isOwn ? "observer" : ""}">
      <span><${Who} id=${key} name=${name} /><small>${region && `${region} · `}${number(stake)}</small></span>
      <div class="${colorOf(key)} ${signals.length ? "" : "silent"} ${absence === "notRecorded" ? "unseen" : ""}">
        ${signals.map((s, i) => html`<${Glyph} ...${s} left=${placeInLane(positions, i)} title=${title(s)} />`)}
        ${!signals.length && html`<small>${t(absence)}</small>`}
      </div>
    </div>`;
}

/** @param {{isNil?: boolean, left?: string}} props */
const QuorumMark = ({ isNil, left }) => html`
  <b class="crossing ${isNil ? "nil" : ""}" style=${{ left }}>${isNil ? "✕" : "✓"}</b>`;

/**
 * The stake of the votes over time: a filled area for the leading block, and a line for nil.
 * @param {{seen: Rounds, round: Round, kind: VoteKind, scale: Scale}} props
 */
function StakeCurve({ seen, round, kind, scale }) {
  const { votes, block, blockStake, nilStake, quorumMs } = votesOf(round, kind);
  const stakes = new Map(seen.validators.map((v) => [v.name, v.stake / seen.totalStake]));

  /** @param {string} [value] */
  const steps = (value) => votes
    .filter((vote) => vote.block === value)
    .map((vote) => `H${scale.position(vote.atMs)}v${-(stakes.get(vote.validator) ?? 0)}`)
    .join("");

  const isNil = blockStake < seen.quorumStake;
  const quorum = quorumMs !== undefined && { left: percentage(scale.position(quorumMs)), isNil };

  return html`
    <div class="lane curve">
      <span>${t(kind === "prevote" ? "prevotes" : "precommits")}<small>⅔</small></span>
      <div>
        <svg viewBox="0 0 1 1" preserveAspectRatio="none">
          ${block && html`<path d="M0 1${steps(block)}H1V1z" />`}
          ${nilStake > 0 && html`<path class="nil" d="M0 1${steps()}H1" />`}
        </svg>
        ${quorum && html`<${QuorumMark} ...${quorum} />`}
      </div>
    </div>`;
}

/**
 * Returns the moments that get a label: first the most telling ones, and then others where there is room.
 * @param {Round} round
 * @param {Scale} scale
 */
function ticksOf({ startMs, endMs }, { times, pauses, position }) {
  const candidates = [startMs, ...pauses.map((p) => p.until), endMs, times[times.length - 1], ...times];

  /** @type {{ms: number, at: number, isOptional: boolean}[]} */
  const ticks = [];
  for (const distance of [tickDistance.phone, tickDistance.desktop]) {
    const isOptional = distance < tickDistance.phone;
    for (const ms of isOptional ? candidates : candidates.slice(0, -times.length)) {
      const at = position(ms);
      if (ticks.every((tick) => Math.abs(tick.at - at) >= distance)) ticks.push({ ms, at, isOptional });
    }
  }

  return ticks;
}

/**
 * What lies behind all lanes: the round itself, its shortened pauses, and the moments of the quorums.
 * @param {{round: Round, scale: Scale}} props
 */
function Backdrop({ round, scale: { pauses, position } }) {
  /** @type {(from: number, to: number) => object} */
  const between = (from, to) => ({ left: percentage(from), width: percentage(to - from) });

  const quorums = voteKinds.flatMap((kind) => votesOf(round, kind).quorumMs ?? []);

  return html`
    <div class="backdrop">
      <i class="during" style=${between(position(round.startMs), position(round.endMs))}></i>
      ${pauses.map((p) => html`<i class="pause" style=${between(p.from, p.to)}><b>${timeSpan(p.ms)}</b></i>`)}
      ${quorums.map((ms) => html`<i class="reached" style=${{ left: percentage(position(ms)) }}></i>`)}
    </div>`;
}

/** @param {{seen: Rounds, round: Round}} props */
export function Lanes({ seen, round }) {
  const lanes = lanesOf(seen, round);
  const scale = timeScale([round.startMs, round.endMs, ...lanes.flatMap((lane) => lane.signals.map((s) => s.atMs))]);

  const kinds = ["proposal", ...voteKinds, "timeout"];
  const hasRegions = lanes.some((lane) => lane.region);
  const head = ["validator", ...(hasRegions ? ["region"] : []), "stake", ...kinds.map((kind) => `type.${kind}`)]
    .map((key) => t(key));
  const rows = () => lanes.map(({ name, region, stake, signals, absence }) => [
    clean(name),
    ...(hasRegions ? [region] : []),
    number(stake),
    ...kinds.map((kind) => {
      const found = signals.filter((s) => s.kind === kind).map((s) => html`<div>${s.text} · ${moment(s.atMs)}</div>`);
      const isExpected = kind === "proposal" ? name === round.proposer : kind !== "timeout";
      return found.length ? found : isExpected && t(absence === "notRecorded" ? absence : "nothingArrived");
    }),
  ]);

  return html`
    <${Chart} label=${t("messagesOfRound", { round: number(round.round) })} head=${head} rows=${rows}>
      <div class="lanes ${isCrowded(seen) ? "dense" : ""} ${hasRegions ? "regional" : ""}">
        <${Backdrop} round=${round} scale=${scale} />
        ${lanes.map((lane) => html`<${Lane} lane=${lane} scale=${scale} isOwn=${lane.name === seen.node} />`)}
        ${voteKinds.map((kind) => html`<${StakeCurve} seen=${seen} round=${round} kind=${kind} scale=${scale} />`)}
        <div class="moments">
          ${ticksOf(round, scale).map(({ ms, at, isOptional }) => html`
            <span class=${isOptional ? "on-desktop" : ""} style=${{ "--at": percentage(at) }}>${moment(ms)}</span>`)}
        </div>
      </div>
    <//>`;
}

/**
 * Explains the signs, but not those that the height lacks.
 * @param {{seen: Rounds}} props
 */
export function LaneLegend({ seen }) {
  const steps = seen.rounds.flatMap((round) => [round.prevotes, round.precommits]);
  const messages = [...seen.rounds.flatMap((round) => round.proposals), ...steps.flatMap((step) => step.votes)];

  const hasNil = steps.some((step) => step.nilStake > 0);
  const hasNilQuorum = steps.some((step) => step.nilStake >= seen.quorumStake);
  const hasTimeout = seen.rounds.some((round) => round.timeouts.length > 0);
  const hasEarlyMessage = messages.some((message) => message.atMs < 0);
  const letters = [...blockLetters(seen).values()];
  const node = clean(seen.node);

  /** @type {(path: string, kind?: string) => unknown} */
  const curve = (path, kind) => html`<svg viewBox="0 0 24 16"><path class=${kind} d=${path} /></svg>`;

  return html`
    <p class="notes">${t("arrivalLegend", { node })} ${hasEarlyMessage && t("earlyLegend", { node })}</p>
    <ul class="glyphs" aria-hidden="true">
      ${["proposal", ...voteKinds].map((kind) => html`<li><${Glyph} kind=${kind} />${t(`type.${kind}`)}</li>`)}
      ${hasNil && html`<li>${voteKinds.map((kind) => html`<${Glyph} kind=${kind} isNil />`)}${t("nilLegend")}</li>`}
      ${hasTimeout && html`<li><${Glyph} kind="timeout" />${t("timeoutLegend", { node })}</li>`}
      ${letters.length > 1 && html`<li>${t("lettersLegend", { letters: nameList(letters) })}</li>`}
      <li>${curve("M0 16v-5h8V6h8V1h8v15z")}${t("areaLegend")}</li>
      ${hasNil && html`<li>${curve("M0 14h8V8h8V2h8", "nil")}${t("lineLegend")}</li>`}
      <li><${QuorumMark} />${t("quorumLegend")}</li>
      ${hasNilQuorum && html`<li><${QuorumMark} isNil />${t("nilQuorumLegend")}</li>`}
      <li><i class="during"></i>${t("duringLegend")}</li>
      <li><i class="pause"></i>${t("pauseLegend")}</li>
    </ul>`;
}
