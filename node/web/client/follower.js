// The streams of committed records and of events.
/** @import * as api from "./client.js" */
/** @import { Bookmark, LastBlock } from "./bookmark.js" */
/** @import { Chain, Start } from "./failover.js" */
import { parseAccount } from "./accounts.js";
import { checkCallback } from "./arguments.js";
import { checkLastBlock, formatBookmark, parseBookmark } from "./bookmark.js";
import {
  ConnectionError, Failover, RejectedError, ResetError, abortable, backoff, hasStatus, isBackfilling, isTemporary,
  messageOf, observeHeight, revertsOf,
} from "./failover.js";

/** @typedef {{ records: api.CommittedRecord, events: api.ChainEvent }} Items by topic */
/** @typedef {{ height: number, hash?: string, more?: boolean } & { [T in keyof Items]?: Items[T][] }} Frame */

/**
 * The number of blocks and items that wait for a slow reader, plus one block. A websocket cannot be paused, so
 * the follower disconnects, and resumes when they have been read.
 */
const maxBuffered = 2000;

/** Milliseconds for a node to reach the position of a follower. One that has just started can be behind. */
const beyondHeadTimeout = 5000;

/**
 * Yields items until the signal aborts. It has its own connection, because a node allows one stream on each.
 * @template {keyof Items} T
 * @param {Chain} chain
 * @param {T} topic
 * @param {api.Nullable<api.FollowOptions & api.EventFilter> & { account?: string, start: Start }} options
 * @param {AbortSignal} signal
 * @returns {AsyncGenerator<Items[T] & api.Bookmarked, void, undefined>}
 */
export async function* followTopic(chain, topic, options, signal) {
  const { account, validator, kinds, start } = options;
  const onheight = checkCallback("onheight", options.onheight);
  const onwait = checkCallback("onwait", options.onwait);

  const resumed = options.bookmark ? parseBookmark(topic, options.bookmark) : undefined;
  let after = resumed ? { height: resumed.height, index: resumed.index - 1 } : checkAfter(options);

  const filter = {
    account: account === undefined ? undefined : parseAccount(account),
    from: after?.height ?? options.from ?? undefined,
    validator: validator ?? undefined,
    kinds: kinds ?? undefined,
    start,
    resumed,
  };

  // The caller has seen the blocks below the first one, and with an index also a part of that.
  const required = after && after.index >= 0 ? after.height : (filter.from ?? 1) - 1;
  const waits = { required, isResumed: !!resumed, report: reportOnce(onwait) };

  for await (const frame of followBlocks(chain, topic, filter, waits, signal)) {
    const history = { networkId: chain.networkId, reverts: frame.reverts, hash: frame.hash };

    for (const item of /** @type {Items[T][]} */ (frame[topic] ?? [])) {
      if (signal.aborted) return;
      if (item.height === after?.height && item.index <= after.index) continue;

      after = { height: item.height, index: item.index }; // a new connection repeats an unfinished block

      // It is not enumerable, so that the item still equals that of history or events.
      const value = formatBookmark(topic, { ...history, height: item.height, index: item.index + 1 });
      Object.defineProperty(item, "bookmark", { value, writable: true, configurable: true });
      yield /** @type {Items[T] & api.Bookmarked} */ (item);
    }

    if (frame.more) continue;
    await onheight?.(frame.height, formatBookmark(topic, { ...history, height: frame.height + 1, index: 0 }));
  }
}

/** @param {api.Nullable<api.FollowOptions>} options */
function checkAfter({ after, from }) {
  const hasFrom = from !== undefined && from !== null;
  if (after && (hasFrom || ![after.height, after.index].every(Number.isInteger))) {
    throw new TypeError("after must have a height and an index, and excludes from; a bookmark has its own option");
  }

  return after;
}

/**
 * Returns a function that passes on each reason of a wait once. A call without a reason ends the wait.
 * @param {api.FollowOptions["onwait"]} onwait
 */
function reportOnce(onwait) {
  const reported = new Set();

  return (/** @type {string | undefined} */ reason = undefined) => {
    if (!reason) return reported.clear();
    if (reported.has(reason)) return;

    reported.add(reason);
    onwait?.(reason);
  };
}

/** @typedef {{ required: number, isResumed: boolean, report: (reason?: string) => void }} Waits */

/**
 * Throws if the position seems to belong to another chain. With a bookmark, or with a pinned id and without reverts,
 * it cannot, so the nodes merely lag.
 * @param {Failover} failover
 * @param {Waits} waits
 * @param {AbortSignal} signal
 */
