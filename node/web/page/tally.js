// The result of a class. A node forgets the guests of a draw when the next one begins, so the browser stores them.
//
// The tally counts all draws, also while the user looks at a kept result, which is a copy of it. If the node has
// forgotten draws that the page has not seen, the tally ends: a sum with a gap would look complete. To count from a
// later block, the page subtracts another copy, the baseline. So no click of the user loses a draw.
import { batch, computed } from "./vendor.js";
import { fairness } from "./live.js";
import { storedPerNetwork } from "./pernetwork.js";
import { sum } from "./ui.js";

/** @import { Fairness, GuestStats } from "./client.js" */

/**
 * @typedef {object} Tally
 * @property {number} from the first height that counts
 * @property {number} height of the last draw that counts
 * @property {GuestStats[]} guests in the order of their entry
 * @property {number} peak the most guests that were in the draw together
 * @property {number} auditFrom the first height of the node's audit
 * @property {number} [guestWins] the wins of all guests in that audit; absent in a tally of version 0.10
 * @property {boolean} hasEnded whether draws after the last one are lost
 */

/** Anyone can enter under new names. This is as many as a node counts, and takes 40 kB of storage. */
const maxGuests = 200;
/** With fewer guests or wins, it is a trial, whose end does not stop the count. */
const minClass = { guests: 4, wins: 50 };
/** Half of a class exceeds this share even if it came late. One student's short visits under many names do not. */
const minDepartedShare = 1 / 3;
/** A guest that has left is still in so many draws, but cannot win them. An idle chain makes them much later. */
export const drawsAfterLeaving = 2;

/** @type {Tally} */
const empty = { from: 1, height: 0, guests: [], peak: 0, auditFrom: 1, hasEnded: false };

// They are stored separately, so that a tab that counts cannot undo a click in another tab.
const counted = storedPerNetwork("count", empty);
const kept = storedPerNetwork("tally", { ...empty, isKept: false });
const baseline = storedPerNetwork("baseline", /** @type {{ tally?: Tally, isApplied?: boolean }} */ ({}));

/** The first block of the count that the user has restarted, and whether the result begins there. */
export const restart = computed(() => {
  const { tally: earlier, isApplied } = baseline.value;
  return earlier && { from: earlier.height + 1, isApplied };
});

/** @param {Tally} all */
function sinceRestart(all) {
  const { tally: earlier, isApplied } = baseline.value;
  return earlier && isApplied ? subtract(all, earlier) : all;
}

const running = computed(() => sinceRestart(counted.value));

/** The result that the page shows. */
export const tally = computed(() => (kept.value.isKept ? kept.value : { ...running.value, isKept: false }));

/**
 * Returns the guests that took part in the most draws, in their order. Many short visits cannot displace a class.
 * @param {GuestStats[]} guests
 * @param {number} limit
 */
export function longestStaying(guests, limit) {
  const chosen = new Set([...guests].sort((a, b) => b.heights - a.heights).slice(0, limit));
  return guests.filter((g) => chosen.has(g));
}

/**
 * Returns the share of the guests that have left, each weighted by its time in the draw.
 * @param {GuestStats[]} guests
 */
function departedShare(guests) {
  return sum(guests, (g) => (g.left ? g.heights : 0)) / sum(guests, (g) => g.heights);
}

/** @type {(peak: number, guests: GuestStats[]) => boolean} */
const isClass = (peak, guests) => peak >= minClass.guests && sum(guests, (g) => g.won) >= minClass.wins;

/** @param {GuestStats} guest */
const idOf = ({ session, balance }) => `${session}/${balance}`;

/**
 * Returns the draws of a tally after an earlier state of it, without the guests that had left by then.
 * @param {Tally} all
 * @param {Tally} earlier
 * @returns {Tally}
 */
function subtract(all, earlier) {
  const before = new Map(earlier.guests.map((g) => [idOf(g), g]));

  const guests = all.guests.map((g) => {
    /** @param {"heights" | "expected" | "observed" | "won"} field */
    const since = (field) => g[field] - (before.get(idOf(g))?.[field] ?? 0);
    const draws = { heights: since("heights"), expected: since("expected"), observed: since("observed") };
    return { ...g, ...draws, won: since("won") };
  });

  /** @param {GuestStats} g */
  const hasPlayed = (g) => g.won > 0 || g.heights > drawsAfterLeaving;
  const remaining = guests.filter((g) => !g.left || hasPlayed(g) || !before.has(idOf(g)));

  // Without any guest, the page would hide the result and its buttons.
  return { ...all, from: earlier.height + 1, guests: remaining.length ? remaining : guests };
}

