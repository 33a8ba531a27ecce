module.exports = (suite) => suite.share(() => suite.test("skips", {}, async (t) => {
  await suite.pay(7);
  t.skip();
}));
