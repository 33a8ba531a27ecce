import { createRequire } from "node:module";
import { afterAll, beforeAll, beforeEach, describe, test as base } from "vitest";

const require = createRequire(import.meta.url);
const { closeNetworks } = require("posnet-client/testing");
const test = base.extend({ unused: 1 });

require("./suite.cjs")({
  canRetry: true,
  describe: (name, { concurrent = false }, declare) => describe(name, { concurrent }, declare),
  test(name, options, run) {
    test(name, options, ({ task, onTestFinished, skip }) => run({ task, onTestFinished, skip }));
  },
  beforeAll: (hook) => beforeAll(() => hook()),
  beforeEach: (hook, timeout) => beforeEach(() => hook(), timeout),
  atEnd: (t, hook) => t.onTestFinished(hook),
  isolate: (network) => beforeEach(({ task, onTestFinished }) => network().use({ task, onTestFinished })),

  setUp({ start, prepare, saveFound, restoreFound }) {
    beforeAll(async () => {
      await start(null);
      await saveFound();
      await prepare();
    });
    afterAll(async () => {
      await restoreFound();
      await closeNetworks();
    });
  },
});
