module.exports = (suite) => suite.share(() => suite.describe("a group", {}, () => {
  suite.beforeEach(suite.payForever, suite.shortTimeout);
  suite.test("never runs", {}, async () => {});
}));
