#!/usr/bin/env node
// The command of the package posnet-universal. It runs the program for this host.
import { spawn } from "node:child_process";
import { existsSync } from "node:fs";
import { constants } from "node:os";
import { fileURLToPath } from "node:url";

const platform = `${process.platform}-${process.arch}`;
const isWindows = process.platform === "win32";
const fileName = isWindows ? "posnet.exe" : "posnet";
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

// A terminal sends its signals to the program, too, which ignores the duplicate. On Windows, they come only from
// the console, and kill() would end the program without a shutdown. There, the handlers only keep this process waiting.
for (const signal of /** @type {const} */ (["SIGINT", "SIGTERM", "SIGHUP"])) {
  process.on(signal, () => isWindows || child.kill(signal));
}
