// The guest of this tab. It has a lease at the node, so it outlasts reloads and a locked screen.
import { effect, signal } from "./vendor.js";
import { RejectedError, connect } from "./client.js";
import { hasStatus } from "./failover.js";
import { node, status, validators } from "./live.js";
import { stored } from "./storage.js";
import { number, t } from "./text.js";

/** @typedef {{ session: string, token: string, balance: number, bpm: number, leaving?: boolean }} Lease */

// In milliseconds. A full network evicts guests that were idle for a minute.
const renewInterval = 15_000;

export const guest = stored("sessionStorage", "guest", /** @type {Lease | null} */ (null));
/** Whether the node has confirmed the lease over the current connection. */
export const confirmed = signal(false);
export const entering = signal(false);
export const guestMessage = signal(/** @type {unknown} */ (""));

/** Names the validator with the most guests: only it can make room if one device holds many places there. */
function drawIsFull() {
  const n = number(status.value?.params.maxGuests ?? 0);
  const own = validators.value.find((v) => v.name === status.value?.name);
  const host = validators.value.reduce((most, v) => (v.guests > (most?.guests ?? 0) ? v : most), own);

  const sentences = [t("drawFull", { n })];
  if (host?.guests) sentences.push(t("drawHost", { name: host.name, n: number(host.guests) }));
  sentences.push(host && host !== own ? t("drawElsewhere", { name: host.name }) : t("drawWait"));

  return sentences.join(" ");
}

/**
 * Returns what the page shows when the node has not admitted a guest.
 * @param {unknown} error
 */
function refusalOf(error) {
  if (hasStatus(error, 403)) return t("drawClosed");
  return hasStatus(error, 429) ? drawIsFull() : error;
}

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
    guestMessage.value = refusalOf(error);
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

/** The token of a lease whose last renewal has hit a limit. */
let limitedToken = "";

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

  // The status 429 can mean too many requests, or that guests of other nodes took the last places. Only the second
  // ends the lease, which the next renewal shows.
  const wasLimited = limitedToken === token;
  limitedToken = failure?.status === 429 ? token : "";
  if (limitedToken && !wasLimited) return renew();

  confirmed.value = !failure;
  guestMessage.value = failure;

  if (failure ? failure.status === 404 : leaving) {
    guest.value = null;
    guestMessage.value = leaving ? t("sessionEnded") : wasLimited ? drawIsFull() : t("leaseEnded");
  }
}

setInterval(renew, renewInterval);
effect(() => {
  confirmed.value = false;
  if (node.value) queueMicrotask(renew); // outside of the effect, which depends on the connection only
});
