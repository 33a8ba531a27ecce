// Shortened hashes and keys. Nodes index only whole ones, so the tab remembers those that it has shortened.
import { isAccount } from "./client.js";
import { stored } from "./storage.js";

/** The ids of 80 pages of a list, in 130 kB of storage. Those that were shown longest ago are forgotten. */
const maxIds = 2000;

const saved = stored("sessionStorage", "shownIds", /** @type {string[]} */ ([]));
const ids = new Set(saved.value);
addEventListener("pagehide", () => (saved.value = [...ids]));

/** @param {string} id */
function remember(id) {
  ids.delete(id);
  ids.add(id);

  const [oldest] = ids;
  if (ids.size > maxIds) ids.delete(oldest);
}

/**
 * Returns a form such as "658f1f…64ed" to be shown, and lets the search find it.
 * @param {string} hex
 */
export function short(hex) {
  if (isAccount(hex)) remember(hex); // record ids and block hashes have the same form
  return hex.length > 12 ? `${hex.slice(0, 6)}…${hex.slice(-4)}` : hex;
}

/** Returns the ids that this tab has shortened, the latest first. */
export const shownIds = () => [...ids].reverse();
