const assert = require("node:assert/strict");
const { execSync } = require("node:child_process");

module.exports = (suite) => {
  suite.prepare = async () => execSync(process.env.MEETING);

  suite.isolate(() => suite.network);
  for (const name of ["a", "b", "c"]) {
    suite.test(`check ${name}`, {}, async () => assert.equal(await suite.balance("label:till"), 500));
  }
};
