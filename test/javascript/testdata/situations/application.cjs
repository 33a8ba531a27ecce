const assert = require("node:assert/strict");

module.exports = (suite) => {
  let isRunning = true;
  let application;

  suite.beforeAll(() => {
    application = (async () => {
      while (isRunning) await suite.network.client.transfer("dev1", "label:shop", 1);
    })().catch((error) => error);
  });

  suite.share();
  suite.test("check of the application", {}, async () => {
    isRunning = false;
    assert.ifError(await application);
  });
};
