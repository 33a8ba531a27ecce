// One connection to one node. client.d.ts documents the functions and methods.
/** @import * as api from "./client.js" */
import { expandName, parseKey } from "./accounts.js";
import { checkSignal, lowerHex, maxRequestBytes, timeoutError } from "./arguments.js";
import { ConnectionError, RejectedError, isHeldByNonce, maxDelay, messageOf } from "./failover.js";
import { fillNonce } from "./outbox.js";
import {
  GENESIS, VerificationError, certifiedStake, draw, headerHash, isKeyed, isQuorum, networkId, placeOf, recordId,
  signRecord, verifyPath, verifyProof,
} from "./protocol.js";
import { isResultOf, parseFrame } from "./responses.js";
import { newTransfer } from "./transfers.js";
import { ValidatorSets, handoversBelow } from "./validatorsets.js";

/**
 * A WebSocket whose handler can also be called without an event.
 * @typedef {WebSocket & { onclose: (event: { reason: string }) => void }} Socket
 */

/** @typedef {api.Responses["genesis"] & { text: string }} Genesis */
/** @typedef {{ sender?: string, author?: string, nonce: number }} SignedRecord */

/** @type {(holds: unknown, message: string) => asserts holds} */
const check = (holds, message) => {
  if (!holds) throw new VerificationError(message);
};

/** @type {(name: string, value: unknown) => unknown} A key in a wrong argument must not reach a node. */
const withoutSecret = (name, value) => (name === "secret" ? undefined : value);

/**
 * @param {string} op
 * @param {Record<string, unknown> | null} args
 * @param {number} id
 */
function encodeRequest(op, args, id) {
  const text = JSON.stringify({ op, args: args ?? {}, id }, withoutSecret);

  const mayBeTooLarge = 3 * text.length > maxRequestBytes; // in UTF-8
  if (mayBeTooLarge && new TextEncoder().encode(text).length > maxRequestBytes) {
    const message = `the arguments are too large: a request may have 16384 bytes, and a merge ${maxRequestBytes}`;
    throw new RejectedError(413, message, "RequestEntityTooLarge");
  }

  return text;
}

/** Matches the characters that can surround a pasted address. */
const delimiters = /^[\s\p{Cf}\p{Quotation_Mark}<>]+|[\s\p{Cf}\p{Quotation_Mark}<>]+$/gu;

/**
 * Returns the URL of a node's websocket, from a port, HOST:PORT, or the URL of its page or websocket.
 * @param {string | URL} address
 */
export function websocketURL(address) {
  const text = String(address).replace(delimiters, "").replace(/^:?(\d+)$/, "127.0.0.1:$1");

  let url;
  try {
    url = new URL(text.includes("://") ? text : `http://${text}`);
  } catch {
    // The error would quote the address, which can contain a password.
  }
  if (!url || !/^(http|ws)s?:$/.test(url.protocol)) {
    throw new TypeError("the address of a node must be HOST:PORT, or a URL with http, https, ws or wss");
  }

  url.protocol = url.protocol.replace("http", "ws");
  url.pathname = `${url.pathname.replace(/\/(ws|[^/]*\.(html|js))?$/, "")}/ws`;
  url.hash = "";
  return url;
}

/** @returns {api.Address[]} */
export function defaultAddresses() {
  // @ts-expect-error Only the npm package defines it.
  return import.meta.addresses?.() ?? [new URL("./", import.meta.url)];
}

/** A node responds with status 400 to a handshake without that header. */
const upgradeAdvice = "a proxy has probably dropped the header Upgrade: let it forward websockets";

/**
 * Connects to a node: by default to that of this module.
 * @param {api.Address | null} [url]
 * @param {api.Optional<api.WaitOptions>} [options]
 * @returns {Promise<api.Client>}
 */
