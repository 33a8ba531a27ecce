// Vitest runs five tests at once, so the sixth waits for a slot, too.
const names = ["POST /orders", "POST /orders/pay", "POST /orders > refund", "a", "b", "c"];

module.exports = (suite) => suite.describe("concurrent", { concurrent: true }, () => {
  suite.isolate(() => suite.network);
  suite.shuffle(...names.map(suite.check));
});
