// Writes node/web/client/vendor.js with the licenses of its libraries, and the accessibility checker
// of the tests.
import { readFileSync, writeFileSync } from "node:fs";
import { build } from "esbuild";
import { minify } from "terser";
import { target } from "./browsers.mjs";

const directory = new URL("./", import.meta.url);
const read = (path) => readFileSync(new URL(path, directory), "utf8");
const write = (path, text) => writeFileSync(new URL(`../../node/web/${path}`, directory), text);

const libraries = ["preact", "@preact/signals", "@preact/signals-core", "@noble/ed25519", "@noble/hashes", "htm"];
const describe = (name) => {
  const { version, license } = JSON.parse(read(`node_modules/${name}/package.json`));
  const copyright = read(`node_modules/${name}/LICENSE`).match(/^\s*Copyright (\(c\) )?\d{4}.*$/m)?.[0].trim();
  return { license, line: `${name} ${version} (${license}) ${copyright}`.trim() };
};
const described = libraries.map(describe);
const unknown = described.filter(({ license }) => !["MIT", "Apache-2.0"].includes(license));
if (unknown.length) throw new Error(`unknown license of ${unknown.map((d) => d.line)}: add it here`);

const [, mit] = read("node_modules/preact/LICENSE").split(/^Copyright.*\n\n/m); // all libraries have the same text
const header = `/*
Written by "make page". Do not edit.

${described.map((d) => d.line).join("\n")}

Apache-2.0 is the license of posnet, too: https://www.apache.org/licenses/LICENSE-2.0
The MIT license:

${mit.trim()}
*/
`;

const { outputFiles } = await build({
  entryPoints: [new URL("vendor.mjs", directory).pathname],
  bundle: true, format: "esm", target, legalComments: "none", write: false,
});
const { code } = await minify(outputFiles[0].text, { module: true, ecma: 2020, compress: { passes: 3 } });
write("client/vendor.js", header + code);
write("testdata/axe.min.js", read("node_modules/axe-core/axe.min.js"));
