// The guest that all tabs of this browser share.
// It has a lease at the node, so it outlasts reloads and a locked screen.
import { computed, effect, signal } from "./vendor.js";
import { ConnectionError, RejectedError, connect, hex } from "./client.js";
import { hasStatus } from "./failover.js";
import { node, status, validators } from "./live.js";
import { storedPerNetwork } from "./pernetwork.js";
import { number, t } from "./text.js";

/** @import { Client } from "./client.js" */
/** @typedef {{ session: string, token: string, balance: number, bpm: number, leaving?: boolean }} Lease */

// In milliseconds. A full network evicts guests that were idle for a minute.
const renewInterval = 15_000;

// A busy tab can miss the moment in which a lease is leaving, so hasLeft stores why it has ended.
/** @type {{ value: { lease: Lease | null, balance: number, hasLeft: boolean, session?: string } }} */
const saved = storedPerNetwork("guest", { lease: null, balance: 10, hasLeft: false });
/** The idempotency key of an entry that has got no lease yet. The node may have one, whose response was lost. */
const attempt = storedPerNetwork("attempt", /** @type {{ key?: string }} */ ({}));
const confirmedToken = signal("");

export const guest = computed(() => saved.value.lease);
/** The balance of the last entry. A student who enters again stays in the same group. */
export const lastBalance = computed(() => saved.value.balance);
/** The session of the guest, also after it has left. */
export const lastSession = computed(() => guest.value?.session ?? saved.value.session);
/** Whether the node has confirmed the lease over the current connection. */
export const confirmed = computed(() => confirmedToken.value === guest.value?.token);
/** Whether the node has yet to respond to the form: to an entry, or to a new heart rate. */
export const isFormWaiting = signal(false);
export const guestMessage = signal(/** @type {unknown} */ (""));

/** @param {Lease | null} lease */
function setGuest(lease) {
  const hasLeft = !lease && Boolean(guest.value?.leaving);
  const session = lease?.session ?? lastSession.value;
  saved.value = { lease, balance: lease?.balance ?? lastBalance.value, hasLeft, session };
}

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
  if (error instanceof ConnectionError) return t("cannotEnter");
  if (hasStatus(error, 403)) return t("drawClosed");
  return hasStatus(error, 429) ? drawIsFull() : error;
}

/**
 * @param {number} balance
 * @param {number} bpm
 */
export async function enter(balance, bpm) {
  isFormWaiting.value = true;
  guestMessage.value = "";

  const idempotencyKey = attempt.value.key ?? hex(crypto.getRandomValues(new Uint8Array(16)));
  attempt.value = { key: idempotencyKey };

  /** @type {Client | undefined} */
  let client;
  // Only the page's main connection detects a silent network.
  const stopWatching = node.subscribe((main) => main || client?.close());
  try {
    client = await connect(); // of its own: waiting for a place would block the other requests of the page
    const lease = /** @type {Lease} */ (await client.call("join", { balance, bpm, lease: true, idempotencyKey }));
    confirmedToken.value = lease.token;
    setGuest(lease);
    attempt.value = {};
  } catch (error) {
    guestMessage.value = refusalOf(error);
  } finally {
    stopWatching();
    client?.close();
    isFormWaiting.value = false;
  }
}

/**
 * Sets a new heart rate, or leaves. Without a connection, this happens when there is one again.
 * @param {{ bpm: number } | { leaving: true }} wish
 */
function change(wish) {
  if (guest.value) setGuest({ ...guest.value, ...wish });
  return renew();
}

/** @param {number} bpm */
export async function changeBpm(bpm) {
  isFormWaiting.value = true;
  await change({ bpm });
  isFormWaiting.value = false;
}

export const leave = () => change({ leaving: true });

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

  confirmedToken.value = failure ? "" : token;
  guestMessage.value = failure;

  if (failure ? failure.status === 404 : leaving) {
    setGuest(null);
    if (wasLimited && !leaving) guestMessage.value = drawIsFull();
  }
}

/**
 * Follows a change of the guest, whichever tab has made it.
 *
 * Two tabs can enter at the same time, and a page without TLS has no locks. The lease that is stored last counts, and
 * the other one leaves the draw.
 * @param {Lease | null} old
 * @param {Lease | null} lease
 */
function followGuest(old, lease) {
  if (old?.token === lease?.token) return;

  if (!lease) {
    guestMessage.value = t(saved.value.hasLeft ? "sessionEnded" : "leaseEnded");
    return;
  }

  guestMessage.value = "";
  if (old) node.value?.call("leave", { token: old.token }).catch(() => {}); // it has ended, or expires without renewals
  if (!confirmed.value) renew();
}

/** @type {Lease | null} */
let followed = null;
guest.subscribe((lease) => {
  followGuest(followed, lease);
  followed = lease;
});

setInterval(renew, renewInterval);
effect(() => {
  confirmedToken.value = "";
  if (node.value) queueMicrotask(renew); // outside of the effect, which depends on the connection only
});
