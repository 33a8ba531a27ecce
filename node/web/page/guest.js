// The guest of this tab. It has a lease at the node, so it outlasts reloads and a locked screen.
import { effect, signal } from "./vendor.js";
import { RejectedError, connect } from "./client.js";
import { node } from "./live.js";
import { stored } from "./storage.js";
import { t } from "./text.js";

/** @typedef {{ session: string, token: string, balance: number, bpm: number, leaving?: boolean }} Lease */

// In milliseconds. A full network evicts guests that were idle for a minute.
const renewInterval = 15_000;

export const guest = stored("sessionStorage", "guest", /** @type {Lease | null} */ (null));
/** Whether the node has confirmed the lease over the current connection. */
export const confirmed = signal(false);
export const entering = signal(false);
export const guestMessage = signal(/** @type {unknown} */ (""));

/**
 * @param {number} balance
 * @param {number} bpm
 */
export async function enter(balance, bpm) {
  entering.value = true;
  guestMessage.value = "";

  let client;
  try {
    client = await connect(); // of its own: waiting for a place would block the other requests of the page
    guest.value = /** @type {Lease} */ (await client.call("join", { balance, bpm, lease: true }));
    confirmed.value = true;
  } catch (error) {
    const isClosed = error instanceof RejectedError && error.status === 403;
    guestMessage.value = isClosed ? t("drawClosed") : error;
  } finally {
    client?.close();
    entering.value = false;
  }
}

/**
 * Sets a new heart rate, or leaves. Without a connection, this happens when there is one again.
 * @param {{ bpm: number } | { leaving: true }} wish
 */
export function change(wish) {
  guest.value &&= { ...guest.value, ...wish };
  return renew();
}

async function renew() {
  if (!guest.value || !node.value) return;

  const { token, balance, bpm, leaving } = guest.value;
  let failure;
  try {
    await (leaving ? node.value.call("leave", { token }) : node.value.call("join", { token, balance, bpm }));
  } catch (error) {
    if (!(error instanceof RejectedError)) return; // the next connection tries again
    failure = error;
  }
  if (guest.value?.token !== token) return;

  confirmed.value = !failure;
  guestMessage.value = failure;

  if (failure ? failure.status === 404 : leaving) {
    guest.value = null;
    guestMessage.value = t(leaving ? "sessionEnded" : "leaseEnded");
  }
}

setInterval(renew, renewInterval);
effect(() => {
  confirmed.value = false;
  if (node.value) queueMicrotask(renew); // outside of the effect, which depends on the connection only
});
