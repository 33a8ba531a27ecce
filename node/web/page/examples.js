// Requests for the API view that work on this network, in its current state.
import { GENESIS, devKey, signRecord } from "./client.js";
import { newestRecords } from "./records.js";

/** @import { Client, Status } from "./client.js" */
/** @typedef {Record<string, unknown> | string} Example the arguments, or the key of the text on why there are none */
/** @typedef {(status: Status, client: Client) => Promise<Example>} Source */

const ofAccount = () => ({ account: devKey("dev0").account });
const ofTopic = () => ({ topics: ["winners"] });

/** @type {Source} */
const merge = async ({ params, networkId }, client) => {
  const key = devKey("dev0");
  if (params.faucet) return { pool: [{ sender: GENESIS, receiver: key.account, amount: 1 }], details: true };

  const { balance, pendingNonce } = await client.call("balance", ofAccount());
  const transfer = { sender: key.account, receiver: devKey("dev1").account, amount: 1, nonce: pendingNonce };
  return balance ? { pool: [signRecord(transfer, key, networkId)], details: true } : "needsTokens";
};

/** @type {Source} */
const proof = async (_, client) => {
  const [newest] = await newestRecords(client, 1);
  return newest ? { id: newest.record.id } : "needsRecord";
};

/** @type {Source} */
const record = async (status, client) => {
  const { pool } = await client.call("pool", { limit: 1, ids: true });
  return pool.length ? { id: pool[0].id } : proof(status, client);
};

/**
 * The other operations work without arguments.
 * @type {Record<string, ((status: Status, client: Client) => Example | Promise<Example>) | undefined>}
 */
const sources = {
  merge,
  record,
  proof,
  pool: () => ({ limit: 10 }),
  blocks: () => ({ start: -3, items: false }),
  block: ({ height }) => (height ? { height: -1, limit: 10 } : "needsRecord"),
  balance: ofAccount,
  history: ofAccount,
  staking: ({ params }) => (params.staking ? {} : "needsStaking"),
  delegations: ({ params }) => (params.staking ? ofAccount() : "needsStaking"),
  subscribe: ofTopic,
  unsubscribe: ofTopic,
  join: ({ params }) => (params.guests ? { balance: 1, bpm: 72 } : "joinOff"),
  leave: () => "needsLease",
  faults: () => "needsAuthority",
  mine: () => "needsAuthority",
};

/**
 * @param {Client} client
 * @param {string} op
 * @returns {Promise<Example>}
 */
export const exampleOf = async (client, op) => sources[op]?.(await client.call("status"), client) ?? {};
