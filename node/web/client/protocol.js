// Encodings, signatures, draw and beacon of posnet, as docs/protocol.md specifies them.
// It works without crypto.subtle, which needs https or localhost.
import { lowerHex } from "./arguments.js";
import { signedTime } from "./recordtime.js";
import { Point, getPublicKey, hashes, sha256, sha512, sign, verify } from "./vendor.js";

hashes.sha512 = sha512;

export const GENESIS = "00000000-0000-0000-0000-000000000000";

/** The error for inconsistent data from a node. */
export class VerificationError extends Error {
  name = "VerificationError";
}

// instanceof would miss the values of another realm, such as an iframe or the sandbox of Jest.
const viewOf = (bytes) => (bytes[Symbol.toStringTag] === "ArrayBuffer" ? new Uint8Array(bytes) : bytes);

export const hex = (bytes) => Array.from(viewOf(bytes), (b) => b.toString(16).padStart(2, "0")).join("");

/** Reads hexadecimal text. It throws if the text has another length than expected, in bytes. */
export function unhex(text, length = text.length / 2) {
  if (text.length !== 2 * length || !/^([0-9a-f]{2})*$/.test(text)) {
    throw new Error(`not ${length} bytes of hexadecimal text in lower case: ${text.length} characters`); // it can be a secret
  }
  return Uint8Array.from({ length }, (_, i) => parseInt(text.substr(2 * i, 2), 16));
}

/** Is like unhex, for a hash or key that a caller may have written in upper case. Headers and certificates come from nodes. */
const unhexAnyCase = (text, length) => unhex(lowerHex(text), length);

/** Joins byte arrays; strings count as UTF-8. */
export function concat(...parts) {
  const list = parts.map((p) => (typeof p === "string" ? new TextEncoder().encode(p) : viewOf(p)));
  const all = new Uint8Array(list.reduce((n, p) => n + p.length, 0));
  let at = 0;
  for (const p of list) {
    all.set(p, at);
    at += p.length;
  }
  return all;
}

const integer = (size) => (value) => {
  const b = new Uint8Array(size);
  for (let v = BigInt(value), i = size - 1; i >= 0; i--, v >>= 8n) b[i] = Number(v & 255n);
  return b;
};
export const u8 = integer(1);
export const u32 = integer(4);
export const u64 = integer(8);

export const hash = (...parts) => sha256(concat(...parts));

/** Nanoseconds since 1970 of a number of seconds or an RFC 3339 time, as text. */
export function nanoseconds(time) {
  const text = String(time);
  const [whole, fraction = ""] = text.replace("Z", "").split(".");
  const seconds = text.includes("T") ? BigInt(Date.parse(`${whole}Z`) / 1000) : BigInt(whole);
  return seconds * 1_000_000_000n + BigInt(fraction.padEnd(9, "0"));
}

// Keys and accounts.

/** Returns a new key: secret (hexadecimal, to be kept) and account. */
export const createKey = () => keyOf(hex(crypto.getRandomValues(new Uint8Array(32))));

/** Returns the key of a secret. JSON and copies include the secret, but consoles do not print an accessor. */
export function keyOf(secret) {
  secret = lowerHex(typeof secret === "string" ? secret.trim() : secret); // posnet key export ends its line

  const account = hex(getPublicKey(unhex(secret, 32)));
  const key = {
    get secret() {
      return secret;
    },
    set secret(value) {
      Object.defineProperty(this, "secret", { value, writable: true, enumerable: true });
    },
    account,
  };

  return Object.defineProperty(key, Symbol.for("nodejs.util.inspect.custom"), { value: () => ({ account }) });
}

export const isKeyed = (account) => /^[0-9a-f]{64}$/.test(account);
export const isAccount = (text) => isKeyed(text) || /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/.test(text);

const encodeAccount = (account) =>
  isKeyed(lowerHex(account)) ? concat(u8(1), unhexAnyCase(account)) : concat(u8(2), unhexAnyCase(account.replaceAll("-", ""), 16));

// Records.

const encodeBytes = (value) => {
  const bytes = concat(value);
  return concat(u32(bytes.length), bytes);
};

/** The kinds of messages in evidence, in the order of their numbers from 1. */
export const DOUBLE_SIGN_KINDS = ["prevote", "precommit", "proposal"];

