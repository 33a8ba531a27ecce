// The result of a class. A node forgets the guests of a draw when the next one begins, so the browser stores them.
import { computed } from "./vendor.js";
import { fairness, historyId, historyOf, status } from "./live.js";
import { stored } from "./storage.js";
import { sum } from "./ui.js";

/** @import { Fairness, GuestStats } from "./client.js" */

/**
 * @typedef {object} Tally
 * @property {string} network see historyOf
 * @property {number} height of the last draw that counts
 * @property {GuestStats[]} guests in the order of their entry
 * @property {number} peak the most guests that were in the draw together
 * @property {boolean} isKept whether counting has stopped
 */

/** Anyone can enter under new names. This is as many as a node counts, and takes 40 kB of storage. */
const maxGuests = 200;
/** With fewer guests or wins, it is a trial, whose end does not stop the count. */
const minClass = { guests: 4, wins: 50 };
/** Half of a class exceeds this share even if it came late. One student's short visits under many names do not. */
const minDepartedShare = 1 / 3;

/** @type {Tally} */
const empty = { network: "", height: 0, guests: [], peak: 0, isKept: false };
const saved = stored("localStorage", `tally${location.pathname}`, empty);

export const tally = computed(() => (saved.value.network === historyId.value ? saved.value : empty));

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

/**
 * Adds the report of a node. Counting stops when half of a class has left, because the rest would win all blocks.
 * @param {Tally} old
 * @param {Fairness} report
 * @returns {Tally}
 */
export function addReport(old, { from, draws, guests }) {
  const height = from + draws - 1; // it is lower while a restarted node repeats its count
  if (old.isKept || !guests || height <= old.height) return old;

  const present = guests.filter((g) => !g.left).length;
  const wins = sum(old.guests, (g) => g.won);
  const isClass = old.peak >= minClass.guests && wins >= minClass.wins;

  const reports = [...old.guests.map((g) => ({ ...g, left: true })), ...guests];
  const newest = new Map(reports.map((g) => [`${g.session}/${g.balance}`, g]));
  const all = [...newest.values()];

  const hasClassLeft = 2 * present <= old.peak && departedShare(all) >= minDepartedShare;
  if (isClass && hasClassLeft) return { ...old, isKept: true };

  return {
    ...old,
    height,
    guests: longestStaying(all, maxGuests),
    peak: isClass ? Math.max(old.peak, present) : present,
  };
}

/** Stops the count, or continues it with the guests that are in the draw now. */
export function toggleCounting() {
  saved.value = { ...tally.value, isKept: !tally.value.isKept, peak: 0 };
}

fairness.subscribe((report) => {
  if (!report || !status.value) return;

  const next = addReport(tally.value, report);
  if (next !== tally.value) saved.value = { ...next, network: historyOf(status.value) };
});