/**
 * Reports whether the node has deleted guests whose last draws the tally lacks. It may lack the draws after a guest has
 * left. The node's total of the guests' wins shows whether a deleted guest has won one of the missed draws.
 * @param {Tally} old
 * @param {Fairness} report
 */
function lacksDeletedGuests(old, { guests = [], guestsOmittedUntil = 0, others }) {
  const missedDraws = guestsOmittedUntil - old.height;
  if (missedDraws <= 0) return false;

  const earlierWins = new Map(old.guests.map((g) => [idOf(g), g.won]));
  const reportedWins = sum(guests, (g) => g.won - (earlierWins.get(idOf(g)) ?? 0));
  const hasMissedWins = old.guestWins !== others.won - reportedWins;

  return missedDraws > drawsAfterLeaving || hasMissedWins;
}

/**
 * Reports whether a report lacks draws that a tally needs to continue. The node has then deleted a guest or pruned a
 * block that the tally has not seen, or it counts a known guest from a later block, after pruning and a restart.
 * @param {Tally} old
 * @param {Fairness} report
 */
function hasGap(old, report) {
  const { from, guests = [] } = report;
  const known = new Set(old.guests.map(idOf));
  const isRecounted = from > old.auditFrom && guests.some((g) => known.has(idOf(g)));

  return lacksDeletedGuests(old, report) || from > old.height + 1 || isRecounted;
}

/**
 * Returns a tally that begins where the counts of a report do.
 * @param {Fairness} report
 * @returns {Tally}
 */
const beginTally = ({ from, guestsFrom = from, guestsOmittedUntil }) =>
  ({ ...empty, from: guestsOmittedUntil ? guestsFrom : from });

/**
 * Adds the report of a node. The result should be kept when half of a class has left, because the rest would win
 * all blocks.
 * @param {Tally} old
 * @param {Fairness} report
 * @param {(all: Tally) => Tally} [shownPart] leaves out an earlier class, for example
 * @returns {{ next: Tally, hasClassLeft?: boolean }}
 */
export function addReport(old, report, shownPart = (all) => all) {
  const { from, draws, guests } = report;
  const height = from + draws - 1; // it is lower while a restarted node repeats its count
  if (old.hasEnded || !guests || height <= old.height) return { next: old };

  const hasBegun = old.guests.length > 0;
  if (hasBegun && hasGap(old, report)) return { next: { ...old, hasEnded: true } };

  const reports = [...old.guests.map((g) => ({ ...g, left: true })), ...guests];
  const all = [...new Map(reports.map((g) => [idOf(g), g])).values()];

  const present = guests.filter((g) => !g.left).length;
  const shown = shownPart({ ...old, guests: all }).guests;
  const hasClass = isClass(old.peak, shown);
  const hasClassLeft = hasClass && 2 * present <= old.peak && departedShare(shown) >= minDepartedShare;

  const next = {
    ...(hasBegun ? old : beginTally(report)),
    height,
    guests: longestStaying(all, maxGuests),
    peak: hasClass && !hasClassLeft ? Math.max(old.peak, present) : present,
    auditFrom: from,
    guestWins: report.others?.won,
  };
  return { next, hasClassLeft };
}

function keepResult() {
  kept.value = { ...running.value, isKept: true };
}

/** Keeps the result, or shows the running count again. */
export function toggleCounting() {
  if (kept.value.isKept) kept.value = { ...empty, isKept: false };
  else keepResult();
}

export function countFromNow() {
  baseline.value = { tally: counted.value, isApplied: true };
}

/** Switches between the restarted count and all draws. */
export function toggleRestart() {
  baseline.value = { ...baseline.value, isApplied: !baseline.value.isApplied };
}

/** Replaces a tally that has ended with the draws that the node still has. */
export function beginResult() {
  baseline.value = {};
  counted.value = fairness.value ? addReport(empty, fairness.value).next : empty;
}

fairness.subscribe((report) => {
  if (!report) return;

  const old = counted.value;
  const { next, hasClassLeft } = addReport(old, report, sinceRestart);

  // The page can miss the empty draw between two classes. The first one's result must not include the second.
  const hasNewClass = (report.guestsFrom ?? 0) > old.height && !next.hasEnded;
  const isReplaced = hasNewClass && isClass(old.peak, running.value.guests);

  batch(() => {
    if (isReplaced && !kept.value.isKept) keepResult();
    if (next !== old) counted.value = next;
    if (hasClassLeft && !kept.value.isKept) keepResult();
  });
});
