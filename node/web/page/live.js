// What the page knows of the network. Events are shown once per frame.
import { batch, computed, signal } from "./vendor.js";
import { RejectedError, ResetError, connect } from "./client.js";
import { defaultAddresses, websocketURL } from "./connection.js";
import { Failover, messageOf, revertsOf } from "./failover.js";
import { stored } from "./storage.js";
import { clean } from "./text.js";

/** @import { ChainEvent, Client, Fairness, Staking, Status, ValidatorStatus, Winner } from "./client.js" */

const keptBlocks = 500;
const keptPenalties = 100;
const refreshInterval = 1000; // milliseconds between requests for what has no events
const fetchTimeout = 15_000; // milliseconds; the client detects only a silent websocket
// A connection can die without closing, as when a phone leaves the Wi-Fi. This counts refreshes without a response.
const staleAfter = 5;

/** The connection, or null while there is none. */
export const node = signal(/** @type {Client | null} */ (null));
/** Why there is no connection, if the node says so. */
export const problem = signal("");
export const status = signal(/** @type {Status | null} */ (null));
export const validators = signal(/** @type {ValidatorStatus[]} */ ([]));
export const fairness = signal(/** @type {Fairness | null} */ (null));
/** Also has the jailed and banned validators. It is null on a network without staking. */
export const staking = signal(/** @type {Staking | null} */ (null));
/** The newest slashes, jail terms, returns and bans, the newest first. */
export const penalties = signal(/** @type {ChainEvent[]} */ ([]));
/** The oldest height that the penalties cover. */
export const penaltiesFrom = signal(1);
/** @type {Map<string, {height: number, at: number}>} When each validator was last online, by key. */
export const lastSeen = new Map();
export const pool = signal({ records: 0, bytes: 0 });
/** The newest winners, the oldest first. */
export const blocks = signal(/** @type {Winner[]} */ ([]));
export const now = signal(Date.now());
/** When the newest block arrived, by this device's clock. */
export const lastBlockAt = signal(0);
/** When the node last reported its status, by this device's clock. */
export const updatedAt = signal(0);
/** Whether this tab showed another chain before. */
export const wasReset = signal(false);
/** Whether that was another history of the same network. */
export const wasReverted = signal(false);

/**
 * Returns a text that changes with each reset and each revert.
 * @param {{ networkId: string, reverts?: number }} source
 */
export const historyOf = ({ networkId, reverts }) => (reverts ? `${networkId}/${reverts}` : networkId);

/** Changes with each revert. What the page has derived from the chain is then void. */
export const historyId = computed(() => status.value && historyOf(status.value));

const lastNetwork = stored("sessionStorage", `network${location.pathname}`, "");
const missedRefreshes = signal(0);

/** Whether the page has data that may no longer be true. */
export const stale = computed(() => Boolean(status.value) && (!node.value || missedRefreshes.value >= staleAfter));

/** Changes once per second, for views that ask the node again. */
export const second = computed(() => Math.floor(now.value / refreshInterval));

let clockDifference = 0; // of this device and the node, in milliseconds

/** By how many milliseconds posnet mine --advance has moved the chain's time ahead of the node's clock. */
const advanced = computed(() => 1000 * (status.value?.advancedSeconds ?? 0));

/** Milliseconds since an event of the node itself, such as the arrival of a record. */
export const sinceAtNode = (time) => now.value - clockDifference - Date.parse(time);

/** Milliseconds since the time of a block. */
export const since = (time) => sinceAtNode(time) + advanced.value;

export const head = computed(() => blocks.value.at(-1)?.height ?? status.value?.height ?? 0);

/** Whether the node expects no next block. */
export const isHalted = computed(() => Boolean(status.value?.halt));

/** In milliseconds. Blocks have stopped if the newest is older than this, and than twice the longest recent gap. */
const minStandstill = 10_000;

