// Texts and numbers in the reader's language.
const requested = new URLSearchParams(location.search).get("lang");
export const languages = { en: "English", zh: "中文" };
export const language = [requested, ...navigator.languages.map((l) => l.split("-")[0])].find((l) => l in languages) ?? "en";

const response = await fetch(new URL(`${language}.json`, import.meta.url));
if (!response.ok) throw new Error(`cannot load the texts: status ${response.status}`); // boot.js tries again

const texts = await response.json();

export const hasText = (key) => Object.hasOwn(texts, key);

/** Returns the parts of a text, with what fill returns for each {name}: a link, for example. */
export const compose = (key, fill) => texts[key].split(/\{(\w+)\}/).map((part, i) => (i % 2 ? fill(part) : part));

/** Returns a text with its {values} filled in. */
export const t = (key, values = {}) => compose(key, (name) => values[name]).join("");

const formats = [0, 1, 2].map((digits) => new Intl.NumberFormat(language, { maximumFractionDigits: digits, minimumFractionDigits: digits }));
export const number = (value, digits = 0) => formats[digits].format(value);
export const percent = (share, digits = 1) => `${number(100 * share, digits)}%`;

/** Returns a duration in words: 12 s, 3 min, 2 h. */
export function duration(milliseconds) {
  const seconds = Math.max(0, Math.floor(milliseconds / 1000));
  if (seconds < 120) return t("seconds", { n: number(seconds) });
  if (seconds < 7200) return t("minutes", { n: number(Math.floor(seconds / 60)) });
  return t("hours", { n: number(Math.floor(seconds / 3600)) });
}

const longest = 32;

/**
 * Makes a stranger's text fit to be shown: one short line, without control characters and marks
 * of direction. Joiners stay, because scripts and emoji need them.
 */
export function clean(text) {
  const line = String(text ?? "").slice(0, 4 * longest).replace(/[\t\n\r]+/g, " ");
  const visible = [...line.replace(/(?!\p{Join_Control})[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu, "")];
  return visible.length > longest ? `${visible.slice(0, longest - 1).join("")}…` : visible.join("");
}

/** Other chains write 0x before a key or a hash. */
export const withoutHexPrefix = (text) => text.replace(/^0x(?=[\da-f]{64}$)/i, "");
