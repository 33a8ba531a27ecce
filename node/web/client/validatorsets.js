// Proves the validators of a block from the genesis. With staking they change with each epoch, and a browser would take
// minutes to verify all changes. So it skips them, by bisection, as far as a quorum of a proved set still signs.
// From protocol version 3 on, nodes prune changes, and more than a third suffices: docs/protocol.md, "Proofs".
import {
  VerificationError, headerHash, isQuorum, validatorSetHash, verifySignature, voteSignBytes,
} from "./protocol.js";

/** @import { Certificate, Client, Handover, Header, Validator } from "./client.js" */
/** @typedef {{from: number, set: Validator[], skipped: boolean}} ProvedSet the validators of the height from */

/** Browsing a long chain must not fill the memory. The first set is always kept. */
const keptSets = 1000;

export class ValidatorSets {
  #client;
  #network;
  #proved; // by height
  #version;

  /**
   * @param {Client} client
   * @param {string} network its id
   * @param {Validator[]} set of the genesis
   * @param {number} [version] the protocol version of the genesis
   */
  constructor(client, network, set, version = 1) {
    this.#version = version;
    this.#client = client;
    this.#network = network;
    this.#proved = [{ from: 1, set, skipped: false }];
  }

  /**
   * Returns the validators that a header names, and whether their proof has skipped changes.
   * The caller must check that a quorum of them signed it.
   * @param {Header} header
   * @param {Certificate} certificate
   */
  async of(header, certificate) {
    const { height } = header;
    let proved = this.#proved.findLast((p) => p.from <= height) ?? this.#proved[0];

    while (validatorSetHash(proved.set) !== header.validators) {
      const endorsed = this.#endorses(proved.set, header, certificate);
      const next = await (endorsed ? this.#load(header) : this.#advance(proved, height));
      if (!next) throw new VerificationError(`block ${height} has a validator set without a proof`);

      proved = next;
      this.#proved = [...this.#proved.slice(0, keptSets - 1), next].sort((a, b) => a.from - b.from);
    }

    return proved;
  }

  /**
   * Returns whether enough of a set signed a header. Then an honest validator has checked the sets that it names.
   * @param {Validator[]} set
   * @param {Header} header
   * @param {Certificate} certificate
   */
  #endorses(set, header, certificate) {
    const message = voteSignBytes(this.#network, { ...certificate, height: header.height, block: headerHash(header) });
    const signatures = new Map(certificate.signatures.map((s) => [s.validator, s.signature]));

    const stake = { signed: 0, total: 0 };
    for (const v of set) {
      stake.total += v.stake;
      if (verifySignature(signatures.get(v.key) ?? "", message, v.key)) stake.signed += v.stake;
    }

    const thirdSuffices = this.#version >= 3 && validatorSetHash(set) !== header.validators;
    return thirdSuffices ? 3n * BigInt(stake.signed) > BigInt(stake.total) : isQuorum(stake);
  }

  /** @param {Header} header */
  async #load({ height, validators: hash }) {
    const { validators } = await this.#client.call("validators", { height });
    return checked(height, validators.map((v) => ({ ...v, stake: v.effectiveStake })), hash, true);
  }

  /**
   * Proves a later set, up to a height. It halves the distance until the proved set endorses a change.
   * @param {ProvedSet} proved
   * @param {number} height
   */
  async #advance({ from, set, skipped }, height) {
    for (let distance = height - from; distance > 0;) {
      distance = Math.floor(distance / 2);

      const [change] = (await this.#client.call("handovers", { from: from + distance, limit: 1 })).handovers;
      const at = Number(change?.header.height);
      if (at >= from && at < height && this.#endorses(set, change.header, change.certificate)) {
        const skips = validatorSetHash(set) !== change.header.validators;
        return checked(at + 1, change.validators, change.header.nextValidators, skipped || skips);
      }
    }

    return null;
  }
}

/**
 * Returns the set if it has the hash, with only what the hash covers.
 * @param {number} from
 * @param {Validator[]} validators
 * @param {string} hash
 * @param {boolean} skipped
 */
function checked(from, validators, hash, skipped) {
  const set = validators.map(({ name, key, vrfKey, stake, drawFrom }) => ({ name, key, vrfKey, stake, drawFrom }));

  // The encoding is the same for "30" and for 30 + 2^64, but their sums are not.
  const exact = set.every((v) => Number.isSafeInteger(v.stake) && v.stake >= 0);

  return exact && validatorSetHash(set) === hash ? { from, set, skipped } : null;
}

/**
 * Returns the node's changes of the validators below a height, without verifying them.
 * @param {Client} client
 * @param {number} height
 */
export async function handoversBelow(client, height) {
  /** @type {Handover[]} */
  const all = [];

  for (;;) {
    const from = (all.at(-1)?.header.height ?? 0) + 1;
    const { handovers } = await client.call("handovers", { from, limit: 500 });
    const needed = handovers.filter(({ header }) => header.height >= from && header.height < height);
    if (!needed.length) return all;

    all.push(...needed);
  }
}
