const assert = require("node:assert/strict");

module.exports = (suite) => {
  const expectTips = (name, amount) => () => suite.test(`check ${name}`, {}, async () => {
    assert.equal(await suite.balance("label:tips"), amount);
    await suite.verify();
  });

  suite.share(expectTips("outside", 0), () => {
    suite.describe("a group", {}, () => {
      suite.beforeEach(async () => void (await suite.network.client.mint("label:tips", 9)));
      suite.shuffle(expectTips("inside", 9), expectTips("inside again", 9));
    });
    expectTips("after the group", 0)();
  });
};
