// The stored payments of all tabs and networks at this address. Each payment has its own entry in the storage, because
// tabs that write one list at the same time would overwrite each other's payments.
import { computed, signal } from "./vendor.js";

/** @import { Pending } from "./client.js" */
/**
 * @typedef {object} StoredPayment
 * @property {Pending} pending
 * @property {number} time orders the list
 * @property {{ state: "committed" | "dropped", reason?: string, reasonCode?: string }} [outcome]
 *   absent until it is final
 */

const prefix = "posnet/payment/";
/** Releases up to 0.8.0 stored all payments here, the newest first. */
const oldListName = "posnet/payments";
const keptPayments = 200; // older ones stay only until their outcome is known

const entries = signal(/** @type {Record<string, StoredPayment | null>} */ ({}));

/** The newest first. */
export const storedPayments = computed(() =>
  Object.values(entries.value).flatMap((entry) => entry ?? []).sort((a, b) => b.time - a.time));

/** @param {string} name */
function read(name) {
  entries.value = { ...entries.value, [name]: JSON.parse(localStorage.getItem(name) ?? "null") };
}

/**
 * @param {string} id
 * @param {StoredPayment | null} payment null deletes it
 */
function write(id, payment) {
  const name = prefix + id;

  try {
    if (payment) localStorage.setItem(name, JSON.stringify(payment));
    else localStorage.removeItem(name);
  } catch {
    // The browser stores nothing. The list works until the page is closed.
  }
  entries.value = { ...entries.value, [name]: payment };
}

/** @param {Pending} pending */
export function addPayment(pending) {
  write(pending.id, { pending, time: Date.now() });

  for (const old of storedPayments.value.slice(keptPayments)) {
    if (old.outcome) write(old.pending.id, null);
  }
}

/**
 * @param {string} id
 * @param {StoredPayment["outcome"]} outcome
 */
export function finishPayment(id, outcome) {
  const payment = entries.value[prefix + id];
  if (payment && !payment.outcome) write(id, { ...payment, outcome });
}

function convertOldList() {
  const list = JSON.parse(localStorage.getItem(oldListName) ?? "[]");

  for (const [i, { pending, state, reason }] of list.entries()) {
    const outcome = state === "committed" || state === "dropped" ? { state, reason } : undefined;
    localStorage.setItem(prefix + pending.id, JSON.stringify({ pending, time: list.length - i, outcome }));
  }
  localStorage.removeItem(oldListName);
}

function readAll() {
  try {
    convertOldList();
    Object.keys(localStorage).filter((name) => name.startsWith(prefix)).forEach(read);
  } catch {
    // The browser stores nothing.
  }
}

addEventListener("storage", ({ key }) => key?.startsWith(prefix) && read(key));
addEventListener("pageshow", ({ persisted }) => persisted && readAll()); // a page in the browser's cache gets no events
readAll();