/** Blocks per second over the blocks of the last minute that the page knows. It is 0 once blocks have stopped. */
export const rate = computed(() => {
  if (isHalted.value) return 0;

  const all = blocks.value.slice(-200).map((b) => Date.parse(b.time));
  const end = Math.max(updatedAt.value - clockDifference + advanced.value, all.at(-1) ?? 0); // so that it falls when blocks stop
  const times = all.filter((time) => end - time < 60_000);
  const span = (end - times[0]) / 1000;

  const gaps = times.slice(1).map((time, i) => time - times[i]);
  const hasStopped = end - times.at(-1) > Math.max(minStandstill, 2 * Math.max(...gaps));

  return span > 0 && !hasStopped ? (times.length - 1) / span : 0;
});

let arrived = [];
let newestPool = null;
let frame = 0;

function onevent({ topic, winner, pool: size }) {
  if (topic === "winners") {
    arrived.push(winner);
    if (arrived.length > keptBlocks) arrived = arrived.slice(-keptBlocks); // a hidden page paints no frames
  } else if (topic === "pool") {
    newestPool = size;
  }
  frame ||= requestAnimationFrame(show);
}

function show() {
  frame = 0;
  batch(() => {
    if (arrived.length) {
      addBlocks(arrived);
      arrived = [];
      lastBlockAt.value = now.value = Date.now();
    }
    if (newestPool) {
      pool.value = newestPool;
      newestPool = null;
    }
  });
}

/** Events and loaded blocks arrive in any order. Blocks before a gap are dropped. */
function addBlocks(list) {
  const fresh = list.map((b) => ({ ...b, validator: clean(b.validator) }));
  const byHeight = new Map([...fresh, ...blocks.value].map((b) => [b.height, b]));
  const all = [...byHeight.values()].sort((a, b) => a.height - b.height).slice(-keptBlocks);

  blocks.value = all.slice(all.findLastIndex((b) => !byHeight.has(b.height - 1) || b === all[0]));
}

/** After a revert, the same heights get other blocks. */
function forgetBlocks() {
  arrived = [];
  newestPool = null;
  lastSeen.clear();
  blocks.value = [];
}

/** Loads what has no events, and returns a function that shows it. */
async function load(client) {
  const [s, v, f] = await Promise.all([client.call("status"), client.call("validators"), client.call("fairness")]);

  const query = { kinds: ["slash", "jail", "return", "ban"], newest: true, limit: keptPenalties };
  const [bonds, page] = s.params.staking ? await Promise.all([client.call("staking"), client.call("events", query)]) : [];

  return () => {
    if (historyId.value !== historyOf(s)) {
      wasReset.value = lastNetwork.value !== "" && lastNetwork.value !== historyOf(s);
      wasReverted.value = lastNetwork.value.startsWith(s.networkId);
      lastNetwork.value = historyOf(s);
    }

    missedRefreshes.value = 0;
    updatedAt.value = Date.now();
    for (const { key, online, height } of v.validators) {
      if (online && height) lastSeen.set(key, { height, at: updatedAt.value });
    }

    staking.value = bonds ?? null;
    penalties.value = page?.events ?? [];
    penaltiesFrom.value = page?.index.from ?? 1;
    status.value = { ...s, network: clean(s.network), name: clean(s.name), version: clean(s.version) };
    validators.value = v.validators.map((x) => ({ ...x, name: clean(x.name) }));
    fairness.value = f;
  };
}

/**
 * @param {string} path
 * @param {RequestInit} [options]
 */
function fetchFromNode(path, options) {
  const controller = new AbortController();
  setTimeout(() => controller.abort(), fetchTimeout); // Safari 15 lacks AbortSignal.timeout

  return fetch(new URL(path, import.meta.url), { ...options, signal: controller.signal });
}

/**
 * Loads a file of the node. Any failure counts as temporary, so that a view tries again.
 * @param {string} path
 */
