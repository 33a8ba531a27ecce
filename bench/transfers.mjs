// Compares the processor time of one key's transfers in several versions of the JavaScript client. It needs Linux.
//
//   node bench/transfers.mjs bin/posnet OLD.tgz dist/extra/posnet-client-VERSION.tgz
//
// Each figure is the time of the client and its node for one transfer, without their start. The ratios compare it with
// the first archive, a long loop with a short one, and calls of which a tenth does not wait with calls that all wait.
import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";

/** The clock ticks of /proc in a second. */
const ticksPerSecond = 100;

const concurrentCalls = 5000;
const shortLoop = 200;
const longLoop = 2000;

/**
 * Returns the seconds that all descendants of a process have used.
 * @param {number | string} pid
 * @returns {number}
 */
function descendantSeconds(pid) {
  const children = readdirSync(`/proc/${pid}/task`)
    .flatMap((task) => readFileSync(`/proc/${pid}/task/${task}/children`, "utf8").match(/\d+/g) ?? []);

  return children.reduce((sum, child) => {
    const [user, system] = readFileSync(`/proc/${child}/stat`, "utf8").split(") ")[1].split(" ").slice(11);
    return sum + (Number(user) + Number(system)) / ticksPerSecond + descendantSeconds(child);
  }, 0);
}

/**
 * Returns the milliseconds of processor time for each of some calls.
 * @param {number} count
 * @param {() => Promise<unknown>} run
 */
async function millisPerCall(count, run) {
  const seconds = () => (process.cpuUsage().user + process.cpuUsage().system) / 1e6 + descendantSeconds(process.pid);

  const before = seconds();
  await run();
  return (1000 * (seconds() - before)) / count;
}

/**
 * @param {string} program
 * @param {string} directory of an unpacked archive
 */
async function measure(program, directory) {
  const { startNetwork } = await import(path.join(directory, "package/testing.js"));

  /**
   * @param {object} spec
   * @param {number} count
   * @param {(index: number) => boolean} [waits] selects the concurrent calls that wait; without it, a loop runs
   */
  async function transfers(spec, count, waits) {
    const network = await startNetwork(null, { program, sample: "single", spec });
    const pay = async (wait = false) => {
      const outcome = await network.client.transfer("dev0", "dev1", 1, { wait, timeout: Infinity });
      if (outcome.state !== (wait ? "committed" : "pooled")) throw new Error(`${outcome.state}: ${outcome.reason}`);
    };

    return millisPerCall(count, async () => {
      if (waits) await Promise.all(Array.from({ length: count }, (_, i) => pay(waits(i))));
      else for (let i = 0; i < count; i++) await pay();
    }).finally(() => network.close());
  }

  const manual = { builder: { when: "manual" } };
  const paced = { consensus: { minBlockInterval: "1s" } };
  return {
    concurrent: await transfers(paced, concurrentCalls, () => true),
    mixed: await transfers(paced, concurrentCalls, (i) => i % 10 !== 5),
    short: await transfers(manual, shortLoop),
    long: await transfers(manual, longLoop),
  };
}

/** @type {(name: string, millis: number, base: number) => void} */
const print = (name, millis, base) => {
  console.log(`  ${name}: ${millis.toFixed(2)} ms, ratio ${(millis / base).toFixed(2)}`);
};

const [program, ...archives] = process.argv.slice(2);
if (archives.length === 0) {
  console.error("usage: transfers.mjs PROGRAM ARCHIVE..., with the posnet program and packed JavaScript clients");
  process.exit(2);
}

let baseline;
for (const archive of archives) {
  const directory = mkdtempSync(path.join(tmpdir(), "posnet-bench-"));

  try {
    execFileSync("tar", ["-xzf", path.resolve(archive)], { cwd: directory });
    const { concurrent, mixed, short, long } = await measure(path.resolve(program), directory);
    baseline ??= concurrent;

    console.log(archive);
    print(`${concurrentCalls} at once`, concurrent, baseline);
    print("the same if a tenth does not wait", mixed, concurrent);
    print(`loop of ${longLoop} without waiting, against ${shortLoop}`, long, short);
  } finally {
    rmSync(directory, { recursive: true });
  }
}
