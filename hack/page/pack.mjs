// Writes a package for npm:
//
//   pack.mjs VERSION DIRECTORY                   the client of node/web/client
//   pack.mjs VERSION DIRECTORY OS/ARCH PROGRAM   the posnet program for one platform; "make release" runs this
//   pack.mjs VERSION DIRECTORY universal         the programs of all such packages in DIRECTORY
//
// The client's libraries are bundled, and no package depends on another. So each installs without a registry.
import { execFileSync } from "node:child_process";
import {
  chmodSync, copyFileSync, mkdirSync, mkdtempSync, readFileSync, readdirSync, rmSync, writeFileSync,
} from "node:fs";
import { isBuiltin } from "node:module";
import { tmpdir } from "node:os";
import path from "node:path";
import { build, transform } from "esbuild";

const here = import.meta.dirname;
const root = path.join(here, "../..");

// "make compat" reads this file too, to find the source of each file of the package.
const { entry, bundles, copied } = JSON.parse(readFileSync(path.join(here, "pack.json"), "utf8"));
const libraries = ["@noble/ed25519", "@noble/hashes", "ws"];
const clientManifest = JSON.parse(readFileSync(path.join(root, "client/js/package.json"), "utf8"));

/**
 * Replaces vendor.js, which also contains the libraries of the page.
 * @param {string} signer the module of the function sign
 * @returns {import("esbuild").Plugin}
 */
const cryptographyOnly = (signer) => ({
  name: "cryptography-only",
  setup(bundler) {
    bundler.onLoad({ filter: /client.vendor\.js$/ }, () => ({
      contents: `
        export * from "@noble/ed25519";
        export * from "@noble/hashes/sha2.js";
        export { sign } from "${signer}";`,
      resolveDir: here,
    }));
  },
});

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
    plugins: [cryptographyOnly("@noble/ed25519"), importBuiltins],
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
    plugins: [cryptographyOnly("./signing.mjs"), importBuiltins],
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
      : await transform(text, { format: "cjs", banner: '"use strict";', define: { "import.meta.url": "__filename" } });

    writeFileSync(path.join(directory, name.replace(/[jt]s$/, "c$&")), code);
  }
}

/** @param {string} library */
function licenseOf(library) {
  const directory = path.join(here, "node_modules", library);
  const { version } = JSON.parse(readFileSync(path.join(directory, "package.json"), "utf8"));
  return `${library} ${version}\n\n${readFileSync(path.join(directory, "LICENSE"), "utf8")}\n`;
}

/**
 * @param {string} directory
 * @param {object} manifest
 */
function writeManifest(directory, manifest) {
  writeFileSync(path.join(directory, "package.json"), JSON.stringify(manifest, null, 2));
}

/**
 * @param {string} directory
 * @param {string} version
 */
async function writeClient(directory, version) {
  await writeBundles(directory);
  writeManifest(directory, { ...clientManifest, version });
  writeFileSync(path.join(directory, "THIRD-PARTY-LICENSES"), libraries.map(licenseOf).join("\n"));
  for (const file of copied) copyFileSync(path.join(root, file), path.join(directory, path.basename(file)));
  await writeCommonJS(directory);
  execFileSync(process.env.GO || "go", ["run", "./hack/manual", "npm", directory], { cwd: root, stdio: "inherit" });
}

/**
 * The program itself is the package's command, so no Node process stands between a user and posnet.
 * client/js/lookup.js relies on the names of the package and of the file.
 * @param {string} directory
 * @param {string} version
 * @param {string} platform as Go names it
 * @param {string} program
 */
function writeProgram(directory, version, platform, program) {
  const [os, cpu] = platform.replace("windows", "win32").replace("amd64", "x64").split("/");
  const command = os === "win32" ? "posnet.exe" : "posnet";

  writeManifest(directory, {
    name: `posnet-${os}-${cpu}`,
    version,
    description: `The posnet command for ${os} on ${cpu}`,
    license: clientManifest.license,
    os: [os],
    cpu: [cpu],
    bin: { posnet: command },
    preferUnplugged: true, // otherwise Yarn leaves the program in a zip file
  });

  copyFileSync(program, path.join(directory, command));
  chmodSync(path.join(directory, command), 0o755);
  copyLicenses(directory);
}

/**
 * A team cannot list the packages of several platforms, because they all claim the command posnet. npm 10 then links
 * none, and pnpm and Yarn link the last one. client/js/lookup.js relies on the names here, too.
 * @param {string} directory
 * @param {string} version
 * @param {string} source has the packages of writeProgram
 */
function writeUniversal(directory, version, source) {
  for (const file of readdirSync(source)) {
    const [, platform, fileVersion] = file.match(/^posnet-(\w+-(?:x64|arm64))-(.+)\.tgz$/) ?? [];
    if (fileVersion !== version) continue;

    const target = path.join(directory, platform);
    const program = platform.startsWith("win32") ? "package/posnet.exe" : "package/posnet";
    mkdirSync(target);
    execFileSync("tar", ["-xzf", path.resolve(source, file), "--strip-components=1", program], { cwd: target });
  }

  const platforms = readdirSync(directory);
  if (platforms.length === 0) throw new Error(`${source} has no package of a platform with the version ${version}`);

  writeManifest(directory, {
    name: "posnet-universal",
    version,
    description: `The posnet command for ${platforms.join(", ")}`,
    license: clientManifest.license,
    engines: clientManifest.engines,
    bin: { posnet: "launcher.mjs" },
    preferUnplugged: true,
  });
  copyFileSync(path.join(here, "launcher.mjs"), path.join(directory, "launcher.mjs"));
  copyLicenses(directory);
}

/** @param {string} directory */
function copyLicenses(directory) {
  for (const file of ["LICENSE", "dist/extra/THIRD-PARTY-LICENSES"]) {
    copyFileSync(path.join(root, file), path.join(directory, path.basename(file)));
  }
}

const [tag, destination, platform, program] = process.argv.slice(2);
const hasVersion = /^v?\d+\.\d+\.\d+([-+].+)?$/.test(tag);
const hasProgram = Boolean(program) && /^(linux|darwin|windows)\/(amd64|arm64)$/.test(platform);
const isKnownKind = !platform || platform === "universal" || hasProgram;
if (!hasVersion || !destination || !isKnownKind) {
  console.error("usage: pack.mjs VERSION DIRECTORY [OS/ARCH PROGRAM | universal], such as 1.2.3 and windows/amd64");
  process.exit(2);
}

const content = mkdtempSync(path.join(tmpdir(), "posnet-package-"));
try {
  const version = tag.replace(/^v/, "");
  if (hasProgram) writeProgram(content, version, platform, program);
  else if (platform === "universal") writeUniversal(content, version, destination);
  else await writeClient(content, version);

  mkdirSync(destination, { recursive: true });
  execFileSync("npm", ["pack", "--offline", "--loglevel=error", content], { cwd: destination, stdio: "inherit" });
} finally {
  rmSync(content, { recursive: true });
}
