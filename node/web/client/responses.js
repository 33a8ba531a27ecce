// Checks the frames of a server, so that the other modules can use their fields. Other fields pass unchecked.

/** The limits of a frame, as in the other clients. The largest block and the largest genesis are within them. */
const maxFrameLength = 64 * 2 ** 20;
const maxValues = 2_000_000;

/** @typedef {(value: unknown) => boolean} Check */

/** @type {Check} */
const text = (value) => typeof value === "string";
/** @type {Check} */
const count = (value) => Number.isInteger(value) && Number(value) >= 0;
/** @type {Check} */
const height = (value) => count(value) && value !== 0;
/** @type {Check} */
const time = (value) => text(value) && Date.parse(String(value)) >= 0;
/** @type {Check} */
const seconds = (value) => text(value) && /^\d{1,10}(\.\d{1,9})?$/.test(String(value));
/** @type {(check: Check) => Check} */
const optional = (check) => (value) => value === undefined || check(value);
/** @type {(check: Check) => Check} */
const list = (check) => (value) => Array.isArray(value) && value.every(check);

/** @type {(fields?: Record<string, Check>) => Check} */
function object(fields = {}) {
  const checks = Object.entries(fields);
  return (value) =>
    value instanceof Object && !Array.isArray(value) &&
    checks.every(([name, check]) => check(Reflect.get(value, name)));
}

/** @type {Check} */
const anyResult = (value) => object()(value) && Object.keys(Object(value)).length > 0;

const block = object({ index: count, hash: text, prevHash: text });
const records = list(object({ id: text, height, index: count, record: object() }));
const events = list(object({ height, index: count }));
const validators = list(object({ name: text, key: text }));
const certified = { header: object({ height }), certificate: object() };
const located = object({ height, index: count });

/** @type {Record<string, Check>} by operation */
const results = {
  status: object({
    networkId: text, height: count, oldest: count, headHash: text, onlineStake: count, totalStake: count,
    params: object(), reverts: optional(count), time: optional(time), recordTime: optional(seconds),
  }),
  balance: object({ balance: count, nonce: count, pendingNonce: count, head: count }),
  merge: optional(object({ records: list(object({ id: text })) })),
  record: object({ id: text, state: text, head: count }),
  pool: object({ pool: list(object()) }),
  block,
  blocks: object({ blocks: list(block), next: count }),
  history: object({ records }),
  events: object({ events }),
  validators: object({ validators }),
  staking: object({ validators }),
  delegations: object({ delegations: list(object()) }),
  subscribe: object({ height: count, head: optional(count) }),
  genesis: object({ networkId: text, genesis: object({ validators, params: object() }) }),
  handovers: object({ handovers: list(object({ ...certified, validators })) }),
  proof: object({ id: text, path: list(text), ...certified }),
  draw: object({ seed: text, participants: list(object()) }),
};

/** @type {Record<string, Check>} by topic */
const topics = {
  blocks: object({ block }),
  winners: object({ winner: object({ height }) }),
  pool: object({ pool: object() }),
  records: object({ records: object({ height, records, hash: optional(text) }) }),
  events: object({ events: object({ height, events, hash: optional(text) }) }),
};

/**
 * A response, or with a topic an event.
 * @typedef {{ topic?: string, id?: number, status: number, error: string, reason?: string, response?: unknown }} Frame
 */

/** @param {string} data */
function hasTooManyValues(data) {
  if (data.length <= maxValues) return false;

  const separator = /[,[{]/g;
  let values = 0;
  while (values <= maxValues && separator.test(data)) values++;
  return values > maxValues;
}

/**
 * The error of a gateway must not pass for a refusal, because the node may have accepted the record.
 * @param {Frame} frame
 */
function isFromNode({ topic, id, status, error, response }) {
  if (topic !== undefined) return text(topic);
  if (status === 200 || status === 202) return count(id);

  return count(status) && status >= 400 && text(error) && (count(id) || response === null);
}

/**
 * Returns the content of a frame. It throws if no node would send it.
 * @param {unknown} data
 * @returns {Frame}
 */
export function parseFrame(data) {
  if (typeof data !== "string") throw new Error("it is binary");
  if (data.length > maxFrameLength || hasTooManyValues(data)) {
    throw new Error(`it has more than ${maxFrameLength} bytes or ${maxValues} values`);
  }

  let frame;
  try {
    frame = JSON.parse(data);
  } catch {
    // The error would quote the text, in which a gateway can repeat a password.
  }
  if (!object()(frame) || !isFromNode(frame)) throw new Error("it is not the JSON of a posnet node");
  if (topics[frame.topic]?.(frame) === false) throw new Error("its event is incomplete");

  return frame;
}

/**
 * Reports whether the result of a successful response fits its request.
 * @param {{ op: string, recordId?: unknown }} request
 * @param {unknown} result
 */
export function isResultOf({ op, recordId }, result) {
  if (!(results[op] ?? anyResult)(result)) return false;
  if (op !== "record") return true;

  const { id, state } = /** @type {{ id: string, state: string }} */ (result);
  const hasValidState = state === "committed" ? located(result) : state === "pooled" || state === "dropped";
  return hasValidState && id === String(recordId).toLowerCase();
}
