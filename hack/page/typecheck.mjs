// Runs the TypeScript compiler with tsconfig.json, on all files or on those of the arguments.
// The command tsc cannot do it: it also reports the errors of an unchecked file that a checked one imports.
import path from "node:path";
import ts from "typescript";
import { unchecked } from "./unchecked.mjs";

const here = import.meta.dirname;
const skipped = new Set(unchecked.map((file) => path.resolve(here, "../..", file)));

const { config, error } = ts.readConfigFile(path.join(here, "tsconfig.json"), ts.sys.readFile);
const { options, fileNames, errors } = ts.parseJsonConfigFileContent(
  config, ts.sys, here, {}, path.join(here, "tsconfig.json"),
);

const selected = process.argv.slice(2).map((file) => path.resolve(file));
const files = fileNames
  .map((file) => path.resolve(file))
  .filter((file) => !skipped.has(file) && (selected.length === 0 || selected.includes(file)));

/**
 * Finds packages in this directory, and takes the types of vendor.js from its source.
 * @param {string} name
 * @param {string} importer
 */
function resolve(name, importer) {
  if (name === "./vendor.js") {
    return ts.resolveModuleName("./vendor.mjs", import.meta.filename, options, ts.sys);
  }

  const isLocal = name.startsWith(".") || importer.includes("node_modules");
  return ts.resolveModuleName(name, isLocal ? importer : import.meta.filename, options, ts.sys);
}

/** @type {ts.CompilerHost} */
const host = {
  ...ts.createCompilerHost(options),
  resolveModuleNameLiterals: (names, importer) => names.map(({ text }) => resolve(text, importer)),
};

const program = ts.createProgram(files, options, host);
const problems = ts.sortAndDeduplicateDiagnostics([
  ...(error ? [error] : errors),
  ...files.flatMap((file) => ts.getPreEmitDiagnostics(program, program.getSourceFile(file))),
]);

process.stderr.write(ts.formatDiagnostics(problems, host));
process.exitCode = problems.length > 0 ? 1 : 0;
