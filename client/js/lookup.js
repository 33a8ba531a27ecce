// Finds the posnet program for testing.js.
import { accessSync, constants, statSync } from "node:fs";
import { createRequire } from "node:module";
import path from "node:path";

const fileName = process.platform === "win32" ? "posnet.exe" : "posnet";

/** The package that contains the program for this host. hack/page/pack.mjs gives it this name. */
export const platformPackage = `posnet-${process.platform}-${process.arch}`;

/**
 * @param {string} file
 * @param {number} mode the access that it must allow
 */
export function isFile(file, mode = constants.F_OK) {
  try {
    accessSync(file, mode);
    return statSync(file).isFile();
  } catch {
    return false;
  }
}

/** @param {string} file */
const isProgram = (file) => isFile(file, constants.X_OK);

function findInPath() {
  // Windows spells it Path, and the variables of a worker thread are case-sensitive.
  const directories = (process.env.PATH ?? process.env.Path ?? "").split(path.delimiter).filter(Boolean);

  return directories.map((directory) => path.resolve(directory, fileName)).find(isProgram);
}

/** @param {string} directory of the program, beginning with the name of its package */
function findInPackage(directory) {
  // A user's bundle in the format CommonJS has no import.meta.url.
  const importer = import.meta.url ?? path.resolve("package.json");

  try {
    return createRequire(importer).resolve(`${directory}/${fileName}`);
  } catch {
    return undefined; // the package is optional
  }
}

/** Returns the posnet in the PATH, or else that of a package. Without one, spawn reports the bare name. */
export function defaultProgram() {
  const inUniversal = `posnet-universal/${process.platform}-${process.arch}`;

  return findInPath() ?? findInPackage(platformPackage) ?? findInPackage(inUniversal) ?? "posnet";
}
