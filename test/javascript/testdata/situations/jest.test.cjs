const { closeNetworks } = require("posnet-client/testing");

const { afterAll, afterEach, beforeAll, beforeEach, describe, test } = globalThis;
let saved;

require("./suite.cjs")({
  describe: (name, _, declare) => describe(name, declare),
  test: (name, { timeout }, run) => test(name, () => run(), timeout),
  beforeAll,
  beforeEach,
  isolate: (network) => afterEach(() => network().revert(saved)),

  setUp({ start, prepare, saveFound, restoreFound }) {
    beforeAll(async () => {
      const network = await start(null);
      await saveFound();
      await prepare();
      saved = await network.checkpoint();
    });
    afterAll(async () => {
      await restoreFound();
      await closeNetworks();
    });
  },
});
