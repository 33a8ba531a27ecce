module.exports = (suite) => {
  suite.describe("concurrent", { concurrent: true }, () => {
    let noteEnd;
    const ended = new Promise((resolve) => (noteEnd = resolve));

    suite.test("check that keeps the network", {}, async (t) => {
      await suite.network.use(t);
      await ended;
      await suite.verify();
    });

    suite.test("times out while it waits", { timeout: suite.shortTimeout }, async (t) => {
      suite.atEnd(t, () => noteEnd());
      await suite.network.use(t);
      await suite.payForever();
    });
  });

  suite.share();
};
