// Packs the client of node/web/client for npm. The libraries are bundled, so the archive installs without a registry.
import { execFileSync } from "node:child_process";
import { copyFileSync, mkdirSync, mkdtempSync, readFileSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { isBuiltin } from "node:module";
import { tmpdir } from "node:os";
import path from "node:path";
import { build, transform } from "esbuild";

const here = import.meta.dirname;
const root = path.join(here, "../..");

// "make compat" reads this file too, to find the source of each file of the package.
const { entry, bundles, copied } = JSON.parse(readFileSync(path.join(here, "pack.json"), "utf8"));
const libraries = ["@noble/ed25519", "@noble/hashes", "ws"];

/**
 * Replaces vendor.js, which also contains the libraries of the page.
 * @type {import("esbuild").Plugin}
 */
const cryptographyOnly = {
  name: "cryptography-only",
  setup(bundler) {
    bundler.onLoad({ filter: /client.vendor\.js$/ }, () => ({
      contents: 'export * from "@noble/ed25519"; export * from "@noble/hashes/sha2.js";',
      resolveDir: here,
    }));
  },
};

/**
 * Turns each require of a module of Node into an import, which the bundler of a user understands. ws is CommonJS.
 * @type {import("esbuild").Plugin}
 */
const importBuiltins = {
  name: "import-builtins",
  setup(bundler) {
    bundler.onResolve({ filter: /^\w+$/ }, ({ path }) => (isBuiltin(path) ? { path, namespace: "builtin" } : null));
    bundler.onLoad({ filter: /./, namespace: "builtin" }, ({ path }) => ({
      contents: `import builtin from "node:${path}"; module.exports = builtin;`,
    }));
  },
};

/** @param {string} directory */
async function writeBundles(directory) {
  const globals = path.join(here, "globals.mjs");

  /** @type {import("esbuild").BuildOptions} */
  const common = {
    absWorkingDir: root,
    entryPoints: [entry],
    bundle: true,
    format: "esm",
    target: "es2022",
    plugins: [cryptographyOnly, importBuiltins],
    inject: [globals],
    define: {
      // The default address is that of the module, but no node serves this one.
      "import.meta.url": '"http://localhost:9000/client.js"',
      // Otherwise ws requires optional packages.
      "process.env.WS_NO_BUFFER_UTIL": "true",
      "process.env.WS_NO_UTF_8_VALIDATE": "true",
    },
  };

  await build({ ...common, outfile: path.join(directory, bundles.browser) });
  await build({
    ...common,
    outfile: path.join(directory, bundles.node),
    platform: "node",
    inject: [globals, path.join(here, "websocket.mjs")],
  });
}

/**
 * Adds NAME.cjs for each NAME.js, and NAME.d.cts for each NAME.d.ts. compat/package.mjs relies on this rule.
 * @param {string} directory
 */
async function writeCommonJS(directory) {
  for (const name of readdirSync(directory).filter((name) => /\.[jt]s$/.test(name))) {
    const text = readFileSync(path.join(directory, name), "utf8").replace(/(from "\.\/\w+)\.js"/g, '$1.cjs"');
    const { code } = name.endsWith(".ts")
      ? { code: text }
      : await transform(text, { format: "cjs", banner: '"use strict";' });

    writeFileSync(path.join(directory, name.replace(/[jt]s$/, "c$&")), code);
  }
}

/** @param {string} library */
function licenseOf(library) {
  const directory = path.join(here, "node_modules", library);
  const { version } = JSON.parse(readFileSync(path.join(directory, "package.json"), "utf8"));
  return `${library} ${version}\n\n${readFileSync(path.join(directory, "LICENSE"), "utf8")}\n`;
}

const [tag, destination] = process.argv.slice(2);
if (!destination || !/^v?\d+\.\d+\.\d+([-+].+)?$/.test(tag)) {
  console.error("usage: pack.mjs VERSION DIRECTORY, with a version such as 1.2.3");
  process.exit(2);
}

const content = mkdtempSync(path.join(tmpdir(), "posnet-client-"));
try {
  const manifest = JSON.parse(readFileSync(path.join(root, "client/js/package.json"), "utf8"));
  manifest.version = tag.replace(/^v/, "");

  await writeBundles(content);
  writeFileSync(path.join(content, "package.json"), JSON.stringify(manifest, null, 2));
  writeFileSync(path.join(content, "THIRD-PARTY-LICENSES"), libraries.map(licenseOf).join("\n"));
  for (const file of copied) copyFileSync(path.join(root, file), path.join(content, path.basename(file)));
  await writeCommonJS(content);

  mkdirSync(destination, { recursive: true });
  execFileSync("npm", ["pack", "--offline", "--loglevel=error", content], { cwd: destination, stdio: "inherit" });
} finally {
  rmSync(content, { recursive: true });
}
