// The client of posnet. It connects, signs and verifies; client.d.ts has its types. In a web page:
//
//   import { Network } from "http://localhost:9000/client.js";
//   const network = new Network();
//   console.log(await network.transfer("dev0", "dev1", 50));
//
// For Node and bundlers, install the archive posnet-client-VERSION.tgz of a release with npm.
import { expandName, parseKey } from "./accounts.js";
import { websocketURL } from "./address.js";
import { errorReason, isHeldByNonce, maxDelay } from "./failover.js";
import { fillNonce } from "./submission.js";
import { newTransfer } from "./transfers.js";
import { ValidatorSets, handoversBelow } from "./validatorsets.js";
import { GENESIS, certifiedStake, draw, headerHash, isKeyed, isQuorum, networkId, placeOf, recordId, signRecord, verifyPath, verifyProof } from "./protocol.js";

export * from "./protocol.js";
export { accountOf, devKey, devName, isPublicKey, parseAccount } from "./accounts.js";
export { verifyDoubleSign } from "./doublesign.js";
export { Network } from "./network.js";
export { dataText } from "./transfers.js";

/** The error response of a node. */
export class RejectedError extends Error {
  name = "RejectedError";

  constructor(status, message, reason) {
    super(message);
    this.status = status;
    this.reason = reason;
  }
}

/** The error for inconsistent data from a node. */
export class VerificationError extends Error {
  name = "VerificationError";
}

/** The error for a request without a response. The node may have processed it. */
export class ConnectionError extends Error {
  name = "ConnectionError";
}

/** The error for a node with another chain than expected. */
export class ResetError extends Error {
  name = "ResetError";

  constructor(expected, found) {
    super(`the network was reset, or the node belongs to another: its id is ${found}, not ${expected}`);
  }
}

const check = (holds, message) => {
  if (!holds) throw new VerificationError(message);
};