const encodeDoubleSign = (s) => concat(
  unhex(s.validator, 32), u8(DOUBLE_SIGN_KINDS.indexOf(s.kind) + 1), u64(s.height), u32(s.round),
  ...[s.first, s.second].flatMap((m) => [u64(m.validRound), unhex(m.block, 32), unhex(m.signature, 64)]),
);

const encodeCertificate = (c) => concat(
  u64(c.height), u32(c.round), unhex(c.block, 32), u32(c.signatures.length),
  ...c.signatures.flatMap((s) => [unhex(s.validator, 32), unhex(s.signature, 64)]),
);

// In the order of the type numbers, from 1.
const bodies = {
  transfer: (r) => [encodeAccount(r.sender), encodeAccount(r.receiver), u64(r.amount)],
  reading: (r) => [encodeAccount(r.author), u64(r.bpm)],
  stake: (r) => [unhexAnyCase(r.validator, 32), unhexAnyCase(r.vrfKey, 32), encodeBytes(r.name), u64(r.stake)],
  entry: (r) => [unhexAnyCase(r.session, 32), unhexAnyCase(r.validator, 32), u64(r.balance), u64(r.bpm)],
  leave: (r) => [unhexAnyCase(r.session, 32)],
  transferWithData: (r) => [...bodies.transfer(r), encodeBytes(unhex(r.data))],
  stakeWithTerms: (r) => [...bodies.stake(r), u64(r.commissionPercent ?? 0), u8(r.maintenance ?? false)],
  delegate: (r) => [encodeAccount(r.sender), unhexAnyCase(r.validator, 32), u64(r.amount ?? 0)],
  undelegate: (r) => [...bodies.delegate(r), u8(r.all ?? false)],
  unjail: (r) => [unhexAnyCase(r.validator, 32)],
  evidence: (r) => [encodeDoubleSign(r.doubleSign)],
  signers: (r) => [u64(r.height), encodeBytes(r.certificate ? encodeCertificate(r.certificate) : "")],
  signersWithExcused: (r) => [...bodies.signers(r), u32(r.excused.length), ...r.excused.map((key) => unhex(key, 32))],
};

/** Returns the key in bodies. A record without optional fields has its encoding of protocol version 1. */
function encodedType(record) {
  const type = record.type ?? "transfer";
  if (type === "transfer" && record.data) return "transferWithData";
  if (type === "stake" && (record.commissionPercent || record.maintenance)) return "stakeWithTerms";
  if (type === "signers" && record.excused?.length) return "signersWithExcused";
  return type;
}

/** Encodes a record without its signature. time, a string, counts before the number t. */
function encodeUnsigned(record) {
  const type = encodedType(record);
  const nonce = record.nonce === undefined ? [] : [u64(record.nonce)];
  const number = Object.keys(bodies).indexOf(type) + 1;
  if (!number) throw new Error(`no record has the type ${type}`);
  return concat(u8(number), u64(nanoseconds(record.time ?? record.t)), ...bodies[type](record), ...nonce);
}

export const encodeRecord = (record) =>
  concat(encodeUnsigned(record), record.signature === undefined ? "" : unhex(record.signature, 64));

export const recordId = (record) => hex(hash(encodeRecord(record)));

export const recordSignBytes = (record, network) => concat("posnet/record/v1", unhexAnyCase(network, 32), encodeUnsigned(record));

/** Returns the record with time and signature. A time of whole microseconds survives JSON numbers. */
export function signRecord(record, key, network) {
  const timed = { t: Number(signedTime()), ...record };
  return { ...timed, signature: hex(sign(recordSignBytes(timed, network), unhexAnyCase(key.secret, 32))) };
}

// Signatures are verified by the rules of ZIP-215.
export function verifySignature(signature, message, key) {
  try {
    return verify(unhexAnyCase(signature, 64), message, unhexAnyCase(key, 32), { zip215: true });
  } catch {
    return false;
  }
}

// Blocks.

export const headerHash = (h) =>
  hex(hash("posnet/header/v1", unhex(h.network, 32), u64(h.height), u32(h.round), u64(nanoseconds(h.time)), unhex(h.prev, 32),
    unhex(h.recordsRoot, 32), u32(h.records), unhex(h.state, 32), unhex(h.validators, 32), unhex(h.nextValidators, 32),
    unhex(h.proof, 80), unhex(h.winner, 32), unhex(h.proposer, 32)));

