// The streams of committed records and of events.
/** @import * as api from "./client.js" */
/** @import { Chain } from "./failover.js" */
import { parseAccount } from "./accounts.js";
import { Failover, abortable, backoff, hasStatus, isTemporary } from "./failover.js";

/** @typedef {{ records: api.CommittedRecord, events: api.ChainEvent }} Items by topic */
/** @typedef {{ height: number, more?: boolean } & { [T in keyof Items]?: Items[T][] }} Frame */

/**
 * The number of blocks and items that wait for a slow reader, plus one block. A websocket cannot be paused, so
 * the follower disconnects, and resumes when they have been read.
 */
const maxBuffered = 2000;

/**
 * Throws an error again, with a clear message if the node does not know the operation events.
 * @param {Error} error
 * @returns {never}
 */
export function explainOldNode(error) {
  if (error.message.includes("There is no operation")) error.message = "the node is too old for events: upgrade it";
  throw error;
}

/**
 * Yields items until the signal aborts. It has its own connection, because a node allows one stream on each.
 * @template {keyof Items} T
 * @param {Chain} chain
 * @param {T} topic
 * @param {api.FollowOptions & api.EventFilter} options
 * @param {AbortSignal} signal
 * @returns {AsyncGenerator<Items[T], void, undefined>}
 */
export async function* followTopic(chain, topic, { account, validator, kinds, from, after, onheight }, signal) {
  if (after && (from !== undefined || ![after.height, after.index].every(Number.isInteger))) {
    throw new TypeError("after must have a height and an index, and excludes from");
  }

  const filter = {
    account: account === undefined ? undefined : parseAccount(account),
    from: after?.height ?? from ?? undefined, // null is what an empty storage returns
    validator,
    kinds,
  };

  for await (const frame of followBlocks(chain, topic, filter, signal)) {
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
 * @param {Chain} chain
 * @param {keyof Items} topic
 * @param {api.EventFilter & { from?: number }} filter
 * @param {AbortSignal} signal
 * @returns {AsyncGenerator<Frame>}
 */
async function* followBlocks(chain, topic, { from, ...filter }, signal) {
  const failover = new Failover(chain);
  signal.addEventListener("abort", () => failover.close());

  let refusals = 0;
  for (let attempt = 0; !signal.aborted; attempt++) {
    let client;
    try {
      if (attempt > 0) await backoff(attempt, signal);
      client = await abortable(failover.client(), signal);

      const blocks = bufferBlocks(client, topic);
      if (topic === "events") await client.call(topic, { limit: 1 }).catch(explainOldNode);
      const { height } = await client.call("subscribe", { topics: [topic], ...filter, from });
      refusals = 0;

      if (from === undefined) {
        from = height + 1;
        yield { height };
      }

      for (let next = await blocks.read(); !next.done && !signal.aborted; next = await blocks.read()) {
        attempt = 0;
        if (next.value.height < from) continue;

        from = next.value.height + (next.value.more ? 0 : 1);
        chain.height = Math.max(chain.height, next.value.height);
        yield next.value;
      }
    } catch (error) {
      // Another node may have the pruned blocks, or a newer version.
      const tryNext = hasStatus(error, 400, 404) && ++refusals < chain.urls.length;
      if (!signal.aborted && !tryNext && !isTemporary(error)) throw error;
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
