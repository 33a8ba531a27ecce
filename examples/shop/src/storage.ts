// Payments and position are in one file, so a crash keeps both or neither. A database would use one transaction.
import { closeSync, existsSync, fsyncSync, openSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import type { Books } from "./books.js";

/** Returns undefined if there is no file. */
export function load(file: string): Books | undefined {
  if (!existsSync(file)) return;

  try {
    const books: Books = JSON.parse(readFileSync(file, "utf8"));
    const { networkId, account, position, orders, payments } = books;
    if (!networkId || !account || !position || !orders || !payments) throw new Error("a field is missing");

    return books;
  } catch (cause) {
    throw new Error(`cannot read ${file}: ${cause}; restore it, or move it away to start with empty books`, { cause });
  }
}

/** Replaces the file atomically. It is synchronous, so no request sees a payment that is not on disk. */
export function save(file: string, books: Books): void {
  writeFileSync(`${file}.new`, JSON.stringify(books, null, 2), { flush: true });
  renameSync(`${file}.new`, file);

  // The new name is durable once the directory is synced, which Windows does not support.
  if (process.platform !== "win32") {
    const directory = openSync(dirname(file), "r");
    fsyncSync(directory);
    closeSync(directory);
  }
}
