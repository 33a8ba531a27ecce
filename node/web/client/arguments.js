// Checks of arguments. In all optional ones, null means the same as undefined.

/** The bytes of the largest request. Far beyond them, a node closes the connection, which looks like an outage. */
export const maxRequestBytes = 4 << 20;

/**
 * Returns the start of a wrong value for an error, without anything that could be a private key.
 * @param {unknown} value
 */
export const excerpt = (value) => String(value).slice(0, 1000).replace(/[0-9a-f]{64}/gi, "...").slice(0, 80);

/**
 * Returns a hash, key or UUID in lower case, as nodes write it, and any other value unchanged.
 * @template T
 * @param {T} value
 */
export const lowerHex = (value) =>
  /** @type {T} */ (typeof value === "string" && /^[-\da-f]{32,}$/i.test(value) ? value.toLowerCase() : value);

/**
 * An ignored option would pay without its reference, or skip records.
 * @param {object} options
 * @param {string[]} names
 */
export function checkOptions(options, names) {
  const rule = `the options must be an object with only ${names.join(", ")}`;
  if (typeof options !== "object") throw new TypeError(rule);

  const unknown = Object.keys(options).find((name) => !names.includes(name));
  if (unknown !== undefined) throw new TypeError(`${rule}; there is no option ${excerpt(unknown)}`);
}

/** @param {unknown} timeout */
export const timeoutError = (timeout) =>
  new TypeError(`timeout is ${excerpt(timeout)}: it must be a positive number of milliseconds`);

/** @param {AbortSignal | null} [signal] */
export function checkSignal(signal) {
  if (!signal) return undefined;
  if (!signal.addEventListener) throw new TypeError(`signal is ${excerpt(signal)}: it must be an AbortSignal`);

  return signal;
}

/**
 * Returns an optional callback. A wrong one fails only when it is due, because programs have worked until then.
 * @template {(...args: never[]) => unknown} F
 * @param {string} name
 * @param {F | null} [callback]
 * @returns {F | (() => never) | undefined}
 */
export function checkCallback(name, callback) {
  if (!callback) return undefined;
  if (typeof callback === "function") return callback;

  return () => {
    throw new TypeError(`${name} is ${excerpt(callback)}: it must be a function`);
  };
}
