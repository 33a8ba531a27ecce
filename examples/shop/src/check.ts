// Pays orders while it kills the shop, and compares the books with the chain. The argument is the time in seconds.
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { Network, type Outcome, createKey } from "posnet-client";
import { startNetwork } from "posnet-client/testing";
import type { Books, Order } from "./books.ts";
import { ShopProcess } from "./shopprocess.ts";

const seconds = Number(process.argv[2] ?? 30);
assert(seconds >= 0, `the time is ${process.argv[2]}: it must be a number of seconds`);

const price = 10;

/** The customers of a round: what each pays, with which data if not the reference, and what the order gets. */
const customers = [
  { amounts: [10], received: 10 },
  { amounts: [4], received: 4 },
  { amounts: [4, 6], received: 10 },
  { amounts: [15], received: 10 },
  { amounts: [10, 10], received: 10 },
  { amounts: [10], received: 0, data: "" },
  { amounts: [10], received: 0, data: "__proto__" },
  { amounts: [10], received: 0, data: "\x1b[2J" },
  { amounts: [10], received: 0, data: Uint8Array.of(0xff, 0xfe) },
];

// Under "posnet test" there is a network already.
const given = process.env.POSNET_URLS || process.env.POSNET_URL;
const own = given ? undefined : await startNetwork();
process.env.POSNET_URLS = given || own?.urls.join(",");

// The timeout is shorter than the faults, so that some outcomes are unknown at first.
const network = new Network(process.env.POSNET_URLS, { timeout: 15_000 });
const payer = createKey();
const { account } = createKey();

const directory = mkdtempSync(join(tmpdir(), "posnet-shop-"));
const shop = new ShopProcess(account, join(directory, "books.json"));

const expectedOrders: Order[] = [];
const paymentIds: string[] = [];
let paidTokens = 0;
let resolved = 0;
let kills = 0;

/** Returns the id of a record once it is committed. After an unknown outcome, paying again could pay twice. */
async function committed(outcome: Outcome): Promise<string> {
  if (outcome.state === "unknown") {
    resolved++;
    outcome = await network.resolve(outcome.pending, { key: payer, timeout: 120_000 });
  }
  if (outcome.state !== "committed") throw new Error(`a record is ${outcome.state}: ${outcome.reason}`);

  return outcome.id;
}

async function pay({ amount, data }: { amount: number; data: string | Uint8Array }): Promise<void> {
  paymentIds.push(await committed(await network.transfer(payer, account, amount, { data })));
  paidTokens += amount;
}

async function restartShop(meanwhile: () => Promise<unknown>): Promise<void> {
  await shop.kill();
  kills++;

  await meanwhile();
  await shop.start();
}

async function playRound(): Promise<void> {
  const payments = [];
  for (const { amounts, received, data } of customers) {
    const { reference } = await shop.request<Order>("POST", `/orders?price=${price}`);
    expectedOrders.push({ reference, price, received });
    payments.push(...amounts.map((amount) => ({ amount, data: data ?? reference })));
  }

  // One payment is booked before the kill, some arrive with it, and one while the shop is down.
  const [before, during, ...others] = payments;
  await pay(before);
  await booksAt((await network.balance(account)).head);

  const arriving = others.map(pay);
  await Promise.race(arriving);
  await restartShop(() => Promise.all([...arriving, pay(during)]));
}

/** Returns the books once they include a block. */
async function booksAt(height: number): Promise<Books> {
  for (const deadline = Date.now() + 120_000; Date.now() < deadline; await setTimeout(50)) {
    const books = await shop.request<Books>("GET", "/books");
    if (books.height >= height) return books;
  }

  throw new Error(`the shop has not reached block ${height}`);
}

async function audit(): Promise<void> {
  const { balance, head } = await network.balance(account);
  const { orders, payments } = await booksAt(head);
  assert.equal(balance, paidTokens, `the shop's account has ${balance} tokens, but customers paid ${paidTokens}`);

  for (const id of paymentIds) {
    const count = payments.filter((payment) => payment.id === id).length;
    assert.equal(count, 1, `payment ${id} is ${count === 0 ? "lost" : `booked ${count} times`}`);
  }
  assert.deepEqual(orders, expectedOrders);

  const booked = [...orders.map((o) => o.received), ...payments.map((p) => p.refund)].reduce((a, b) => a + b);
  assert.equal(booked, balance, `orders and refunds add up to ${booked} tokens, but the account has ${balance}`);
}

try {
  await shop.start();
  await committed(await network.mint(payer.account, 1_000_000));

  const end = Date.now() + 1000 * seconds;
  do {
    await playRound();
    await audit();
  } while (Date.now() < end);

  console.log(`${paymentIds.length} payments booked once each; ${kills} kills, ${resolved} unknown outcomes resolved`);
} catch (error) {
  console.error(`check failed: ${(error as Error).message}`);
  process.exitCode = 1;
} finally {
  network.close();
  await shop.kill();
  await own?.close();
  rmSync(directory, { recursive: true });
}
