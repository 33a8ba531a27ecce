// Names of accounts. client.d.ts documents the functions that client.js exports.
/** @import * as api from "./client.js" */
import { excerpt, lowerHex } from "./arguments.js";
import { hash, hex, isAccount, keyOf, u32, unhex } from "./protocol.js";
import { Point } from "./vendor.js";

/** The names of as many accounts as spec.ledger.devAccounts can fund. */
const devNames = Array.from({ length: 100 }, (_, i) => `dev${i}`);

/** @type {Map<string, api.Key>} */
const devKeys = new Map();

/** @type {typeof api.devKey} */
export const devKey = (name) => {
  if (!devNames.includes(name)) {
    // The value may be a secret, so it is not quoted.
    throw new TypeError("a key must be a name from dev0 to dev99, or the result of createKey or keyOf");
  }

  const key = devKeys.get(name) ?? keyOf(hex(hash(`posnet/dev/${devNames.indexOf(name)}`)));
  devKeys.set(name, key);
  return Object.create(Object.prototype, Object.getOwnPropertyDescriptors(key));
};

/** @type {typeof api.devName} */
export const devName = (account) => devNames.find((name) => devKey(name).account === lowerHex(account));

/**
 * @param {api.Signer} key
 * @returns {api.Key}
 */
export function parseKey(key) {
  if (typeof key === "string") return devKey(key);

  const account = lowerHex(key.account);
  return account === key.account ? key : { account, secret: key.secret };
}

/** @param {string} text */
export const isLabel = (text) => /^label:./s.test(text);

/**
 * Returns only the account of a key, because its secret must not reach a node or a message.
 * @param {string | api.Key} value
 */
export const accountText = (value) => String(/** @type {api.Key} */ (value)?.account ?? value);

/**
 * Returns the account of a key, a dev name or a label, and any other text unchanged.
 * @param {string | api.Key} value
 */
export function expandName(value) {
  const text = accountText(value);
  if (isLabel(text)) return accountOf(text.slice("label:".length));
  return devNames.includes(text) ? devKey(text).account : text;
}

/** @type {typeof api.parseAccount} */
export const parseAccount = (accountOrKey) => {
  const text = accountText(accountOrKey);
  if (isLabel(text)) return expandName(text); // with its exact spelling

  const name = text.trim().toLowerCase();
  const account = devNames.includes(name) ? devKey(name).account : name;
  if (isAccount(account)) return account;

  const value = JSON.stringify(excerpt(text));
  throw new TypeError(`${value} is not an account: use 64 hex digits, a UUID, dev0 to dev99, or label:TEXT`);
};

/**
 * Finds a validator by its name. One that got a new key is listed twice for a while.
 * @template {{name: string, state?: string, stake?: number}} V
 * @param {V[]} validators
 * @param {string} name
 */
export function findValidator(validators, name) {
  const named = validators.filter((v) => v.name === String(name).trim().toLowerCase());
  return named.find((v) => (v.state ? v.state === "active" || v.state === "jailed" : v.stake)) ?? named.at(0);
}

/** @type {typeof api.isPublicKey} */
export const isPublicKey = (text) => {
  try {
    return !Point.fromBytes(unhex(lowerHex(text), 32)).isSmallOrder();
  } catch {
    return false;
  }
};

/** @type {typeof api.accountOf} */
export const accountOf = (label) => {
  if (typeof label !== "string") throw new TypeError(`label is ${excerpt(label)}: it must be a string`);

  for (let counter = 0; ; counter++) {
    const account = hex(hash("posnet/label/v1", u32(counter), label));
    if (isPublicKey(account)) return account;
  }
};