export function connect(url, options) {
  const address = websocketURL(url ?? defaultAddresses()[0]);
  const timeout = options?.timeout ?? 30_000;

  return new Promise((resolve, reject) => {
    if (Number.isNaN(Number(timeout))) throw timeoutError(timeout);

    const signal = checkSignal(options?.signal);
    signal?.throwIfAborted();

    const socket = /** @type {Socket} */ (new WebSocket(address));
    const client = new Client(socket);
    const close = () => client.close();
    const timer = setTimeout(close, Math.min(timeout, maxDelay));
    signal?.addEventListener("abort", close);

    let detail = "";
    socket.onerror = (/** @type {Event & { message?: string }} */ { message }) => {
      if (message) detail = `: ${message}`; // browsers hide it
      if (message?.endsWith("response: 400")) detail += `; ${upgradeAdvice}`;
      socket.onclose({ reason: "" });
    };
    socket.onopen = () => {
      clearTimeout(timer);
      resolve(client);
    };

    client.closed.then(() => {
      clearTimeout(timer);
      signal?.removeEventListener("abort", close);
      reject(new ConnectionError(`cannot connect to ${address.origin}${address.pathname}${detail}`));
    });
  });
}

/** @implements {api.Client} */
export class Client {
  #socket;
  #waiting = new Map();
  #lastId = 0;
  #endMessage = "the connection has ended";
  /** @type {Promise<unknown>} */
  #lastSend = Promise.resolve();
  /** @type {Map<string | undefined, api.Key | undefined>} */
  #keys = new Map(); // of the accounts whose nonces this client chooses
  /** @type {Genesis | undefined} */
  #genesis;
  /** @type {ValidatorSets | undefined} */
  #sets;

  /** @param {Socket} socket */
  constructor(socket) {
    this.#socket = socket;
    /** @type {api.Client["onevent"]} */
    this.onevent = () => {};
    /** @type {Promise<string>} */
    this.closed = new Promise((resolve) => {
      socket.onclose = (/** @type {{ reason: string }} */ event) => {
        for (const { reject } of this.#waiting.values()) reject(new ConnectionError(this.#endMessage));
        this.#waiting.clear();
        resolve(event.reason);
      };
    });

    socket.onmessage = ({ data }) => {
      let event;
      try {
        event = this.#receive(data);
      } catch (error) {
        this.#endMessage = `the server sent an invalid response: ${messageOf(error)}`;
        this.close();
      }

      if (event) this.onevent(event);
    };
  }

  /**
   * Passes a response to its request, or returns an event. It throws if the frame is neither.
   * @param {unknown} data
   */
  #receive(data) {
    const frame = parseFrame(data);
    if (frame.topic !== undefined) return /** @type {api.NodeEvent} */ (/** @type {unknown} */ (frame));

    // An error has no id if the node has not parsed the request. Responses are ordered, so that is the oldest one.
    const id = frame.id ?? this.#waiting.keys().next().value;
    const request = this.#waiting.get(id);
    if (!request) throw new Error("it belongs to no request");

    if (frame.status >= 400) request.reject(new RejectedError(frame.status, frame.error, frame.reason));
    else if (isResultOf(request, frame.response)) request.resolve(request.raw ? data : frame.response);
    else throw new Error(`it is not a result of ${request.op}`);

    this.#waiting.delete(id);
  }

  close() {
    this.#socket.close();

    // A node that hangs does not confirm the end.
    this.#socket.onmessage = null;
    this.#socket.onclose({ reason: "" });
  }

