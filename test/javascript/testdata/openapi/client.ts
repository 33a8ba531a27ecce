// Uses each route through the types that openapi-typescript generates, without a cast.
import createClient, { type Client } from "openapi-fetch";
import type { paths } from "./schema.js";

const faucet = "00000000-0000-0000-0000-000000000000";
const account = "d75a980182b10ab7d54bfed3c964073a0ee172f3daa62325af021a68f707511a"; // has no tokens in the genesis

/** Returns the body of a response that must be a success. */
async function ok<Body>(request: Promise<{ data?: Body; error?: { error: string } }>): Promise<Body> {
  const { data, error } = await request;
  if (data === undefined) {
    throw new Error(error?.error);
  }

  return data;
}

/** Mints tokens, and describes the result. */
async function mint(api: Client<paths>) {
  const pool = [{ sender: faucet, receiver: account, amount: 5 }];
  const merge = await ok(api.POST("/merge", { body: { pool, details: true } }));
  const id = merge.response?.records[0].id ?? "";

  let record;
  do {
    await new Promise((resolve) => setTimeout(resolve, 20));
    record = await ok(api.POST("/record", { body: { id } }));
  } while (record.response.state === "pooled");

  const proof = await ok(api.POST("/proof", { body: { id } }));
  const balance = await ok(api.POST("/balance", { body: { account, minHeight: proof.response.height } }));
  const block = await ok(api.POST("/block", { body: { height: proof.response.height } }));
  await ok(api.POST("/rounds", { body: { height: proof.response.height } }));

  const item = block.response.items?.[proof.response.index];
  const amount = item && (item.type === undefined || item.type === "transfer") ? item.amount : 0;

  const tokens: number = balance.response.balance;

  return `${amount.toFixed()} tokens are ${record.response.state}, the balance is ${tokens}`;
}

/** Requests what any chain has, also one without blocks. */
async function read(api: Client<paths>) {
  await ok(api.GET("/version"));
  await ok(api.POST("/", { body: { op: "status" } }));

  await ok(api.POST("/status"));
  await ok(api.POST("/peers"));
  await ok(api.POST("/genesis"));
  await ok(api.POST("/fairness"));
  await ok(api.POST("/evidence"));
  await ok(api.POST("/pool", { body: { ids: true } }));
  await ok(api.POST("/history", { body: { account } }));
  await ok(api.POST("/events", { body: { kinds: ["deposit"] } }));
  await ok(api.POST("/blocks", { body: { certified: true, times: true } }));
  await ok(api.POST("/winners"));
  await ok(api.POST("/validators"));
  await ok(api.POST("/handovers"));
  await ok(api.POST("/draw"));
  await ok(api.POST("/rounds"));
  await ok(api.POST("/stakes"));
  await ok(api.POST("/staking"));
  await ok(api.POST("/delegations", { body: { account } }));
}

/** Is only compiled. */
export async function mistakes(api: Client<paths>) {
  // @ts-expect-error The account is required.
  await api.POST("/balance", { body: {} });

  // @ts-expect-error The limit is a number.
  await api.POST("/winners", { body: { limit: "3" } });

  // @ts-expect-error Subscriptions need a websocket.
  await api.POST("/subscribe");

  // @ts-expect-error The field belongs to another result.
  return (await ok(api.POST("/peers"))).response.balance;
}

/** Prints what the client has observed, and all responses. */
export async function main(baseUrl: string) {
  const api = createClient<paths>({ baseUrl });

  const responses: { path: string; method: string; status: number; body: unknown }[] = [];
  api.use({
    async onResponse({ schemaPath, request, response }) {
      const body: unknown = await response.clone().json();
      responses.push({ path: schemaPath, method: request.method.toLowerCase(), status: response.status, body });
    },
  });

  await read(api);
  const minted = await mint(api);
  await read(api);

  const { network, challenge } = (await ok(api.POST("/challenge"))).response;
  const order = { network, challenge, signature: "00".repeat(64) };
  const { error } = await api.POST("/faults", { body: order });
  const mining = await api.POST("/mine", { body: { ...order, height: 5 } });
  if (!mining.error) throw new Error("the node mines on an unsigned order");

  console.log(JSON.stringify({ summary: `${minted}; an unsigned order gets ${error?.status}`, responses }));
}
