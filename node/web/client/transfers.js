// Transfers and their data.
/** @import * as api from "./client.js" */
import { excerpt, maxRequestBytes } from "./arguments.js";
import { concat, hex, unhex } from "./protocol.js";

/** @param {number} amount */
export function checkAmount(amount) {
  if (Number.isSafeInteger(amount) && amount >= 0) return amount;

  throw new TypeError(`amount is the ${typeof amount} ${excerpt(amount)}: it must be an integer from 0 to 2^53 - 1`);
}

/**
 * @param {string} sender
 * @param {string} receiver
 * @param {number} amount
 * @param {api.TransferData["data"] | null} [data]
 * @returns {api.Transfer}
 */
export function newTransfer(sender, receiver, amount, data) {
  data ??= "";
  if (typeof data !== "string" && !["Uint8Array", "ArrayBuffer"].includes(data?.[Symbol.toStringTag])) {
    throw new TypeError(`data is ${excerpt(data)}: it must be a string, a Uint8Array or an ArrayBuffer`);
  }

  const bytes = concat(data);
  if (2 * bytes.length > maxRequestBytes) { // it would take seconds to encode
    throw new TypeError(`data has ${bytes.length} bytes: it must be within ledger.maxDataBytes`);
  }

  const digits = hex(bytes);
  return { sender, receiver, amount, ...(digits && { data: digits }) };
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
  const text = multilineText(data ?? "");
  return text && /[\t\n\r]/.test(text) ? undefined : text;
};

/** @param {api.RecordBody} record */
export const costOf = (record) => ("receiver" in record || record.type === "delegate" ? record.amount : 0);

/** @param {api.ChainRecord[]} records */
export const totalCost = (records) => records.reduce((sum, record) => sum + costOf(record), 0);

/** @type {(record: api.ChainRecord, account: string) => boolean} */
export const pays = (record, account) => "receiver" in record && record.receiver === account;

/** @type {(record: api.ChainRecord, account: string) => boolean} */
export const isFrom = (record, account) => "sender" in record && record.sender === account;
