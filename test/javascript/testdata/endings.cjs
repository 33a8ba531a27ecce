// The ways in which a test can end. TestEndings checks that none leaves a process or a directory.
const { appendFileSync } = require("node:fs");

const spec = { validators: [{ name: "solo", stake: 1 }] };
const forever = new Promise(() => {});

/** Returns a network with an open connection, a loop and a wait, each of which keeps a program running. */
async function busy(start) {
  const network = await start();
  await network.client.balance("dev0");

  network.client.follow().next();
  network.waitHeight(1000, { timeout: Infinity }).catch(() => {});
  return network;
}

const fail = () => {
  throw new Error("on purpose");
};

/** What a test does with a busy network. Jest has no context t. */
const ofTest = {
  "pass": () => {},
  "failure": fail,
  "skip": (network, t) => t?.skip(),
  "closed twice": (network) => Promise.all([network.close(), network.close()]),
  "during a command": (network) => void network.reset().then(() => network.client.follow().next(), () => {}),
  "uncaught exception": () => new Promise((resolve) => [fail, resolve].forEach((f) => setTimeout(f))),
  "unhandled rejection": () => {
    Promise.resolve().then(fail);
    return new Promise((resolve) => setTimeout(resolve));
  },
};

/** Vitest replaces process.exit with an exception. */
const ofProgram = {
  exit: () => process.exit(1),
  SIGINT: () => process.kill(process.pid, "SIGINT") && forever,
  SIGKILL: () => process.kill(process.pid, "SIGKILL") && forever,
};

/** test takes a name, a timeout and a function. */
module.exports = (test, { startNetwork }) => {
  const { ENDING } = process.env;
  const add = (name, timeout, run) => test(name, timeout, (t) => run(() => startNetwork(t, { spec }), t));
  const reached = (name) => appendFileSync("reached.txt", `${name}\n`);

  if (ENDING === "tests") {
    add("timeout during the start", 1, (start) => {
      reached("timeout during the start");
      return busy(start).then(() => forever);
    });

    // The next test continues this one, so the order does not depend on the speed of the host.
    let startLate;
    add("timeout before the start", 1, (start) => {
      startLate = () => busy(start);
      return forever;
    });
    add("late start", undefined, () => startLate().catch(() => {}).then(() => reached("late start")));

    // On a slow host, this is another timeout during the start.
    add("timeout", 1500, (start) => busy(start).then(() => forever));

    add("failing cleanup", undefined, async (start, t) => {
      t?.after?.(fail);
      await busy(start);
      t?.onTestFinished?.(fail);
      reached("failing cleanup");
    });
  }

  for (const [name, end] of ENDING === "tests" ? Object.entries(ofTest) : [[ENDING, ofProgram[ENDING]]]) {
    add(name, undefined, async (start, t) => {
      const network = await busy(start);
      reached(name);
      await end(network, t);
    });
  }
};
