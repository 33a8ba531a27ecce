module.exports = (suite) => {
  const timeOut = () => suite.test("times out", { timeout: suite.shortTimeout }, suite.payForever);

  // The hook runs between two turns.
  const group = () => suite.describe("a group", {}, () => {
    suite.beforeAll(() => suite.balance("label:till"));
    suite.check("in a group")();
  });

  // Only the first attempt has the hook that times out.
  const retry = () => suite.describe("a retry", {}, () => {
    let attempts = 0;
    suite.beforeEach(() => (attempts++ === 0 ? suite.payForever() : undefined), suite.shortTimeout);
    suite.test("check after a timeout", { retry: 1 }, suite.verify);
  });

  suite.share(timeOut, group, ...(suite.canRetry ? [retry] : []));
};
