// The test of ../../awaits_test.go. It writes the processor time of each loop, without and with a network, to a file.
const { writeFileSync } = require("node:fs");
const { startNetwork } = require("posnet-client/testing");

const count = 200_000;
const repetitions = 5;

async function* rows() {
  for (let i = 0; i < count; i++) yield i;
}

const loops = {
  async values() {
    for (let i = 0; i < count; i++) await i;
  },
  async rows() {
    for await (const row of rows()) void row;
  },
};

/** Returns the microseconds of the fastest repetition, which leaves out the compiler's work. */
async function time(loop) {
  let fastest = Infinity;

  for (let i = 0; i < repetitions; i++) {
    const start = process.cpuUsage();
    await loop();
    const { user, system } = process.cpuUsage(start);
    fastest = Math.min(fastest, user + system);
  }
  return fastest;
}

async function timeAll() {
  const times = {};
  for (const [name, loop] of Object.entries(loops)) times[name] = await time(loop);
  return times;
}

/** context is that of a test of node:test, where only a shared network follows promises. */
module.exports = async (context) => {
  const without = await timeAll(); // first, because V8 stays slower once a process has had promise hooks

  const network = await startNetwork(context, { program: process.env.PROGRAM, sample: "single" });
  if (context) await network.use(context);

  writeFileSync("times.json", JSON.stringify({ without, with: await timeAll() }));
  if (!context) await network.close();
};
