// Replaces global names in the bundles of the npm package. Test runners fake the clock, which the nodes do not follow,
// and Jest hides some classes. With jsdom, Jest also selects the bundle for browsers, so both bundles contain this.

/** Is undefined in a browser. Bundlers do not try to resolve its argument. */
const builtin = globalThis.process?.getBuiltinModule;

export const TextEncoder = globalThis.TextEncoder ?? builtin?.("node:util").TextEncoder;
export const TextDecoder = globalThis.TextDecoder ?? builtin?.("node:util").TextDecoder;
export const ReadableStream = globalThis.ReadableStream ?? builtin?.("node:stream/web").ReadableStream;

/** Keeps the program running while it has a timer, which an idle timeout does not. A port for each would be slow. */
class KeepAlive {
  /** @type {Set<RealTimer>} */
  #timers = new Set();
  /** @type {import("node:worker_threads").MessagePort | undefined} */
  #port;

  /** @param {RealTimer} timer */
  add(timer) {
    this.#timers.add(timer);
    this.#port ??= new (builtin("node:worker_threads").MessageChannel)().port1;
    this.#port.ref();
  }

  /** @param {RealTimer} timer */
  delete(timer) {
    this.#timers.delete(timer);
    if (this.#timers.size > 0) return;

    this.#port?.close();
    this.#port = undefined;
  }
}

const keepAlive = new KeepAlive();

/**
 * A timer that works even if fake timers were installed before the import. Those also replace the functions of
 * node:timers, but not the idle timeout of a socket. This socket never connects, and has no file descriptor.
 */
class RealTimer {
  #socket = new (builtin("node:net").Socket)();

  /**
   * @param {() => void} callback
   * @param {number} delay in milliseconds
   * @param {boolean} repeats
   */
  constructor(callback, delay, repeats) {
    const start = () => this.#socket.setTimeout(delay > 1 ? Number(delay) : 1); // 0 would mean never

    keepAlive.add(this);
    start().on("timeout", () => {
      if (repeats) start();
      else this.clear();
      callback();
    });
  }

  unref() {
    keepAlive.delete(this);
  }

  clear() {
    this.#socket.setTimeout(0);
    keepAlive.delete(this);
  }
}

const realClock = {
  /** @type {(callback: () => void, delay: number) => RealTimer} */
  setTimeout: (callback, delay) => new RealTimer(callback, delay, false),
  /** @type {(callback: () => void, delay: number) => RealTimer} */
  setInterval: (callback, delay) => new RealTimer(callback, delay, true),
  /** @param {RealTimer} [timer] */
  clearTimeout: (timer) => timer?.clear(),
  /** @param {RealTimer} [timer] */
  clearInterval: (timer) => timer?.clear(),
  performance: { now: () => 1000 * globalThis.process.uptime() },
};

// Outside Node, the package keeps the clock that it finds at its import.
export const { setTimeout, setInterval, clearTimeout, clearInterval, performance } =
  builtin === undefined ? globalThis : realClock;

/** @type {(callback: (...args: unknown[]) => void, ...args: unknown[]) => void} Jest fakes it, and ws uses it. */
const nextTick = (callback, ...args) => void Promise.resolve().then(() => callback(...args));
export { nextTick as "process.nextTick" };

/**
 * Returns the nodes that posnet up and posnet test give to their command, beginning with POSNET_URL. If that is not in
 * POSNET_URLS, the user has overridden it, and it is the only node.
 * @returns {string[] | undefined}
 */
function addressesOfEnvironment() {
  const { POSNET_URL: preferred, POSNET_URLS: list = "" } = globalThis.process?.env ?? {};
  const all = list.split(",").filter(Boolean);
  if (!preferred) return all.length > 0 ? all : undefined;

  const index = all.indexOf(preferred);
  return index < 0 ? [preferred] : [...all.slice(index), ...all.slice(0, index)];
}
export { addressesOfEnvironment as "import.meta.addresses" };
