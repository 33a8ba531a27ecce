// Describes the npm package once for each line of the input, which has another text for one file. One process serves
// many cases, because loading the compiler and parsing the other files take most of the time.
import path from "node:path";
import { createInterface } from "node:readline";
import { describePackage } from "../../page/compat/package.mjs";
import ts from "../../page/node_modules/typescript/lib/typescript.js";

const root = path.join(import.meta.dirname, "../../..");
const disk = ts.createCompilerHost({});
const parsed = new Map();

for await (const line of createInterface({ input: process.stdin })) {
  const edit = JSON.parse(line);
  const edited = path.join(root, edit.path);

  /** @type {ts.CompilerHost} */
  const host = {
    ...disk,
    readFile: (file) => (file === edited ? edit.text : disk.readFile(file)),
    getSourceFile(file, options) {
      if (file === edited) return ts.createSourceFile(file, edit.text, options);
      if (!parsed.has(file)) parsed.set(file, disk.getSourceFile(file, options));
      return parsed.get(file);
    },
  };

  try {
    console.log(JSON.stringify({ features: describePackage(root, host) }));
  } catch (error) {
    console.log(JSON.stringify({ error: String(error) }));
  }
}