const byKey = (a, b) => (a.key < b.key ? -1 : 1);

export const validatorSetHash = (set) =>
  hex(hash("posnet/validators/v1", ...[...set].sort(byKey).flatMap((v) =>
    [encodeBytes(v.name), unhex(v.key, 32), unhex(v.vrfKey, 32), u64(v.stake), u64(v.drawFrom)])));

export const networkId = (genesisText) => hex(hash("posnet/network/v1", genesisText));

export const voteSignBytes = (network, c, kind = 2) =>
  concat("posnet/vote/v1", unhexAnyCase(network, 32), u8(kind), u64(c.height), u32(c.round), unhex(c.block, 32));

/**
 * Returns the stake that signed a header, and the stake of the whole set. It throws if header,
 * certificate and set do not belong together. More than two thirds make the block final.
 */
export function certifiedStake(network, set, header, certificate) {
  if (header.network !== lowerHex(network)) throw new Error("the block is of another network");
  if (header.validators !== validatorSetHash(set)) throw new Error("the block names other validators");
  if (certificate.height !== header.height || certificate.block !== headerHash(header)) throw new Error("the certificate is of another block");
  const message = voteSignBytes(network, certificate);
  const signatures = new Map(certificate.signatures.map((s) => [s.validator, s.signature]));
  const signers = set.filter((v) => signatures.has(v.key) && verifySignature(signatures.get(v.key), message, v.key));
  const sum = (list) => list.reduce((n, v) => n + v.stake, 0);
  return { signed: sum(signers), total: sum(set), signers: signers.map((v) => v.key) };
}

export const isQuorum = ({ signed, total }) => 3n * BigInt(signed) > 2n * BigInt(total);

/** Returns the root to which the path of a proof leads from the record's id (RFC 9162, 2.1.3.2), or null. */
export function pathRoot({ id, index, count, path }) {
  let [f, s, sum] = [index, count - 1, hash(u8(0), unhexAnyCase(id, 32))];
  const half = () => ([f, s] = [Math.floor(f / 2), Math.floor(s / 2)]);
  for (const step of path) {
    if (f % 2 === 1 || f === s) {
      sum = hash(u8(1), unhex(step, 32), sum);
      while (f % 2 === 0 && f !== 0) half();
    } else {
      sum = hash(u8(1), sum, unhex(step, 32));
    }
    half();
  }
  return s === 0 && index < count ? hex(sum) : null;
}

/** Returns whether the path of a proof leads to a root. */
export function verifyPath(path, root) {
  return root !== null && pathRoot(path) === lowerHex(root);
}

// The draw.

/** Returns a number below total, each as likely as the others. All are BigInts. */
function uniform(seed, height, round, total) {
  const shift = 64n - BigInt((total - 1n).toString(2).length) + (total === 1n ? 1n : 0n);
  for (let counter = 0; ; counter++) {
    const digest = hash("posnet/draw/v1", seed, u64(height), u32(round), u32(counter));
    const number = BigInt(`0x${hex(digest.subarray(0, 8))}`) >> shift;
    if (number < total) return number;
  }
}

/**
 * Draws an order among participants ({key, weight}) for the rounds up to one. Each place has
 * the number drawn, the total it was drawn from, and the participants who were left.
 */
export function draw(seed, height, participants, rounds = 0) {
  const bytes = unhexAnyCase(seed, 32);
  let left = [...participants].sort(byKey);
  const order = [];
  for (let round = 0; round <= rounds && left.length; round++) {
    const total = left.reduce((n, p) => n + BigInt(p.weight), 0n);
    const number = uniform(bytes, height, round, total);
    let sum = 0n;
    const drawn = left.find((p) => (sum += BigInt(p.weight)) > number);
    order.push({ round, key: drawn.key, number, total, left });
    left = left.filter((p) => p !== drawn);
  }
  return order;
}

/** Returns the place of a round in the order, which repeats. */
export const placeOf = (round, participants) => round % participants.length;

// The beacon.

