// The stream of committed records.
/** @import * as api from "./client.js" */
/** @import { Chain } from "./failover.js" */
import { parseAccount } from "./accounts.js";
import { Failover, abortable, backoff, hasStatus, isTemporary } from "./failover.js";

/**
 * The number of blocks and records that wait for a slow reader, plus one block. A websocket cannot be paused, so
 * the follower disconnects, and resumes when they have been read.
 */
const maxBuffered = 2000;

/**
 * Yields records until the signal aborts. It has its own connection, because a node allows one stream on each.
 * @param {Chain} chain
 * @param {api.FollowOptions} options
 * @param {AbortSignal} signal
 */
export async function* followRecords(chain, { account, from, after, onheight }, signal) {
  if (after && (from !== undefined || ![after.height, after.index].every(Number.isInteger))) {
    throw new TypeError("after must have a height and an index, and excludes from");
  }

  const filter = {
    account: account === undefined ? undefined : parseAccount(account),
    from: after?.height ?? from ?? undefined, // null is what an empty storage returns
  };

  for await (const { height, records } of followBlocks(chain, filter, signal)) {
    for (const record of records) {
      if (signal.aborted) return;
      if (height !== after?.height || record.index > after.index) yield record;
    }
    await onheight?.(height);
  }
}

/**
 * @param {Chain} chain
 * @param {{ account?: string, from?: number }} filter
 * @param {AbortSignal} signal
 */
async function* followBlocks(chain, { account, from }, signal) {
  const failover = new Failover(chain);
  signal.addEventListener("abort", () => failover.close());

  let refusals = 0;
  for (let attempt = 0; !signal.aborted; attempt++) {
    let client;
    try {
      if (attempt > 0) await backoff(attempt, signal);
      client = await abortable(failover.client(), signal);

      const blocks = bufferBlocks(client);
      const { height } = await client.call("subscribe", { topics: ["records"], account, from });
      refusals = 0;

      if (from === undefined) {
        from = height + 1;
        yield { height, records: [] };
      }

      for (let next = await blocks.read(); !next.done && !signal.aborted; next = await blocks.read()) {
        attempt = 0;
        if (next.value.height < from) continue;

        from = next.value.height + 1;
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
 * @returns {ReadableStreamDefaultReader<api.BlockRecords>}
 */
function bufferBlocks(client) {
  const stream = new ReadableStream({
    start(queue) {
      client.closed.then(() => queue.close());
      client.onevent = (event) => {
        if (event.topic === "records") queue.enqueue(event.records);
        if (Number(queue.desiredSize) < 0) client.close();
      };
    },
  }, { highWaterMark: maxBuffered, size: (block) => 1 + block.records.length });

  return stream.getReader();
}
