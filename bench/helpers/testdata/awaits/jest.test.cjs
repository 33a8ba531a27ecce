const measure = require("./measure.cjs");

globalThis.test("awaits", () => measure());
