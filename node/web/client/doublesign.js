// Verification of the evidence in a block.
/** @import * as api from "./client.js" */
import { lowerHex } from "./arguments.js";
import {
  DOUBLE_SIGN_KINDS, VerificationError, concat, u32, u64, unhex, verifySignature, voteSignBytes,
} from "./protocol.js";

/** @type {typeof api.verifyDoubleSign} */
export const verifyDoubleSign = ({ validator, kind, height, round, first, second }, network) => {
  const number = DOUBLE_SIGN_KINDS.indexOf(kind) + 1;
  if (!number) throw new VerificationError("the messages are neither votes nor proposals");
  network = lowerHex(network);

  const signed = [first, second].map(({ validRound, block, signature }, i) => {
    const bytes = kind === "proposal"
      ? concat("posnet/proposal/v1", unhex(network, 32), u64(height), u32(round), u64(validRound), unhex(block, 32))
      : voteSignBytes(network, { height, round, block }, number);

    if (!verifySignature(signature, bytes, validator)) {
      throw new VerificationError(`the validator has not signed ${kind} ${i + 1} for this network`);
    }
    return bytes.join();
  });

  // Only signed bytes count: with another value in an unsigned field, a message would conflict with itself.
  if (signed[0] === signed[1]) throw new VerificationError(`the two ${kind}s are the same`);
};
