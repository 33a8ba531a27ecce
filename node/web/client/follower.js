// The streams of committed records and of events.
/** @import * as api from "./client.js" */
/** @import { Chain, Start } from "./failover.js" */
import { parseAccount } from "./accounts.js";
import {
  ConnectionError, Failover, ResetError, abortable, backoff, hasStatus, isTemporary, messageOf, observeHeight,
  revertsOf,
} from "./failover.js";

/** @typedef {{ records: api.CommittedRecord, events: api.ChainEvent }} Items by topic */
/** @typedef {{ height: number, more?: boolean } & { [T in keyof Items]?: Items[T][] }} Frame */

/**
 * The number of blocks and items that wait for a slow reader, plus one block. A websocket cannot be paused, so
 * the follower disconnects, and resumes when they have been read.
 */
const maxBuffered = 2000;

/** Milliseconds for a node to reach the position of a follower. One that has just started can be behind. */
const beyondHeadTimeout = 5000;

/**
 * Throws an error again, with a clear message if the node does not know the operation events.
 * @param {Error & { reason?: string }} error
 * @returns {never}
 */
export function explainOldNode(error) {
  if (error.reason === "UnknownOperation") error.message = "the node is too old for events: upgrade it";
  throw error;
}

/**
 * Yields items until the signal aborts. It has its own connection, because a node allows one stream on each.
 * @template {keyof Items} T
 * @param {Chain} chain
 * @param {T} topic
 * @param {api.FollowOptions & api.EventFilter & { start: Start }} options
 * @param {AbortSignal} signal
 * @returns {AsyncGenerator<Items[T], void, undefined>}
 */
export async function* followTopic(chain, topic, options, signal) {
  const { account, validator, kinds, from, start, onheight, onwait } = options;
  let { after } = options;
  if (after && (from !== undefined || ![after.height, after.index].every(Number.isInteger))) {
    throw new TypeError("after must have a height and an index, and excludes from");
  }

  const filter = {
    account: account === undefined ? undefined : parseAccount(account),
    from: after?.height ?? from ?? undefined, // null is what an empty storage returns
    validator,
    kinds,
    start,
  };

  // The caller has seen the blocks below the first one, and with an index also a part of that.
  const required = after && after.index >= 0 ? after.height : (filter.from ?? 1) - 1;
  const checksPosition = onwait || after || topic === "events"; // programs of release 0.1.0 wait for any from
  const waits = { required: checksPosition ? required : 0, report: reportOnce(onwait) };

  for await (const frame of followBlocks(chain, topic, filter, waits, signal)) {
    for (const item of /** @type {Items[T][]} */ (frame[topic] ?? [])) {
      if (signal.aborted) return;
      if (item.height === after?.height && item.index <= after.index) continue;

      after = { height: item.height, index: item.index }; // a new connection repeats an unfinished block
      yield item;
    }
    if (!frame.more) await onheight?.(frame.height);
  }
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

/** @typedef {{ required: number, report: (reason?: string) => void }} Waits */

/**
 * Throws if the position seems to belong to another chain. With a pinned id and without reverts it cannot, so the nodes
 * merely lag.
 * @param {Failover} failover
 * @param {Waits} waits
 * @param {AbortSignal} signal
 */
async function checkPosition(failover, { required, report }, signal) {
  const { chain } = failover;
  const deadline = performance.now() + beyondHeadTimeout;

  while (chain.height < required) {
    const nodes = (await failover.poll(beyondHeadTimeout)).filter((node) => node.networkId === chain.networkId);
    if (nodes.length === 0) throw new ConnectionError("no node responds");

    const head = Math.max(...nodes.map((node) => node.height));
    if (head >= required) return;

    if (performance.now() > deadline) {
      const reason = `the position is beyond the newest block: it requires block ${required}, the nodes have ${head}`;
      if (chain.reverts > 0) throw new RangeError(`${reason}; after a revert, start again at height 1`);
      if (chain.isPinned) return report(reason);
      throw new RangeError(`${reason}; after a reset, start again at height 1; to wait, set networkId`);
    }
    await backoff(0, signal, 500);
  }
}

/**
 * @param {Chain} chain
 * @param {keyof Items} topic
 * @param {api.EventFilter & { from?: number, start: Start }} filter
 * @param {Waits} waits
 * @param {AbortSignal} signal
 * @returns {AsyncGenerator<Frame>}
 */
async function* followBlocks(chain, topic, { from, start, ...filter }, waits, signal) {
  const failover = new Failover(chain, waits.report);
  signal.addEventListener("abort", () => failover.close());

  let refusals = 0;
  let reverts;
  for (let attempt = 0; !signal.aborted; attempt++) {
    let client;
    try {
      if (attempt > 0) await backoff(attempt, signal);
      client = await abortable(failover.client(), signal);

      reverts ??= start.reverts ?? revertsOf(client);
      if (revertsOf(client) > reverts) throw new ResetError(String(chain.networkId), String(chain.networkId));

      const blocks = bufferBlocks(client, topic);
      if (topic === "events") await client.call(topic, { limit: 1 }).catch(explainOldNode);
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
        yield { height: from - 1 };
      }

      for (let next = await blocks.read(); !next.done && !signal.aborted; next = await blocks.read()) {
        attempt = 0;
        waits.report();
        if (next.value.height < from) continue;

        from = next.value.height + (next.value.more ? 0 : 1);
        observeHeight(chain, client, next.value.height);
        yield next.value;
      }
    } catch (error) {
      // Another node may have the pruned blocks, or a newer version.
      const tryNext = hasStatus(error, 400, 404) && ++refusals < chain.urls.length;
      if (signal.aborted) return;
      if (!tryNext && !isTemporary(error)) throw error;
      waits.report(messageOf(error));
    } finally {
      client?.close();
    }
  }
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
        if (event.topic === "records") queue.enqueue(event.records);
        if (event.topic === "events") queue.enqueue(event.events);
        if (Number(queue.desiredSize) < 0) client.close();
      };
    },
  }, { highWaterMark: maxBuffered, size: (block) => 1 + block[topic].length });

  return stream.getReader();
}
