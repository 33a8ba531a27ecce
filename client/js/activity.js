// Finds out what has happened on a network, apart from the blocks that it makes by itself.
/** @import { Status } from "posnet-client" */
import { connect } from "posnet-client";

/** Milliseconds after which a node counts as stopped. */
const connectTimeout = 2000;

/** @param {Status} status */
function growsByItself({ rule, params }) {
  if (rule === "manual") return false;
  return rule !== "pool.size >= 1" || Boolean(params.staking);
}

/** @param {string} url */
async function readStatus(url) {
  const node = await connect(url, { timeout: connectTimeout });
  return node.call("status").finally(() => node.close());
}

/**
 * Returns the id of a network, or undefined if its first node does not respond.
 * @param {string[]} urls
 */
export const readNetworkId = (urls) => readStatus(urls[0]).then((status) => status.networkId, () => undefined);

/** @param {string} url */
async function readNode(url) {
  const status = await readStatus(url);

  const { totals: { records }, poolSize, poolQueued, reverts, startedAt, faults, rule } = status;
  const minedHeight = growsByItself(status) ? undefined : status.height;
  return { records, poolSize, poolQueued, reverts, startedAt, rule, hasFaults: Boolean(faults), minedHeight };
}

/**
 * Returns a text that changes with each record, fault, rule, restart and revert, also those of other programs.
 * @param {string[]} urls
 */
export async function readActivity(urls) {
  return JSON.stringify(await Promise.all(urls.map((url) => readNode(url).catch(() => "stopped"))));
}