export async function fetchJSON(path) {
  try {
    const response = await fetchFromNode(path);
    if (!response.ok) throw new Error(`status ${response.status}`);

    return await response.json();
  } catch (error) {
    throw new RejectedError(503, `cannot load ${path}: ${messageOf(error)}`, "ServiceUnavailable");
  }
}

/** Loads what was missed, and what came before the page was opened. */
async function catchUp(client) {
  await client.call("subscribe", { topics: ["winners", "pool"] });

  const [update, { winners }, { ok, headers }] = await Promise.all([
    load(client), client.call("winners", { limit: keptBlocks }), fetchFromNode("version", { method: "HEAD" }),
  ]);
  if (!ok) throw new Error("the node did not report its time");

  const difference = Date.now() - Date.parse(headers.get("date"));
  clockDifference = Math.abs(difference) > 2000 ? difference : 0; // the header has whole seconds
  batch(() => {
    update();
    addBlocks(winners);
    const { poolSize, poolBytes, headTime } = status.value;
    pool.value = { records: poolSize, bytes: poolBytes };
    lastBlockAt.value = headTime ? Date.parse(headTime) + clockDifference - advanced.value : Date.now();
    now.value = Date.now();
    node.value = client;
    problem.value = "";
  });
}

let refreshing = null; // the connection with a refresh in progress

async function refresh() {
  now.value = Date.now();
  if (document.hidden) return;
  missedRefreshes.value++;

  const client = node.value;
  if (!client) return updateProblem();
  if (refreshing === client) return;

  refreshing = client;
  try {
    batch(await load(client));
  } catch {
    // the connection has ended, or the node is busy: the next refresh tries again
  } finally {
    if (refreshing === client) refreshing = null;
  }
}

/** Keeps a connection for as long as the page is open. */
export function start() {
  setInterval(refresh, refreshInterval);
  document.addEventListener("visibilitychange", () => {
    if (Date.now() - updatedAt.value > staleAfter * refreshInterval) missedRefreshes.value = staleAfter;
    refresh();
  });

  const urls = defaultAddresses().map(websocketURL);
  follow(new Failover({ urls, members: new Set(), isPinned: false, height: 0, reverts: 0, starts: new Set(), connect }));
}

/** @param {number} delay in milliseconds */
const sleep = (delay) => new Promise((resolve) => setTimeout(resolve, delay));

/** Waits until the node responds to HTTP. Firefox delays a websocket longer after each failed one, up to a minute. */
async function waitForNode() {
  for (;;) {
    const response = await fetchFromNode("version", { method: "HEAD" }).catch(() => null);
    if (response?.ok) return;

    await sleep(refreshInterval);
  }
}

/**
 * Subscribes on each connection. Failover closes silent connections and detects a reset. Unlike Network, it does not
 * retry. With a single address, it stays with a node that is halted or behind.
 * @param {Failover} failover
 */
async function follow(failover) {
  let reverts = 0;

  for (;;) {
    let client;
    try {
      client = await failover.client();
      if (revertsOf(client) > reverts) forgetBlocks();
      reverts = revertsOf(client);

      client.onevent = onevent;
      await catchUp(client);
      await client.closed;
    } catch (error) {
      const isReset = error instanceof ResetError;
      if (isReset) location.reload();

      // The node may be busy. A reload needs time to finish, and another attempt if the user has canceled it.
      client?.close();
      await sleep(isReset ? fetchTimeout : refreshInterval);
    }

    node.value = null;
    await waitForNode();
  }
}

let isUpdatingProblem = false;

async function updateProblem() {
  if (isUpdatingProblem) return;

  isUpdatingProblem = true;
  const reason = await rejection();
  isUpdatingProblem = false;

  if (!node.value) problem.value = reason;
}

/** Asks by HTTP why a websocket was rejected, which browsers hide. */
async function rejection() {
  try {
    const response = await fetchFromNode("status", { method: "POST", body: "{}" });
    return response.ok ? "" : (await response.json()).error;
  } catch {
    return "";
  }
}