  /**
   * Processes an operation of docs/api.md and returns the response; raw returns all of its text.
   * @template {api.Op} O
   * @template {boolean} [Raw=false]
   * @param {O} op
   * @param {{ account?: string | null, [name: string]: unknown } | null} [args]
   * @param {Raw} [raw]
   * @returns {Promise<Raw extends true ? string : api.Responses[O]>}
   */
  call(op, args = {}, raw = /** @type {Raw} */ (false)) {
    const id = ++this.#lastId;
    return new Promise((resolve, reject) => {
      if (this.#socket.readyState !== WebSocket.OPEN) return reject(new ConnectionError(this.#endMessage));
      if (args?.account) args = { ...args, account: expandName(args.account) };

      const text = encodeRequest(op, args, id);
      this.#waiting.set(id, { resolve, reject, raw, op, recordId: args?.id });
      this.#socket.send(text);
    });
  }

  // Records.

  /**
   * Sends a record and returns its id. A keyed sender signs with its key.
   * @param {api.ChainRecord} record
   * @param {api.Signer | null} [key]
   */
  send(record, key) {
    // One record after another: a node counts a record into the next nonce once it has it.
    const id = this.#lastSend.then(() => this.#send(record, key ? parseKey(key) : undefined));
    this.#lastSend = id.catch(() => {});
    return id;
  }

  /**
   * @param {api.ChainRecord} record
   * @param {api.Key} [key]
   */
  async #send(record, key) {
    if (key) {
      const { pendingNonce } = await this.call("balance", { account: key.account });
      const { networkId } = await this.genesis();
      this.#keys.set(key.account, record.nonce === undefined ? key : undefined);
      record = signRecord({ nonce: pendingNonce, ...record }, key, networkId);
    }

    // An overloaded node omits the details.
    const id = (await this.call("merge", { pool: [record], details: true }))?.records[0]?.id;
    if (!id) throw new ConnectionError("the node has accepted the record, but has not reported its id");

    check(!key || id === recordId(record), "the node accepted another record");
    return id;
  }

  /**
   * @param {api.Signer} key
   * @param {string | api.Key} receiver
   * @param {number} amount
   * @param {api.Optional<api.TransferData>} [options]
   */
  async transfer(key, receiver, amount, options) {
    const data = options?.data;
    const { account } = parseKey(key);
    return this.send(newTransfer(account, expandName(receiver), amount, data), isKeyed(account) ? key : undefined);
  }

  /**
   * Gets tokens from the faucet.
   * @param {string | api.Key} receiver
   * @param {number} amount
   */
  async mint(receiver, amount) {
    return this.send(newTransfer(GENESIS, expandName(receiver), amount));
  }

  /**
   * Returns a record once it is in a block. It throws if the record was dropped, or after the timeout.
   * @param {string} id
   * @param {{ timeout?: number | null } | null} [options]
   */
  async committed(id, options) {
    const timeout = options?.timeout ?? Infinity;
    const deadline = performance.now() + timeout;

    for (;;) {
      const record = await this.call("record", { id });
      if (record.state === "committed") return record;
      if (record.state === "dropped") throw new RejectedError(409, record.reason, record.reasonCode);
      if (performance.now() >= deadline) {
        throw new Error(`record ${id} is still pooled after ${timeout} ms: ${record.reason ?? "it waits for a block"}`);
      }

      if (isHeldByNonce(record)) await this.#fillGap(/** @type {SignedRecord} */ (record.record));
      await new Promise((resolve) => setTimeout(resolve, 200));
    }
  }

  /**
   * Uses up the nonce of a dropped record for which this one waits. It takes its turn among the sends.
   * @param {SignedRecord} record
   */
  #fillGap({ sender, author, nonce }) {
    const key = this.#keys.get(sender ?? author);
    if (!key) return;

