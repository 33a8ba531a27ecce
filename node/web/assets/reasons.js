// The reasons on which the client decides. Older nodes send only texts, on which no other module may depend.

/**
 * @param {{ error: string, reason?: string }} response
 * @returns {string | undefined}
 */
export function errorReason({ error, reason }) {
  if (reason) return reason;

  if (/^pool\[0]\.nonce /.test(error)) return "NonceConflict";
  if (/^pool\[0]\.t /.test(error)) return "TimeOutOfRange";
  if (/^There is no operation/.test(error)) return "UnknownOperation";
}

/**
 * Reports whether a record waits, or was dropped, only because of the other nonces of its signer.
 * @param {{ reason?: string, reasonCode?: string }} record
 */
export function isHeldByNonce({ reason = "", reasonCode }) {
  return reasonCode ? ["NonceConflict", "NonceGap"].includes(reasonCode) : reason.includes("nonce");
}
