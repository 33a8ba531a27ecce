import assert from "node:assert/strict";
import { test } from "node:test";

import { parseFrame } from "./responses.js";

function expectLimit(limit, frameOf) {
  assert.equal(parseFrame(frameOf(limit)).status, 200);
  assert.throws(() => parseFrame(frameOf(limit + 1)), /more than/);
}

test("the size of a response", () => {
  expectLimit(Number(process.env.MAX_BYTES), (bytes) => '{"status":200,"id":1}'.padEnd(bytes));
});

test("the values of a response", () => {
  const fields = 3;
  const frameOf = (values) => JSON.stringify({ status: 200, id: 1, response: Array(values - fields).fill(0) });

  expectLimit(Number(process.env.MAX_VALUES), frameOf);
});
