// Declares the suite of the situation in SITUATION, with the functions of a real runner. ORDER is a seed.
const assert = require("node:assert/strict");
const { setTimeout: sleep } = require("node:timers/promises");
const { startNetwork } = require("posnet-client/testing");

const { SITUATION, SAMPLE, ORDER, ROLE } = process.env;
let seed = Number(BigInt(ORDER) % 1_000_000n);

/** Calls functions that declare tests, in a random order. */
function shuffle(...declarations) {
  while (declarations.length > 0) {
    seed = (seed * 48271 + 1) % (2 ** 31 - 1);
    declarations.splice(seed % declarations.length, 1)[0]();
  }
}

let isCheckWaiting = false;

module.exports = (runner) => {
  const suite = {
    ...runner,
    network: undefined,
    shuffle,
    shortTimeout: 700,
    prepare: async () => {},

    balance: async (account) => (await suite.network.client.balance(account)).balance,
    pay: (amount) => suite.network.client.transfer("dev0", "label:till", amount),

    async verify() {
      assert.equal(await suite.balance("label:till"), 500);
      await suite.pay(50);
      isCheckWaiting = true;
      await sleep(300);
      isCheckWaiting = false;
      assert.equal(await suite.balance("label:till"), 550);
    },

    /** It sleeps through the revert, and pays from a function of its own when that does the most harm. */
    async payForever() {
      const checkout = async () => {
        while (!isCheckWaiting) await sleep(20);
        await suite.pay(1);
      };

      await suite.pay(1);
      for (;;) {
        await checkout();
        await suite.balance("label:till");
      }
    },

    check: (name) => () => runner.test(`check ${name}`, {}, suite.verify),

    /** Declares tests that share the network. One more check follows them in each order. */
    share(...declarations) {
      runner.describe("shared", {}, () => {
        runner.isolate(() => suite.network);
        shuffle(suite.check("a"), suite.check("b"), ...declarations);
        suite.check("at the end")();
      });
    },
  };

  runner.describe(SITUATION, {}, () => {
    const isAttached = SITUATION === "attached" || SITUATION === "processes";

    runner.setUp({
      start: async (context) => (suite.network = await startNetwork(context, { sample: SAMPLE, attach: isAttached })),
      async prepare() {
        if (ROLE !== "second") await suite.network.client.mint("label:till", 500);
        await suite.prepare();
      },

      // Without a suite's context, the tests undo their preparation themselves.
      async saveFound() {
        if (SITUATION === "attached") await suite.network.checkpoint("found");
      },
      async restoreFound() {
        if (SITUATION !== "attached") return;

        await suite.network.revert("found");
        await suite.network.deleteCheckpoint("found");
      },
    });
    require(`./${SITUATION}.cjs`)(suite);
  });
};
