#!/usr/bin/env node
// The command of the package posnet-universal. It runs the program for this host.
import { spawn } from "node:child_process";
import { existsSync } from "node:fs";
import { constants } from "node:os";
import { isatty } from "node:tty";
import { fileURLToPath } from "node:url";

const platform = `${process.platform}-${process.arch}`;
const fileName = process.platform === "win32" ? "posnet.exe" : "posnet";
const program = fileURLToPath(new URL(`${platform}/${fileName}`, import.meta.url));

/** @param {string} message */
function fail(message) {
  console.error(`Error: ${message}`);
  process.exit(1);
}

if (!existsSync(program)) fail(`this posnet-universal has no program for ${platform}: use a release that includes it`);

const child = spawn(program, process.argv.slice(2), { stdio: "inherit" });
child.on("error", (/** @type {NodeJS.ErrnoException} */ { code }) => {
  const hint = code === "EACCES" ? "make that file executable with chmod +x" : "install posnet-universal again";
  fail(`cannot run ${program}: ${code}: ${hint}`);
});
child.on("exit", (code, signal) => process.exit(signal ? 128 + constants.signals[signal] : code));

// A terminal sends Ctrl-C to the program, too, and a second signal would end its shutdown early.
const hasTerminal = [0, 1, 2].some((descriptor) => isatty(descriptor));
process.on("SIGINT", () => hasTerminal || child.kill("SIGINT"));
process.on("SIGTERM", () => child.kill("SIGTERM"));
