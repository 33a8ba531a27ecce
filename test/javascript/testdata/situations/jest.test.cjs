const { closeNetworks } = require("posnet-client/testing");

const { afterAll, afterEach, beforeAll, beforeEach, describe, test } = globalThis;
let saved;

require("./suite.cjs")({
  describe: (name, _, declare) => describe(name, declare),
  test: (name, { timeout }, run) => test(name, () => run(), timeout),
  beforeAll,
  beforeEach,
  isolate: (network) => afterEach(() => network().revert(saved)),

  setUp(isAttached, { start, prepare }) {
    let network, found;
    beforeAll(async () => {
      network = await start(null);
      if (isAttached) found = await network.checkpoint();
      await prepare();
      saved = await network.checkpoint();
    });
    afterAll(async () => {
      if (isAttached) await network.revert(found);
      await closeNetworks();
    });
  },
});
