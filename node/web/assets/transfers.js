// Transfers and their data.
/** @import * as api from "./client.js" */
import { concat, hex, unhex } from "./protocol.js";

/** @param {number} amount */
export function checkAmount(amount) {
  if (Number.isSafeInteger(amount) && amount >= 0) return amount;

  throw new TypeError(`amount is the ${typeof amount} ${amount}: it must be an integer from 0 to 2^53 - 1`);
}

/**
 * @param {string} sender
 * @param {string} receiver
 * @param {number} amount
 * @param {string | Uint8Array} [data]
 * @returns {api.Transfer}
 */
export function newTransfer(sender, receiver, amount, data = "") {
  if (typeof data !== "string" && !(data instanceof Uint8Array)) {
    throw new TypeError(`data is ${data}: it must be a string or a Uint8Array`);
  }

  const transfer = { sender, receiver, amount };
  return data.length > 0 ? { ...transfer, data: hex(concat(data)) } : transfer;
}

/**
 * Is like dataText, but also accepts tabs and line breaks. posnet history has the same rule.
 * @param {string} [data]
 */
export function multilineText(data = "") {
  try {
    const text = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(unhex(data));
    return /(?![\t\n\r])[\p{Cc}\p{Bidi_Control}\u200b\u2028\u2029\ufeff]/u.test(text) ? undefined : text;
  } catch {
    return undefined;
  }
}

/** @type {typeof api.dataText} */
export const dataText = (data) => {
  const text = multilineText(data);
  return text && /[\t\n\r]/.test(text) ? undefined : text;
};
