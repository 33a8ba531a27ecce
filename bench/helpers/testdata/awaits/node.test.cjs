const { test } = require("node:test");
const measure = require("./measure.cjs");

test("awaits", (t) => measure(t));
