// A shop that takes orders by HTTP, and finds their payments in the chain.
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { Network, accountOf, isPublicKey, parseAccount } from "posnet-client";
import { type Books, type Order, addOrder, book, findOrder } from "./books.ts";
import { load, save } from "./storage.ts";

/** The length of a reference. */
const minDataBytes = 18;
/** Each change writes the whole file. A larger shop needs a database. */
const maxOrders = 10_000;
/** Without payments, the bookmark is saved once in so many blocks. Nodes that prune keep at least 1,000. */
const saveInterval = 100;

const { POSNET_URLS, POSNET_URL, SHOP_ACCOUNT, SHOP_FILE: file = "books.json", PORT = "8080" } = process.env;

async function newBooks(network: Network): Promise<Books> {
  const account = parseAccount(SHOP_ACCOUNT ?? accountOf("shop"));
  if (!isPublicKey(account)) throw new Error(`SHOP_ACCOUNT is ${account}: it must be a valid public key`);

  const { params: { maxDataBytes = 0 } } = await network.call("status");
  if (maxDataBytes < minDataBytes) {
    throw new Error(`spec.ledger.maxDataBytes is ${maxDataBytes}: references need a network with ${minDataBytes}`);
  }

  return { account, ...await endOfChain(network), orders: [], payments: [] };
}

/** A loop without a position first reports where it begins. */
function endOfChain(network: Network): Promise<{ height: number; bookmark: string }> {
  const loop = new AbortController();

  return new Promise((resolve, reject) => {
    const onheight = (height: number, bookmark: string) => {
      resolve({ height, bookmark });
      loop.abort();
    };
    network.follow({ onheight, signal: loop.signal }).next().catch(reject);
  });
}

function respond(books: Books, method = "", target = ""): [status: number, body: object] {
  const [path, query] = target.split("?");
  const show = (order: Order) => ({ ...order, paid: order.received === order.price, account: books.account });

  if (method === "POST" && path === "/orders") {
    const price = Number(new URLSearchParams(query).get("price"));
    if (!Number.isSafeInteger(price) || price < 1) return [400, { error: "price must be a positive integer" }];
    if (books.orders.length >= maxOrders) return [507, { error: `the shop has its maximum of ${maxOrders} orders` }];

    const order = addOrder(books, price);
    save(file, books);
    return [201, show(order)];
  }

  if (method === "GET" && path.startsWith("/orders/")) {
    const order = findOrder(books, path.slice("/orders/".length));
    return order ? [200, show(order)] : [404, { error: "no order has this reference" }];
  }

  if (method === "GET" && path === "/books") return [200, books];
  return [404, { error: "use POST /orders?price=N, GET /orders/REFERENCE or GET /books" }];
}

async function bookPayments(network: Network, books: Books): Promise<void> {
  let savedHeight = books.height;
  const onheight = (height: number, bookmark: string) => {
    Object.assign(books, { height, bookmark });
    if (height < savedHeight + saveInterval) return;

    save(file, books);
    savedHeight = height;
  };

  // After a reset or revert, this loop throws and stops the shop: the books may have payments that are gone.
  for await (const entry of network.follow({ account: books.account, bookmark: books.bookmark, onheight })) {
    const payment = book(books, entry);
    if (!payment) continue;

    save(file, books);
    console.log(`block ${entry.height}: ${payment.amount} for ${payment.reference ?? "no order"}, ${payment.note}`);
  }
}

async function main(): Promise<void> {
  const stored = load(file);
  if (stored && SHOP_ACCOUNT && parseAccount(SHOP_ACCOUNT) !== stored.account) {
    throw new Error(`${file} belongs to the account ${stored.account}: set SHOP_FILE to another file`);
  }

  const network = new Network(POSNET_URLS ?? POSNET_URL, { timeout: 20_000 });
  await network.call("status"); // the loop would wait forever at a wrong address
  const books = stored ?? await newBooks(network);

  const server = createServer((request, response) => {
    const [status, body] = respond(books, request.method, request.url);
    response.writeHead(status, { "Content-Type": "application/json" }).end(`${JSON.stringify(body)}\n`);
  });
  await once(server.listen(Number(PORT), "127.0.0.1"), "listening");

  if (!stored) save(file, books);
  console.log(`listening on http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  await bookPayments(network, books);
}

main().catch((error: Error) => {
  console.error(`shop: ${error.message}`);
  process.exit(1);
});
