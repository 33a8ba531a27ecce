// The faults of posnet fault, in plain words.
import { clean, hasText, number, t } from "./text.js";

/** More names would not fit a banner. */
const maxNames = 4;

/** @type {Record<string, number>} */
const millisecondsPer = { ns: 1e-6, us: 1e-3, µs: 1e-3, ms: 1, s: 1000, m: 60_000, h: 3_600_000 };

/**
 * Reads a duration of Go, such as "1m30s".
 * @param {string} text
 */
export const milliseconds = (text) => [...text.matchAll(/([\d.]+)([nuµm]?s|m|h)/g)]
  .reduce((sum, [, n, unit]) => sum + Number(n) * millisecondsPer[unit], 0);

/** @param {string[]} items */
const shortList = (items) => items.slice(0, maxNames).join(t("comma")) + (items.length > maxNames ? "…" : "");

/** @param {string} [names] with commas between them; none stands for all validators */
const listOf = (names) => (names ? shortList(names.split(",").map(clean)) : t("allValidators"));

/**
 * Returns the kind of a fault and a sentence about it.
 * @param {string} fault the arguments of the command, such as "delay 200ms dave"
 */
export function describeFault(fault) {
  const [kind, ...args] = fault.split(" ");
  const key = `fault.${kind}`;
  if (!hasText(key)) return { kind, text: t("fault.unknown") };

  const delay = kind === "delay" && number(milliseconds(args.shift() ?? ""));

  let names = listOf(args.join(","));
  if (kind === "partition") names = args.slice(0, maxNames).map(listOf).join(" | ");
  if (kind === "cut") names = shortList(args.map((link) => link.split(":", 2).map(listOf).join(" → ")));

  return { kind, text: t(key, { names, delay }) };
}
