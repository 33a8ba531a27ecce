// Connections to the host of a guest, the only node that knows its lease and its idempotency key.
//
// Behind a load balancer, each connection can reach another node. That one would report the lease as ended, and admit
// the student a second time. A page cannot select a node, so it reconnects until the right one responds.
import { signal } from "./vendor.js";
import { connect } from "./client.js";
import { hasStatus, pause } from "./failover.js";
import { historyId, historyOf, node } from "./live.js";
import { storedPerNetwork } from "./pernetwork.js";

/** @import { Client } from "./client.js" */
/** @typedef {{ name: string, client: Client }} Host */

/** In milliseconds. A node ends a lease five minutes after a request. The rest is for the request's way to the node. */
const leaseTTL = 310_000;

/** Milliseconds until a silent connection is closed. */
const responseTimeout = 15_000;
/** The same for a new lease, for which a node waits up to 30 seconds for a place. */
const entryTimeout = 45_000;
/** Milliseconds until the page explains that it waits for the host. Most searches end sooner. */
const slowSearch = 3000;

/** The name of the host, while the page has been looking for it for a while. */
export const missingHost = signal(/** @type {string | null} */ (null));

/** When a tab last sent a request that can extend a lease. It is apart, so that storing it overwrites no new lease. */
const lastRequest = storedPerNetwork("request", { at: 0 });

/** Reports whether the host has ended the lease by itself, if it had one. */
export const hasLeaseExpired = () => Date.now() - lastRequest.value.at > leaseTTL;

/**
 * @template T
 * @param {Client} client
 * @param {Promise<T>} response
 */
function closeIfSilent(client, response, timeout = responseTimeout) {
  const timer = setTimeout(() => client.close(), timeout);
  return response.finally(() => clearTimeout(timer));
}

/**
 * @param {Client} client
 * @param {{ balance: number, bpm: number } & ({ token: string } | { lease: true, idempotencyKey: string })} args
 */
export function sendJoin(client, args) {
  lastRequest.value = { at: Date.now() };
  return closeIfSilent(client, client.call("join", args), "token" in args ? responseTimeout : entryTimeout);
}

/**
 * @param {Client} client
 * @param {string} token
 */
export const sendLeave = (client, token) => closeIfSilent(client, client.call("leave", { token }));

/** @returns {Promise<Host | null>} null if no node of the page's chain has responded */
async function connectToAnyNode() {
  // In Firefox, each failed websocket would delay the main connection, too.
  if (!node.value) return null;

  let client;
  try {
    client = await connect(null, { timeout: responseTimeout });
    const status = await closeIfSilent(client, client.call("status"));
    if (historyOf(status) === historyId.value) return { name: status.name, client };
  } catch {
    // The caller tries again, or reports it.
  }

  client?.close();
  return null;
}

/**
 * Reconnects until the wanted node responds, or until none is wanted. It returns the last connection in both cases.
 * @param {() => string | null} wantedName is called after each attempt, because time and other tabs can change it
 */
async function findHost(wantedName) {
  for (let attempts = 0; ; attempts++) {
    const host = await connectToAnyNode();
    const name = wantedName();
    if (!name || host?.name === name) return host;

    host?.client.close();
    await pause(attempts);
  }
}

/**
 * Is like findHost, but tells the student if it takes long.
 * @param {() => string | null} wantedName
 */
export async function findOwnHost(wantedName) {
  const timer = setTimeout(() => (missingHost.value = wantedName()), slowSearch);
  const host = await findHost(wantedName);

  clearTimeout(timer);
  missingHost.value = null;
  return host;
}

/**
 * Ends a lease on a connection of its own. It tries until the host responds, or the lease has expired.
 * @param {string} name of the host
 * @param {string} token
 */
export async function endLeaseAt(name, token) {
  const expiry = Date.now() + leaseTTL;
  const wantedName = () => (Date.now() < expiry ? name : null);

  for (let attempts = 0; wantedName(); attempts++) {
    const host = await findHost(wantedName);
    try {
      if (host?.name === name) return await sendLeave(host.client, token);
    } catch (error) {
      if (hasStatus(error, 404)) return;
    } finally {
      host?.client.close();
    }
    await pause(attempts);
  }
}
