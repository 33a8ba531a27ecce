const { setTimeout: sleep } = require("node:timers/promises");

module.exports = (suite) => {
  const { pay } = suite;
  const orders = [];
  let worker;

  async function work() {
    for (; ; await sleep(10, undefined, { ref: false })) {
      for (const { amount, resolve, reject } of orders.splice(0)) await pay(amount).then(resolve, reject);
    }
  }

  suite.pay = (amount) => new Promise((resolve, reject) => {
    orders.push({ amount, resolve, reject });
    worker ??= work();
  });

  suite.describe("the first user", {}, () => {
    suite.isolate(() => suite.network);
    suite.test("fails", {}, async () => {
      await suite.pay(7);
      throw new Error("on purpose");
    });
  });
  suite.share();
};