export function genesisSeed(nonce, vrfKeys) {
  const keys = [...vrfKeys].map(lowerHex).sort().map((k) => unhex(k, 32));
  return hex(hash("posnet/genesis-seed/v1", unhexAnyCase(nonce, 32), u32(vrfKeys.length), ...keys));
}

export const nextSeed = (seed, height, output) =>
  hex(hash("posnet/seed/v1", unhexAnyCase(seed, 32), u64(height), unhexAnyCase(output, 64)));

// ECVRF-EDWARDS25519-SHA512-ELL2 (RFC 9381, suite 4).

const { p: P, n: N } = Point.CURVE();
const SUITE = u8(4);
const J = 486662n; // of the Montgomery form of the curve

const mod = (a, m = P) => ((a % m) + m) % m;

function power(base, exponent) {
  let result = 1n;
  for (let b = mod(base), e = exponent; e > 0n; e >>= 1n, b = (b * b) % P) if (e & 1n) result = (result * b) % P;
  return result;
}

const invert = (a) => power(a, P - 2n); // 0 has the inverse 0
const SQRT_MINUS_ONE = power(2n, (P - 1n) / 4n);

/** Returns a square root with the given lowest bit, or undefined. */
function squareRoot(a, odd) {
  let root = power(a, (P + 3n) / 8n);
  if (mod(root * root - a) !== 0n) root = (root * SQRT_MINUS_ONE) % P;
  if (mod(root * root - a) !== 0n) return undefined;
  return (root & 1n) === odd ? root : mod(-root);
}

const EDWARDS_FACTOR = squareRoot(mod(-J - 2n), 0n);

/** Maps a field element to the curve: RFC 9380, section 6.8.2. */
function elligator2(u) {
  const right = (x) => mod(x * x * x + J * x * x + x);
  let x = mod(-J * invert(1n + 2n * u * u));
  let y = squareRoot(right(x), 1n);
  if (y === undefined) {
    x = mod(-x - J);
    y = squareRoot(right(x), 0n);
  }
  if (y === 0n || x === P - 1n) return Point.ZERO;
  return Point.fromAffine({ x: mod(EDWARDS_FACTOR * x * invert(y)), y: mod((x - 1n) * invert(x + 1n)) });
}

/** Hashes to the curve: encode_to_curve of RFC 9380 with SHA-512. */
function hashToCurve(message) {
  const domain = concat("ECVRF_edwards25519_XMD:SHA-512_ELL2_NU_", SUITE);
  const suffix = concat(domain, u8(domain.length));
  const first = sha512(concat(new Uint8Array(128), message, [0, 48, 0], suffix));
  const uniformBytes = sha512(concat(first, u8(1), suffix)).subarray(0, 48);
  return elligator2(mod(BigInt(`0x${hex(uniformBytes)}`))).clearCofactor();
}

const littleEndian = (bytes) => BigInt(`0x${hex(Uint8Array.from(bytes).reverse())}`);
const times = (point, scalar) => (scalar === 0n ? Point.ZERO : point.multiply(scalar, false));

/** Returns the output of the proof that a VRF key made for a seed and height. It throws if the proof is wrong. */
export function verifyProof(vrfKey, seed, height, proof) {
  const [bytes, key] = [unhexAnyCase(proof, 80), unhexAnyCase(vrfKey, 32)];
  const [gamma, y] = [Point.fromBytes(bytes.subarray(0, 32)), Point.fromBytes(key)];
  const [c, s] = [littleEndian(bytes.subarray(32, 48)), littleEndian(bytes.subarray(48))];
  const input = hashToCurve(concat(key, "posnet/vrf/v1", unhexAnyCase(seed, 32), u64(height)));
  const u = times(Point.BASE, s % N).subtract(times(y, c));
  const v = times(input, s % N).subtract(times(gamma, c));
  const points = [y, input, gamma, u, v].map((point) => point.toBytes());
  const challenge = sha512(concat(SUITE, u8(2), ...points, u8(0))).subarray(0, 16);
  if (s >= N || y.isSmallOrder() || littleEndian(challenge) !== c) throw new Error("the beacon's proof is not valid for this seed and height");
  return hex(sha512(concat(SUITE, u8(3), gamma.clearCofactor().toBytes(), u8(0))));
}
