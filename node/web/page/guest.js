// The guest that all tabs of this browser share.
// It has a lease at one node, its host, so it outlasts reloads and a locked screen.
import { computed, effect, signal } from "./vendor.js";
import { ConnectionError, RejectedError, hex } from "./client.js";
import { hasStatus, pause } from "./failover.js";
import { endLeaseAt, findOwnHost, hasLeaseExpired, sendJoin, sendLeave } from "./guesthost.js";
import { node, status, validators } from "./live.js";
import { storedPerNetwork } from "./pernetwork.js";
import { number, t } from "./text.js";

/** @import { Client } from "./client.js" */
/** @import { Host } from "./guesthost.js" */

/**
 * host is the name of the node. Version 0.10 stored none, and such a lease uses the page's main connection.
 * @typedef {{ session: string, token: string, balance: number, bpm: number, host?: string, leaving?: boolean }} Lease
 */

/** @typedef {{ token: string, client: Client }} LeaseConnection The connection of this tab to the host of a lease. */

// In milliseconds. A full network evicts guests that were idle for a minute.
const renewInterval = 15_000;

// A busy tab can miss the moment in which a lease is leaving, so hasLeft stores why it has ended.
/** @type {{ value: { lease: Lease | null, balance: number, hasLeft: boolean, session?: string } }} */
const saved = storedPerNetwork("guest", { lease: null, balance: 10, hasLeft: false });
/** The idempotency key and host of an entry without a lease. The host may have one, whose response was lost. */
const attempt = storedPerNetwork("attempt", /** @type {{ key?: string, host?: string }} */ ({}));
const confirmedToken = signal("");
/** The token of a lease that has other values than the last entry of this tab. */
const earlierToken = signal("");

/** @type {LeaseConnection | null} */
let held = null;

export const guest = computed(() => saved.value.lease);
/** The balance of the last entry. A student who enters again stays in the same group. */
export const lastBalance = computed(() => saved.value.balance);
/** The session of the guest, also after it has left. */
export const lastSession = computed(() => guest.value?.session ?? saved.value.session);
/** Whether the node has confirmed the lease over the current connection. */
export const confirmed = computed(() => confirmedToken.value === guest.value?.token);
/** Whether the lease is of an earlier entry with other values: one whose response was lost, or one of another tab. */
export const isEarlierEntry = computed(() => earlierToken.value === guest.value?.token);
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

/** @param {LeaseConnection | null} connection replaces and closes the previous one */
function hold(connection) {
  held?.client.close();
  held = connection;
}

/** @param {Lease} lease */
function connectionOf({ host, token }) {
  if (!host) return node.value;
  return held?.token === token ? held.client : null;
}

/** Returns the node that may have a lease from an earlier attempt. */
const hostOfAttempt = () => (hasLeaseExpired() ? null : (attempt.value.host ?? null));

/**
 * Asks a node for a lease, and stores it.
 * @param {Host} host
 * @param {number} balance
 * @param {number} bpm
 */
async function requestLease({ name, client }, balance, bpm) {
  const isRetry = Boolean(hostOfAttempt());
  const idempotencyKey = attempt.value.key ?? hex(crypto.getRandomValues(new Uint8Array(16)));
  attempt.value = { key: idempotencyKey, host: name };

  // The page's main connection detects a silent network sooner.
  const stopWatching = node.subscribe((main) => main || client.close());
  try {
    const lease = /** @type {Lease} */ (await sendJoin(client, { balance, bpm, lease: true, idempotencyKey }));
    hold({ token: lease.token, client });
    confirmedToken.value = lease.token;
    setGuest({ ...lease, host: name });
    attempt.value = {};
  } catch (error) {
    // A node reports a closed or full draw only if the key has no lease. A busy one has not looked for the key.
    const hasNoLease = isRetry ? hasStatus(error, 403, 429) : error instanceof RejectedError;
    if (hasNoLease) attempt.value = {};

    client.close();
    guestMessage.value = refusalOf(error);
  } finally {
    stopWatching();
  }
}

/**
 * @param {number} balance
 * @param {number} bpm
 */
export async function enter(balance, bpm) {
  isFormWaiting.value = true;
  guestMessage.value = "";

  // On the main connection, waiting for a place would block the other requests of the page.
  const host = await findOwnHost(hostOfAttempt);

  if (guest.value) host?.client.close(); // another tab has entered meanwhile
  else if (host) await requestLease(host, balance, bpm);
  else guestMessage.value = t("cannotEnter");

  const lease = guest.value;
  const hasOtherValues = lease && (lease.balance !== balance || lease.bpm !== bpm);
  earlierToken.value = hasOtherValues ? lease.token : "";
  isFormWaiting.value = false;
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
  earlierToken.value = "";
  await change({ bpm });
  isFormWaiting.value = false;
}

export const leave = () => change({ leaving: true });

/** The token of a lease whose last renewal has hit a limit. */
let limitedToken = "";

async function renew() {
  const client = guest.value && connectionOf(guest.value);
  if (!guest.value || !client) return;

  const { token, balance, bpm, leaving } = guest.value;
  let failure;
  try {
    await (leaving ? sendLeave(client, token) : sendJoin(client, { token, balance, bpm }));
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
 * Keeps a connection to the host while the lease lasts. It ends the lease if the host stays away until it has expired.
 * @param {string} name
 * @param {string} token
 */
async function stayConnected(name, token) {
  const isCurrent = () => guest.value?.token === token;

  for (let losses = 0; isCurrent(); losses++) {
    if (held?.token !== token) {
      const host = await findOwnHost(() => (isCurrent() && !hasLeaseExpired() ? name : null));
      if (host?.name !== name || !isCurrent()) {
        host?.client.close();
        if (isCurrent()) setGuest(null);
        return;
      }

      hold({ token, client: host.client });
      renew();
    }

    const connection = held;
    await connection?.client.closed;
    if (held === connection) {
      held = null;
      confirmedToken.value = "";
    }
    await pause(losses);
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
  if (held?.token !== lease?.token) hold(null);

  if (!lease) {
    guestMessage.value = t(saved.value.hasLeft ? "sessionEnded" : "leaseEnded");
    return;
  }

  guestMessage.value = "";
  if (old?.host) endLeaseAt(old.host, old.token);
  else if (old) node.value?.call("leave", { token: old.token }).catch(() => {}); // or it expires without renewals

  if (lease.host) stayConnected(lease.host, lease.token);
  if (!confirmed.value) renew();
}

/** @type {Lease | null} */
let followed = null;
guest.subscribe((lease) => {
  followGuest(followed, lease);
  followed = lease;
});

// Opening the draw restarts the nodes.
node.subscribe((client) => {
  if (client && guestMessage.value === t("drawClosed")) guestMessage.value = "";
});

setInterval(renew, renewInterval);
effect(() => {
  confirmedToken.value = "";
  if (node.value) queueMicrotask(renew); // outside of the effect, which depends on the connection only
});
