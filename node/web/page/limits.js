// What the wallet checks before it signs. A node reports these limits only with a later block, and only in English.
import { payments, showOnlyMessage } from "./payments.js";
import { number, t } from "./text.js";
import { sum } from "./ui.js";

/** @import { Delegation, Pending } from "./client.js" */
/** @typedef {Pending["record"]} SignedRecord */

/**
 * @typedef {object} Limit
 * @property {string} textKey of the refusal
 * @property {number} tokens the limit after the newest block
 * @property {(record: SignedRecord) => boolean} isUsedBy
 */

/** A rule of the protocol: an account's unbondings with one validator can be of so many epochs. */
const maxUnbondings = 7;

/** @type {(type: string, validator: string) => Limit["isUsedBy"]} */
const isRecordFor = (type, validator) => (record) =>
  record.type === type && "validator" in record && record.validator === validator;

/** @param {SignedRecord} record */
const spends = (record) => ("receiver" in record ? record.receiver !== record.sender : record.type === "delegate");

/**
 * An undelegation of all tokens has no amount.
 * @param {{ type?: string, amount?: number }} record
 */
const tokensOf = ({ amount }) => amount ?? Infinity;

/** @type {(balance: number) => Limit} */
export const balanceLimit = (balance) => ({ textKey: "tooFewTokens", tokens: balance, isUsedBy: spends });

/** @type {(validator: string, room: number) => Limit} */
export const roomLimit = (validator, room) =>
  ({ textKey: "validatorFull", tokens: room, isUsedBy: isRecordFor("delegate", validator) });

/**
 * @param {Delegation} delegation
 * @param {number} available its tokens that are not exiting yet
 * @returns {Limit[]}
 */
export function exitLimits({ validator, unbonding, exiting, pending }, available) {
  const isUsedBy = isRecordFor("undelegate", validator);
  const limits = [{ textKey: "tooFewDelegated", tokens: available, isUsedBy }];

  // Pending tokens return at once, without an unbonding.
  const needsAnotherUnbonding = unbonding.length >= maxUnbondings && !exiting;
  if (needsAnotherUnbonding) limits.push({ textKey: "tooManyUnbondings", tokens: pending, isUsedBy });

  return limits;
}

/**
 * Reports whether an amount fits all limits after the wallet's records in the pool. If not, it shows the refusal.
 * @param {{ place: string, amount: number | "all", nonce: number }} payment nonce is the next one of the chain
 * @param {Limit[]} limits the first one says how much "all" is
 */
export function checkLimits({ place, amount, nonce }, limits) {
  const pooled = payments.value
    .filter(({ state, pending }) => state === "pooled" && pending.signer && (pending.record.nonce ?? 0) >= nonce)
    .map((p) => p.pending.record);

  /** @param {Limit} limit */
  const leftOf = ({ tokens, isUsedBy }) => {
    const used = sum(pooled.filter(isUsedBy), tokensOf);
    return Math.max(0, tokens - used);
  };

  const wanted = amount === "all" ? Math.max(1, leftOf(limits[0])) : amount;
  const exceeded = limits.find((limit) => wanted > leftOf(limit));
  if (exceeded) showOnlyMessage(place, t(exceeded.textKey, { amount: wanted, most: number(leftOf(exceeded)) }));

  return !exceeded;
}