async function checkPosition(failover, { required, isResumed, report }, signal) {
  const { chain } = failover;
  const deadline = performance.now() + beyondHeadTimeout;

  while (chain.height < required) {
    const nodes = (await failover.poll(beyondHeadTimeout)).filter((node) => node.networkId === chain.networkId);
    if (nodes.length === 0) throw new ConnectionError("no node responds");

    const head = Math.max(...nodes.map((node) => node.height));
    if (head >= required) return;

    if (performance.now() > deadline) {
      const reason = `the position is beyond the newest block: it requires block ${required}, the nodes have ${head}`;
      if (isResumed) return report(reason);
      if (chain.reverts > 0) throw new RangeError(`${reason}; after a revert, start again at height 1`);
      if (chain.isPinned) return report(reason);
      throw new RangeError(`${reason}; after a reset, start again at height 1; to wait, set networkId`);
    }
    await backoff(0, signal, 500);
  }
}

/**
 * Throws if a connection has another chain, or a later history.
 * @param {Chain} chain
 * @param {api.Client} client
 * @param {{ networkId?: string, reverts: number }} expected
 */
function checkHistory(chain, client, { networkId = chain.networkId, reverts }) {
  if (networkId !== chain.networkId || revertsOf(client) > reverts) {
    throw new ResetError(String(networkId), String(chain.networkId));
  }
}

/**
 * @param {Chain} chain
 * @param {keyof Items} topic
 * @param {api.EventFilter & { from?: number, start: Start, resumed?: Bookmark }} filter
 * @param {Waits} waits
 * @param {AbortSignal} signal
 * @returns {AsyncGenerator<Frame & { reverts: number }>}
 */
async function* followBlocks(chain, topic, { from, start, resumed, ...filter }, waits, signal) {
  const failover = new Failover(chain, waits.report);
  signal.addEventListener("abort", () => failover.close());

  let refusals = 0;
  let reverts = resumed?.hash ? undefined : resumed?.reverts; // without a hash, any revert may have removed the block

  /** @type {LastBlock | undefined} */
  let last = resumed && { ...resumed, height: waits.required };
  const checkFirstPosition = async () => {
    await checkPosition(failover, waits, signal);
    waits.required = 0;
  };

  for (let attempt = 0; !signal.aborted; attempt++) {
    let client;
    try {
      if (attempt > 0) await backoff(attempt, signal);
      client = await abortable(failover.client(), signal);

      reverts ??= start.reverts ?? revertsOf(client);
      checkHistory(chain, client, { networkId: resumed?.networkId, reverts });

      // The events are first: backfill does not bring them, so the loop must not wait for their blocks.
      if (last && topic === "events") await client.call(topic, { from, limit: 1 });
      if (last) await checkLastBlock(client, last, checkFirstPosition, signal);

      const blocks = bufferBlocks(client, topic);
      const marked = start.height;
      const first = from ?? (marked === undefined ? undefined : marked + 1);
      const { height, head = 0 } = await client.call("subscribe", { topics: [topic], ...filter, from: first });
      refusals = 0;

      chain.starts.delete(start);
      const wasOvertaken = first === undefined && height > (start.height ?? height);
      if (wasOvertaken) continue;

      if (head < waits.required) await checkPosition(failover, waits, signal);
      waits.required = 0; // later positions come from the network itself

      if (from === undefined) {
        from = first ?? height + 1;
        const block = from > 1 ? await client.call("block", { height, items: false }).catch(() => {}) : undefined;
        if (signal.aborted) return;

        last = { height, hash: block?.hash, reverts };
        yield last;
      }

      for (let next = await blocks.read(); !next.done && !signal.aborted; next = await blocks.read()) {
        attempt = 0;
        waits.report();
        if (next.value.height < from) continue;

        from = next.value.height + (next.value.more ? 0 : 1);
        observeHeight(chain, client, next.value.height);
        last = { height: next.value.height, hash: next.value.hash, reverts };
        yield { ...next.value, reverts };
      }
    } catch (error) {
      if (isBackfilling(error)) refusals = 0; // those of other nodes must not end the wait for this one

      // Another node may have the pruned blocks.
      const tryNext = hasStatus(error, 400, 404) && ++refusals < chain.urls.length;
      if (signal.aborted) return;
      if (!tryNext && !isTemporary(error)) throw resumed ? explainPrunedBookmark(error) : error;
      waits.report(messageOf(error));
    } finally {
      client?.close();
    }
  }
}

/**
 * Completes the node's advice to start later, because a bookmark overrides `from`.
 * @param {unknown} error
 */
function explainPrunedBookmark(error) {
  if (!(error instanceof RejectedError) || error.reason !== "Pruned") return error;

  const message = `${error.message}; to skip the missing blocks, omit the bookmark`;
  return new RejectedError(error.status, message, error.reason);
}

/**
 * @param {api.Client} client
 * @param {keyof Items} topic
 * @returns {ReadableStreamDefaultReader<Frame>}
 */
function bufferBlocks(client, topic) {
  const stream = new ReadableStream({
    start(queue) {
      client.closed.then(() => queue.close());
      client.onevent = (event) => {
        if (event.topic === topic) queue.enqueue(Reflect.get(event, topic));
        if (Number(queue.desiredSize) < 0) client.close();
      };
    },
  }, { highWaterMark: maxBuffered, size: (block) => 1 + block[topic].length });

  return stream.getReader();
}
