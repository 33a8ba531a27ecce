// Lists the entry points of the npm package, with the exports of their code and of their types.
/** @import { Features } from "./types.mjs" */
import path from "node:path";
import ts from "typescript";
import { TypeFeatures, originalOf } from "./types.mjs";

/** @typedef {string | { [condition: string]: Target }} Target */

/**
 * Lists the files below "exports", each with its subpath and conditions.
 * @param {Target} target
 * @param {string[]} keys
 * @returns {{ name: string, file: string }[]}
 */
function entryPoints(target, keys = []) {
  if (typeof target === "string") return [{ name: keys.join(" "), file: target }];
  return Object.entries(target).flatMap(([key, inner]) => entryPoints(inner, [...keys, key]));
}

/**
 * Returns the file of the repository from which pack.mjs makes a file of the package.
 * @param {{ entry: string, bundles: Record<string, string>, copied: string[] }} contents
 * @param {string} file
 */
function sourceOf({ entry, bundles, copied }, file) {
  const name = path.normalize(file).replace(/\.c([jt]s)$/, ".$1");
  if (Object.values(bundles).includes(name)) return entry;

  const source = [...copied, "client/js/package.json"].find((source) => path.basename(source) === name);
  if (!source) throw new Error(`pack.mjs neither copies nor bundles ${name}: add it to hack/page/pack.json`);
  return source;
}

/**
 * Code imports the code next to it, and declarations import the declarations of the package.
 * @param {string[]} files
 * @param {(file: string) => string} locate returns the source of a file of the package
 * @param {ts.CompilerHost} host
 */
function compile(files, locate, host) {
  /** @type {(name: string, importer: string) => ts.ResolvedModuleFull} */
  const resolve = (name, importer) => {
    if (!importer.endsWith(".d.ts")) return { resolvedFileName: path.join(importer, "..", name), extension: ".js" };

    const file = name === "posnet-client" ? "client.d.ts" : name.replace(/\.js$/, ".d.ts");
    return { resolvedFileName: locate(file), extension: ".d.ts" };
  };

  // Without the standard library, a type such as Promise is only a name.
  const program = ts.createProgram(files, { allowJs: true, noLib: true, types: [] }, {
    ...host,
    resolveModuleNameLiterals: (names, from) => names.map(({ text }) => ({ resolvedModule: resolve(text, from) })),
  });

  const errors = program.getSyntacticDiagnostics();
  if (errors.length > 0) throw new Error(ts.formatDiagnostics(errors, host));
  return program;
}

/**
 * @param {ts.Program} program
 * @param {string} file
 */
function exportsOf(program, file) {
  const checker = program.getTypeChecker();
  const source = program.getSourceFile(file);
  const module = source && checker.getSymbolAtLocation(source);
  if (!module) throw new Error(`${file} is not a module`);

  return checker.getExportsOfModule(module).map((exported) => {
    const symbol = originalOf(checker, exported);
    if (!symbol.declarations) throw new Error(`${file}: the imported module does not export ${exported.name}`);
    return { name: exported.name, symbol };
  });
}

/**
 * Returns the name of an exported value, and for a class also the names of its public members.
 * @param {ts.TypeChecker} checker
 * @param {{ name: string, symbol: ts.Symbol }} exported
 */
function valueNames(checker, { name, symbol }) {
  if (!(symbol.flags & ts.SymbolFlags.Value)) return []; // a type in JSDoc
  if (!(symbol.flags & ts.SymbolFlags.Class)) return [name];

  /** @param {ts.Type} type */
  const members = (type) => type.getProperties().filter((member) => !/^#|^prototype$/.test(member.name));

  return [
    name,
    ...members(checker.getDeclaredTypeOfSymbol(symbol)).map((member) => `${name}.${member.name}`),
    ...members(checker.getTypeOfSymbol(symbol)).map((member) => `${name}.static ${member.name}`),
  ];
}

/**
 * @param {string} root the absolute path of a source tree
 * @param {ts.CompilerHost} host reads its files
 * @returns {Features}
 */
export function describePackage(root, host = ts.createCompilerHost({})) {
  const [manifest, contents] = ["client/js/package.json", "hack/page/pack.json"].map((file) => {
    const text = host.readFile(path.join(root, file));
    if (!text) throw new Error(`cannot read ${file} in ${root}`);
    return JSON.parse(text);
  });

  /** @param {string} file */
  const locate = (file) => path.join(root, sourceOf(contents, file));
  const entries = entryPoints(manifest.exports).map(({ name, file }) => ({ name, file: locate(file) }));
  const scripts = entries.filter(({ file }) => file.endsWith("js"));
  const declarations = entries.filter(({ file }) => file.endsWith(".d.ts"));

  const program = compile([...scripts, ...declarations].map(({ file }) => file), locate, host);
  const checker = program.getTypeChecker();

  /** @type {Features} */
  const features = { "npm package": { name: manifest.name, modules: manifest.type } };
  for (const entry of entries) features[`npm entry ${entry.name}`] = {};

  for (const entry of scripts) {
    const names = exportsOf(program, entry.file).flatMap((exported) => valueNames(checker, exported));
    for (const name of names) features[`npm value ${entry.name} ${name}`] = {};
  }

  const types = new TypeFeatures(checker, declarations.flatMap(({ file }) => exportsOf(program, file)));
  for (const entry of declarations) {
    for (const { name, symbol } of exportsOf(program, entry.file)) {
      types.addSymbol(`npm type ${entry.name.replace(/ types$/, "")} ${name}`, symbol);
    }
  }

  return { ...features, ...types.features };
}
