// The state of the shop, and the rules that match payments with orders.
import { randomBytes } from "node:crypto";
import { type Bookmarked, type CommittedRecord, dataText } from "posnet-client";

export interface Order {
  reference: string;
  price: number;
  /** At most the price. */
  received: number;
}

export interface Payment {
  id: string;
  sender: string;
  amount: number;
  /** Of the matching order. Other data is not kept: any stranger can send it. */
  reference?: string;
  /** The part of the amount that belongs to no order, and is owed to the sender. */
  refund: number;
  note: "paid" | "partly paid" | "overpaid" | "already paid" | "unknown reference" | "unreadable reference";
}

export interface Books {
  account: string;
  /** Where the shop resumes: all records before it are booked. */
  bookmark: string;
  /** The last block that is booked completely. */
  height: number;
  orders: Order[];
  payments: Payment[];
}

/** The reference is random, so that a typing error does not pay another order. */
export function addOrder(books: Books, price: number): Order {
  const order = { reference: `order-${randomBytes(6).toString("hex")}`, price, received: 0 };
  books.orders.push(order);
  return order;
}

export function findOrder(books: Books, reference: string): Order | undefined {
  return books.orders.find((order) => order.reference === reference);
}

/** Advances the bookmark, and returns the payment if the record brings tokens to the shop. */
export function book(books: Books, { id, bookmark, record }: CommittedRecord & Bookmarked): Payment | undefined {
  books.bookmark = bookmark;
  if (!("receiver" in record)) return;

  const { sender, receiver, amount, data } = record;
  if (receiver !== books.account || sender === books.account || amount === 0) return;

  const payment = { id, sender, amount, ...credit(books, dataText(data), amount) };
  books.payments.push(payment);
  return payment;
}

function credit(books: Books, text: string | undefined, amount: number): Omit<Payment, "id" | "sender" | "amount"> {
  if (text === undefined) return { refund: amount, note: "unreadable reference" };

  const order = findOrder(books, text.trim());
  if (!order) return { refund: amount, note: "unknown reference" };

  const { reference } = order;
  const due = order.price - order.received;
  order.received += Math.min(amount, due);

  if (amount > due) return { reference, refund: amount - due, note: due > 0 ? "overpaid" : "already paid" };
  return { reference, refund: 0, note: amount < due ? "partly paid" : "paid" };
}
