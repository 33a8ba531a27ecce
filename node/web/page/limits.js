// What the wallet checks before it signs. A node reports these limits only with a later block, and only in English.
import { payments, showOnlyMessage } from "./payments.js";
import { t } from "./text.js";
import { sum } from "./ui.js";

/** @import { Pending } from "./client.js" */

/**
 * @typedef {object} Limit
 * @property {string} text the key of the refusal
 * @property {number} tokens the limit after the newest block
 * @property {(record: Pending["record"]) => boolean} isUsedBy
 */

/**
 * @param {number} balance
 * @returns {Limit}
 */
export const balanceLimit = (balance) =>
  ({ text: "tooFewTokens", tokens: balance, isUsedBy: (record) => record.type !== "undelegate" });

/**
 * @param {"delegate" | "undelegate"} type
 * @param {string} validator
 * @param {number} tokens
 * @returns {Limit}
 */
export const validatorLimit = (type, validator, tokens) => ({
  text: type === "delegate" ? "validatorFull" : "tooFewDelegated",
  tokens,
  isUsedBy: (record) => record.type === type && "validator" in record && record.validator === validator,
});

/**
 * Reports whether an amount fits all limits after the wallet's records in the pool. If not, it shows the refusal.
 * @param {{ place: string, amount: number | "all", nonce: number }} payment nonce is the next one of the chain
 * @param {Limit[]} limits
 */
export function checkLimits({ place, amount, nonce }, limits) {
  const pooled = payments.value
    .filter(({ state, pending }) => state === "pooled" && pending.signer && (pending.record.nonce ?? 0) >= nonce)
    .map((p) => p.pending.record);

  for (const { text, tokens, isUsedBy } of limits) {
    const used = sum(pooled.filter(isUsedBy), (record) => ("amount" in record ? record.amount : tokens));
    const most = Math.max(0, tokens - used);

    if (amount === "all" ? most === 0 : amount > most) {
      showOnlyMessage(place, t(text, { amount: amount === "all" ? t("everything") : amount, most }));
      return false;
    }
  }

  return true;
}