/** Connects to a node: by default to that of this module. */
export function connect(url = new URL("./", import.meta.url), { timeout = 30_000, signal } = {}) {
  const address = websocketURL(url);

  return new Promise((resolve, reject) => {
    signal?.throwIfAborted();

    const socket = new WebSocket(address);
    const client = new Client(socket);
    const close = () => client.close();
    const timer = setTimeout(close, Math.min(timeout, maxDelay));
    signal?.addEventListener("abort", close);

    let detail = "";
    socket.onerror = ({ message }) => {
      if (message) detail = `: ${message}`; // browsers hide it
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

/** A connection to one node. */
export class Client {
  #socket;
  #waiting = new Map();
  #lastId = 0;
  #lastSend = Promise.resolve();
  #keys = new Map(); // of the accounts whose nonces this client chooses
  #genesis;
  #sets;

  constructor(socket) {
    this.#socket = socket;
    /** Called with each event of a subscribed topic. */
    this.onevent = () => {};
    /** Resolves with the reason when the connection has ended. */
    this.closed = new Promise((resolve) => {
      socket.onclose = (event) => {
        for (const { reject } of this.#waiting.values()) reject(new ConnectionError("the connection has ended"));
        this.#waiting.clear();
        resolve(event.reason);
      };
    });
    socket.onmessage = ({ data }) => {
      const message = JSON.parse(data);
      if (message.topic) this.onevent(message);
      const request = this.#waiting.get(message.id);
      if (!request) return;
      this.#waiting.delete(message.id);
      if (message.status >= 300) request.reject(new RejectedError(message.status, message.error, errorReason(message)));
      else request.resolve(request.raw ? data : message.response);
    };
  }

  close() {
    this.#socket.close();

    // A node that hangs does not confirm the end.
    this.#socket.onmessage = null;
    this.#socket.onclose({ reason: "" });
  }

  /** Processes an operation of docs/api.md and returns the response; raw returns all of its text. */
  call(op, args = {}, raw = false) {
    const id = ++this.#lastId;
    return new Promise((resolve, reject) => {
      if (this.#socket.readyState !== WebSocket.OPEN) return reject(new ConnectionError("the connection has ended"));
      if (args?.account) args = { ...args, account: expandName(args.account) };
      this.#waiting.set(id, { resolve, reject, raw });
      this.#socket.send(JSON.stringify({ op, args, id }));
    });
  }

  // Records.

  /** Sends a record and returns its id. A keyed sender signs with its key. */
  send(record, key) {
    // One record after another: a node counts a record into the next nonce once it has it.
    const id = this.#lastSend.then(() => this.#send(record, key && parseKey(key)));
    this.#lastSend = id.catch(() => {});
    return id;
  }

  async #send(record, key) {
    if (key) {
      const [{ pendingNonce }, { networkId }] = [await this.call("balance", { account: key.account }), await this.genesis()];
      this.#keys.set(key.account, record.nonce === undefined ? key : undefined);
      record = signRecord({ nonce: pendingNonce, ...record }, key, networkId);
    }
    const { records } = await this.call("merge", { pool: [record], details: true });
    check(!key || records[0].id === recordId(record), "the node accepted another record");
    return records[0].id;
  }

  async transfer(key, receiver, amount, { data } = {}) {
    const { account } = parseKey(key);
    return this.send(newTransfer(account, expandName(receiver), amount, data), isKeyed(account) ? key : undefined);
  }

  /** Gets tokens from the faucet. */
  async mint(receiver, amount) {
    return this.send(newTransfer(GENESIS, expandName(receiver), amount));
  }

  /** Returns a record once it is in a block. It throws if the record was dropped, or after the timeout. */
  async committed(id, { timeout = Infinity } = {}) {
    const deadline = Date.now() + timeout;

    for (;;) {
      const record = await this.call("record", { id });
      if (record.state === "committed") return record;
      if (record.state === "dropped") throw new RejectedError(409, record.reason, record.reasonCode);
      if (Date.now() >= deadline) {
        throw new Error(`record ${id} is still pooled after ${timeout} ms: ${record.reason ?? "it waits for a block"}`);
      }

      if (isHeldByNonce(record)) await this.#fillGap(record.record);
      await new Promise((resolve) => setTimeout(resolve, 200));
    }
  }

  /** Uses up the nonce of a dropped record for which this one waits. It takes its turn among the sends. */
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
      const { response } = JSON.parse(text);
      const exact = text.slice(text.indexOf('"genesis":') + '"genesis":'.length, text.lastIndexOf('},"id":'));
      check(networkId(exact) === response.networkId, "the network's id is not the hash of its genesis");
      this.#genesis = { ...response, text: exact };
      const first = response.genesis.validators.map((v) => ({ ...v, drawFrom: 1 }));
      this.#sets = new ValidatorSets(this, response.networkId, first, response.genesis.protocolVersion);
    }
    return this.#genesis;
  }

  async #verifyHeader(header, certificate) {
    const { networkId } = await this.genesis();
    const set = await this.#sets.of(header, certificate);
    let stake;
    try {
      stake = certifiedStake(networkId, set, header, certificate);
    } catch (error) {
      throw new VerificationError(`block ${header.height}: ${error.message}`);
    }
    check(isQuorum(stake), `block ${header.height} is signed by ${stake.signed} of ${stake.total} stake: more than two thirds are needed`);
    return { header, hash: certificate.block, set, stake };
  }

  /** Returns the header, hash, validators and signed stake of a block. It throws if no quorum signed it. */
  async verifyBlock(height) {
    const block = await this.call("block", { height, items: false, certified: true });
    check(block.header.height === height && headerHash(block.header) === block.hash, `block ${height} has another hash than its header`);
    return this.#verifyHeader(block.header, block.certificate);
  }

  /** Repeats the draw of a block. It throws if the chain has another winner. */
  async verifyDraw(height) {
    const { header, set, stake } = await this.verifyBlock(height);
    const { seed, participants } = await this.call("draw", { height, limit: 1 });
    const proposer = set.find((v) => v.key === header.proposer);
    check(proposer, `block ${height} was proposed by no validator`);
    try {
      verifyProof(proposer.vrfKey, seed, height, header.proof);
    } catch {
      throw new VerificationError(`the node names a false seed for height ${height}`);
    }
    const eligible = set.filter((v) => v.drawFrom <= height);
    const weights = (list) => JSON.stringify(list.map((p) => [p.key, p.weight ?? p.stake]).sort());
    check(weights(participants.filter((p) => !p.host)) === weights(eligible.length ? eligible : set), `the node names false stakes for height ${height}`);
    const order = draw(seed, height, participants, placeOf(header.round, participants));
    const winner = participants.find((p) => p.key === order.at(-1).key);
    check(winner.key === header.winner && (winner.host ?? winner.key) === header.proposer, `the draw of height ${height} has another winner than the block`);
    return { header, set, stake, seed, participants, order };
  }

  /** Returns the proof that a record is in a block, after verifying it. */
  async verifyRecord(id) {
    const proof = await this.call("proof", { id });
    check(proof.id === id && proof.count === proof.header.records && verifyPath(proof, proof.header.recordsRoot), `record ${id} is not in block ${proof.height}`);
    await this.#verifyHeader(proof.header, proof.certificate);
    return proof;
  }

  /** Returns the proof of a record, for "posnet proof --check". */
  async proofFile(id) {
    const proof = await this.verifyRecord(id);
    const { record } = await this.call("record", { id, times: true });
    const handovers = await handoversBelow(this, proof.height);
    // Times are copied as text: numbers have too few digits.
    const exact = JSON.stringify(record).replace(/"t":[^,}]+/, `"t":${record.time}`);
    return `{"genesis":${this.#genesis.text},"handovers":${JSON.stringify(handovers)},"proof":${JSON.stringify(proof)},"record":${exact}}`;
  }
}