    const fill = async () => {
      const { pendingNonce } = await this.call("balance", { account: key.account });
      if (pendingNonce < nonce) await fillNonce(this, key, pendingNonce, (await this.genesis()).networkId);
    };
    this.#lastSend = this.#lastSend.then(fill).catch(() => {}); // the next poll tries again
    return this.#lastSend;
  }

  // Verification: docs/protocol.md, "Proofs".

  /** Returns the response of op genesis, whose hash is the network's id, and the exact text. */
  async genesis() {
    if (!this.#genesis) {
      const text = await this.call("genesis", {}, true);
      /** @type {{ response: api.Responses["genesis"] }} */
      const { response } = JSON.parse(text);
      const exact = text.slice(text.indexOf('"genesis":') + '"genesis":'.length, text.lastIndexOf('},"id":'));
      check(networkId(exact) === response.networkId, "the network's id is not the hash of its genesis");
      this.#genesis = { ...response, text: exact };
      const first = response.genesis.validators.map((v) => ({ ...v, drawFrom: 1 }));
      this.#sets = new ValidatorSets(this, response.networkId, first, response.genesis.protocolVersion);
    }
    return this.#genesis;
  }

  /**
   * @param {api.Header} header
   * @param {api.Certificate} certificate
   */
  async #verifyHeader(header, certificate) {
    const { networkId } = await this.genesis();
    const { set, skipped } = await /** @type {ValidatorSets} */ (this.#sets).of(header, certificate);

    let stake;
    try {
      stake = certifiedStake(networkId, set, header, certificate);
    } catch (error) {
      throw new VerificationError(`block ${header.height}: ${/** @type {Error} */ (error).message}`);
    }

    check(
      isQuorum(stake),
      `block ${header.height} is signed by ${stake.signed} of ${stake.total} stake: more than two thirds are needed`,
    );
    return { header, hash: certificate.block, set, stake, skippedSets: skipped };
  }

  /**
   * Returns the header, hash, validators and signed stake of a block. It throws if no quorum signed it.
   * @param {number} height
   */
  async verifyBlock(height) {
    const block = /** @type {Required<api.Block>} */ (
      await this.call("block", { height, items: false, certified: true })
    );
    check(
      block.header.height === height && headerHash(block.header) === block.hash,
      `block ${height} has another hash than its header`,
    );
    return this.#verifyHeader(block.header, block.certificate);
  }

  /**
   * Repeats the draw of a block. It throws if the chain has another winner.
   * @param {number} height
   */
  async verifyDraw(height) {
    const { header, set, stake, skippedSets } = await this.verifyBlock(height);
    const { seed, participants, participantsUnknown } = await this.call("draw", { height, limit: 1 });

    const proposer = set.find((v) => v.key === header.proposer);
    check(proposer, `block ${height} was proposed by no validator`);
    try {
      verifyProof(proposer.vrfKey, seed, height, header.proof);
    } catch {
      throw new VerificationError(`the node names a false seed for height ${height}`);
    }

    // Without guests, the participants are the validators, so a node cannot evade the checks.
    if (participantsUnknown && (await this.genesis()).genesis.params.guests) {
      return { header, set, stake, skippedSets, seed, participants: [], order: [], participantsUnknown };
    }

    const eligible = set.filter((v) => v.drawFrom <= height);
    /** @param {{ key: string, weight?: number, stake?: number }[]} list */
    const weights = (list) => JSON.stringify(list.map((p) => [p.key, p.weight ?? p.stake]).sort());
    check(
      weights(participants.filter((p) => !p.host)) === weights(eligible.length ? eligible : set),
      `the node names false stakes for height ${height}`,
    );

    const order = draw(seed, height, participants, placeOf(header.round, participants));
    const winner = /** @type {api.Participant} */ (participants.find((p) => p.key === order.at(-1)?.key));
    check(
      winner.key === header.winner && (winner.host ?? winner.key) === header.proposer,
      `the draw of height ${height} has another winner than the block`,
    );

    return { header, set, stake, skippedSets, seed, participants, order };
  }

  /**
   * Returns the proof that a record is in a block, after verifying it.
   * @param {string} id
   */
  async verifyRecord(id) {
    const proof = await this.call("proof", { id });
    check(
      proof.id === lowerHex(id) && proof.count === proof.header.records && verifyPath(proof, proof.header.recordsRoot),
      `record ${id} is not in block ${proof.height}`,
    );

    const { skippedSets } = await this.#verifyHeader(proof.header, proof.certificate);
    return { ...proof, skippedSets };
  }

  /**
   * Returns the proof of a record, for "posnet proof --check".
   * @param {string} id
   */
  async proofFile(id) {
    const proof = { ...await this.verifyRecord(id), skippedSets: undefined }; // not a field of the file
    const { record } = /** @type {{ record: api.Item }} */ (await this.call("record", { id, times: true }));
    const handovers = await handoversBelow(this, proof.height);

    // Times are copied as text: numbers have too few digits.
    const exact = JSON.stringify(record).replace(/"t":[^,}]+/, `"t":${record.time}`);
    return `{"genesis":${this.#genesis?.text},"handovers":${JSON.stringify(handovers)},` +
      `"proof":${JSON.stringify(proof)},"record":${exact}}`;
  }
}
