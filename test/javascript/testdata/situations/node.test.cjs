const { before, beforeEach, describe, test } = require("node:test");

require("./suite.cjs")({
  describe: (name, { concurrent = false }, declare) => describe(name, { concurrency: concurrent }, declare),
  test: (name, { timeout }, run) => test(name, { timeout }, run),
  beforeAll: before,
  beforeEach: (hook, timeout) => beforeEach(hook, { timeout }),
  atEnd: (t, hook) => t.after(hook),
  isolate: (network) => beforeEach((t) => network().use(t)),

  setUp: ({ start, prepare }) => before((suite) => start(suite).then(prepare)),
});
