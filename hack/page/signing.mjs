// Signs with Node's own ed25519. The portable library would take about a third of the time of a payment.
import { sign as signPortably } from "@noble/ed25519";

const crypto = process.getBuiltinModule("node:crypto");

/** Precedes the 32 bytes of an ed25519 key in PKCS #8 (RFC 8410). */
const keyPrefix = Buffer.from("302e020100300506032b657004220420", "hex");

/**
 * The key of the previous signature, because parsing takes much longer than signing.
 * @type {{ encoded: Buffer, parsed: import("node:crypto").KeyObject } | undefined}
 */
let lastKey;

/**
 * Returns the same bytes as the function of the library: ed25519 is deterministic.
 * @param {Uint8Array} message
 * @param {Uint8Array} secret
 * @returns {Uint8Array}
 */
export function sign(message, secret) {
  const hasEd25519 = !crypto.getFips();
  if (!hasEd25519) return signPortably(message, secret);

  const encoded = Buffer.concat([keyPrefix, secret]);
  if (!lastKey || !crypto.timingSafeEqual(lastKey.encoded, encoded)) {
    lastKey = { encoded, parsed: crypto.createPrivateKey({ key: encoded, format: "der", type: "pkcs8" }) };
  }

  return crypto.sign(null, message, lastKey.parsed);
}
