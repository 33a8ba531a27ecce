const assert = require("node:assert/strict");

module.exports = (suite) => {
  let prepared;

  suite.prepare = async () => {
    const { network } = suite;
    await network.set({ builder: { when: "manual" } });
    if (process.env.SAMPLE === "staking") await network.client.delegate("dev1", "alice", 1000, { wait: false });
    prepared = await network.mine();
  };

  suite.isolate(() => suite.network);
  for (let i = 0; i < 10; i++) {
    suite.test(`check ${i}`, {}, async () => {
      const { balance, head } = await suite.network.client.balance("label:till");
      assert.deepEqual({ balance, head }, { balance: 500, head: prepared });
    });
  }
};
