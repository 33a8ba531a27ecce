import { createRequire } from "node:module";

const measure = createRequire(import.meta.url)("./measure.cjs");

globalThis.test("awaits", () => measure());
