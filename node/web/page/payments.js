// The key of the wallet, and the records that it has sent. Both survive a reload.
import { signal } from "./vendor.js";
import { Network, RejectedError, createKey, keyOf } from "./client.js";
import { historyId, historyOf } from "./live.js";
import { stored } from "./storage.js";
import { t } from "./text.js";
import { focusCard } from "./ui.js";

/** @import { Outcome, Pending, SendOptions } from "./client.js" */
/** @typedef {{ pending: Pending, state: Outcome["state"] | "sending" | "pooled", reason?: string }} Payment */

const keyName = "posnet/key";
const keptPayments = 20; // older ones stay only until their outcome is known

function readKey() {
  try {
    return keyOf(localStorage.getItem(keyName) ?? "");
  } catch {
    return null; // none yet, or a browser that stores nothing
  }
}

export const key = signal(readKey());
export const message = signal(/** @type {unknown} */ (""));
/** Whether a record is being signed. It is not in the list yet, and a second tap would pay twice. */
export const signing = signal(false);
/** The newest first. */
export const payments = stored("localStorage", "payments", /** @type {Payment[]} */ ([]));

const network = new Network(undefined, { timeout: Infinity });

/** Returns the key of the wallet, and creates it unless this or another tab has done so. */
export function ensureKey() {
  key.value ??= readKey() ?? createKey();
  try {
    localStorage.setItem(keyName, key.value.secret);
  } catch {
    message.value = t("notStored");
  }

  return key.value;
}

/** @param {string} [reason] why a record was dropped */
export const dropError = (reason = "") => new RejectedError(409, reason, "Rejected");

/** @param {Payment} payment */
const isOpen = ({ state }) => state !== "committed" && state !== "dropped";

/** @param {{ id?: string, state: Payment["state"], reason?: string }} news */
function update({ id, state, reason }) {
  payments.value = payments.value.map((p) => (p.pending.id === id && isOpen(p) ? { ...p, state, reason } : p));
}

/**
 * Sends a record and follows it until it is final. It is stored before it leaves the browser.
 * @param {(network: Network, options: SendOptions) => Promise<Outcome>} send
 * @param {HTMLFormElement} [form] is cleared once the record is in the list
 */
export async function pay(send, form) {
  let id = "";

  /** @param {Pending} pending replaces the previous one if that has lost its nonce */
  const onpending = (pending) => {
    const others = payments.value.filter((p, i) => p.pending.id !== id && (i < keptPayments || isOpen(p)));
    payments.value = [{ pending, state: "sending" }, ...others];

    if (!id) form?.reset();
    id = pending.id;
    signing.value = false;
  };

  if (form) focusCard(form);
  message.value = "";
  signing.value = true;
  try {
    const outcome = await send(network, { onpending, onprogress: update });
    update({ ...outcome, id });
    if (!id && outcome.state === "dropped") message.value = dropError(outcome.reason);
  } catch (error) {
    message.value = error;
  } finally {
    if (!id) signing.value = false;
  }
}

// Continues the payments of an earlier visit, and forgets those from before a reset or a revert.
historyId.subscribe((current) => {
  if (!current) return;

  payments.value = payments.value.filter((p) => historyOf(p.pending) === current);
  for (const { pending } of payments.value.filter(isOpen)) {
    const { id } = pending;

    update({ id, state: "unknown" });
    network.resolve(pending, { key: key.value ?? undefined, onprogress: update }).then(
      (outcome) => update({ ...outcome, id }),
      (error) => (message.value = error),
    );
  }
});
