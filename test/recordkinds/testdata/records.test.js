// Encodes and summarizes the records of records.json with the code of the page. The argument is the language.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";

const [language] = process.argv.slice(2);
const browser = {
  location: { search: `?lang=${language}`, pathname: "/" },
  navigator: { languages: [] },
  addEventListener: () => {},
  fetch: async (url) => new Response(readFileSync(url)),
};
for (const [name, value] of Object.entries(browser)) Object.defineProperty(globalThis, name, { value });

const { recordId } = await import("./protocol.js");
const { Summary } = await import("./ui.js");

/** Returns the texts and links of a virtual DOM. */
function render(node) {
  if (Array.isArray(node)) return node.map(render).join("");
  if (typeof node?.type === "function") return render(node.type(node.props));
  if (node?.type) return `[${render(node.props.children)}](${node.props.href ?? ""})`;

  return String(node);
}

for (const record of JSON.parse(readFileSync("records.json", "utf8"))) {
  const type = record.type ?? "transfer";
  assert.equal(recordId(record), record.id, `protocol.js computes another id for the type ${type}`);

  const summary = render(Summary({ record }));
  assert.doesNotMatch(summary, /undefined|NaN|\[\]/, `Summary in ui.js lacks a value of the type ${type}: ${summary}`);
}
