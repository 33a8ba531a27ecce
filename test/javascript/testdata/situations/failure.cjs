module.exports = (suite) => suite.share(() => suite.test("fails", {}, async () => {
  await suite.pay(7);
  await suite.network.set({ builder: { when: "manual" } });
  await suite.network.stop("alice");
  throw new Error("on purpose");
}));
