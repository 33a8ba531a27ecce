// The one value that a program stores to resume a loop. client/bookmark.go defines its format for all clients, and
// client/follow_block.go explains the check of its block.
/** @import { Client, Status } from "./client.js" */
import { ConnectionError, ResetError, backoff } from "./failover.js";

/**
 * The position of the next possible item, the chain in which it is valid, and the hash of the last block read.
 * @typedef {{ height: number, index: number, reverts: number, networkId?: string, hash?: string }} Bookmark
 */

const format = /^([a-z]+):([1-9]\d{0,14}):(\d{1,9}):(\d{1,9}):([0-9a-f]{64})(?::([0-9a-f]{12}))?$/;

/** Milliseconds at one height after which a node that hears all validators shows that no later block exists. */
const missingBlockTimeout = 15_000;

/**
 * @param {string} topic
 * @param {Bookmark} bookmark
 */
export const formatBookmark = (topic, { height, index, reverts, networkId, hash }) =>
  [topic, height, index, reverts, networkId].join(":") + (hash ? `:${hash.slice(0, 12)}` : "");

/**
 * @param {string} topic
 * @param {string} text
 * @returns {Bookmark}
 */
export function parseBookmark(topic, text) {
  const [, found, height, index, reverts, networkId, hash] = format.exec(String(text).trim()) ?? [];
  if (found !== topic) throw new TypeError(`the bookmark is invalid: pass the unchanged one of a loop over ${topic}`);

  return { height: Number(height), index: Number(index), reverts: Number(reverts), networkId, hash };
}

/** @typedef {{ height: number, reverts: number, hash?: string }} LastBlock read wholly or in part */

/** @param {Status} status */
const hearsAllValidators = ({ ready, onlineStake, totalStake, absent, faults }) =>
  ready && onlineStake === totalStake && !absent && !faults;

/**
 * Reports whether a node that lacks a block shows that the whole network lacks it.
 * @param {LastBlock} block
 * @param {Status} status
 * @param {number} unchanged milliseconds for which the node has been at its height
 */
function isBeyondChain({ height, reverts }, status, unchanged) {
  const isAfterCheckpoint = (status.reverts ?? 0) > reverts && (status.lastRevert?.height ?? 0) < height;
  const hasWaited = status.peers === 0 || unchanged >= missingBlockTimeout;

  return isAfterCheckpoint || (hearsAllValidators(status) && hasWaited);
}

/**
 * @param {LastBlock} block
 * @param {Status} status
 */
function goneError({ height, reverts }, status) {
  const error = new ResetError(status.networkId, status.networkId);
  if ((status.reverts ?? 0) <= reverts) {
    error.message =
      `block ${height} is no longer in the chain, as after a restore from a copy: start again without a bookmark`;
  }
  return error;
}

/**
 * Throws ResetError if a block is no longer in the chain, and a temporary error if the node may merely lag.
 * @param {Client} client
 * @param {LastBlock} block
 * @param {() => Promise<void>} onbehind
 * @param {AbortSignal} signal
 */
export async function checkLastBlock(client, block, onbehind, signal) {
  const { height, hash } = block;
  if (!hash) return;

  const first = await client.call("status");
  const began = performance.now();

  let status = first;
  while (status.height < height) {
    if (isBeyondChain(block, status, performance.now() - began)) throw goneError(block, status);
    await onbehind();
    await backoff(0, signal, 200);

    status = await client.call("status");
    const mayLag = status.height !== first.height || !hearsAllValidators(status);
    if (status.height < height && mayLag) {
      throw new ConnectionError(`the loop needs block ${height}, and the node has reached block ${status.height}`);
    }
  }

  // The block may be pruned, but the loop needs the next one anyway.
  const next = status.height > height ? await client.call("block", { height: height + 1, items: false }) : undefined;
  if (!(next?.prevHash ?? status.headHash).startsWith(hash)) throw goneError(block, status);
}
