// Payments and bookmark are in one file, so a crash keeps both or neither. A database would use one transaction.
import { closeSync, existsSync, fsyncSync, openSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import type { Books } from "./books.ts";

/** Returns undefined if there is no file. */
export function load(file: string): Books | undefined {
  if (!existsSync(file)) return;

  try {
    const books = upgrade(JSON.parse(readFileSync(file, "utf8")));
    const { account, bookmark, orders, payments } = books;
    if (!account || !bookmark || !orders || !payments) throw new Error("a field is missing");

    return books;
  } catch (cause) {
    throw new Error(`cannot read ${file}: ${cause}; restore it, or move it away to start with empty books`, { cause });
  }
}

type OlderFields = { networkId?: string; reverts?: number; position?: { height: number; index: number } };

/** Converts the file of a shop from before bookmarks. A new program never needs to build one. */
function upgrade({ networkId, reverts = 0, position, ...books }: Books & OlderFields): Books {
  if (!position) return books;

  const { height, index } = position;
  return { ...books, bookmark: `records:${height}:${index + 1}:${reverts}:${networkId}`, height: height - 1 };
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
