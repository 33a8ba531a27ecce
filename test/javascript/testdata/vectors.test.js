import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import * as client from "posnet-client";

// Times become strings, because numbers have too few digits.
const read = (file) => JSON.parse(readFileSync(file, "utf8").replace(/"t":\s*([\d.]+)/g, '"t":"$1"'));
const { network, records } = read("records.json");
const { labels, devs } = read("accounts.json");

test("records of version 2 have Go's encodings", () => {
  for (const { what, record, signBytes, encoding, id } of records) {
    assert.equal(client.hex(client.encodeRecord(record)), encoding, what);
    assert.equal(client.recordId(record), id, what);
    if (signBytes) assert.equal(client.hex(client.recordSignBytes(record, network)), signBytes, what);
  }

  const types = new Set(records.map(({ record }) => client.encodeRecord(record)[0]));
  assert.deepEqual(types, new Set([6, 7, 8, 9, 10, 11, 12]));
});

test("each signature is that of its own key, in any order of keys", () => {
  const names = ["dev0", "dev0", "dev10", "dev0"];

  for (const [nonce, name] of names.entries()) {
    const record = { type: "reading", author: devs[name], bpm: 60, nonce };
    const signed = client.signRecord(record, client.devKey(name), network);
    const verifies = (signer) =>
      client.verifySignature(signed.signature, client.recordSignBytes(signed, network), devs[signer]);

    assert.deepEqual(Object.keys(devs).filter(verifies), [name]);
  }
});

test("evidence is valid only as it was signed", () => {
  const evidence = records.flatMap(({ record }) => record.doubleSign ?? []);
  assert.equal(evidence.length, 2);

  for (const valid of evidence) {
    client.verifyDoubleSign(valid, network);
    client.verifyDoubleSign(valid, network.toUpperCase());
    assert.throws(() => client.verifyDoubleSign(valid, labels.tea), client.VerificationError);

    const forgeries = [
      { second: valid.first },
      { second: { ...valid.first, validRound: 77 } },
      { first: { ...valid.first, block: labels.tea } },
      { second: { ...valid.second, signature: valid.first.signature } },
      { validator: devs.dev0 },
      { height: valid.height + 1 },
      { round: valid.round + 1 },
      { kind: valid.kind === "prevote" ? "precommit" : "prevote" },
      { kind: "candidate" },
    ];
    for (const change of forgeries) {
      assert.throws(() => client.verifyDoubleSign({ ...valid, ...change }, network), client.VerificationError);
    }
  }
});

test("labels and dev names have Go's accounts", () => {
  for (const [label, account] of Object.entries(labels)) assert.equal(client.accountOf(label), account);

  for (const [name, account] of Object.entries(devs)) {
    assert.equal(client.parseAccount(name), account);
    assert.equal(client.devName(account), name);
  }
  for (const name of ["dev100", "dev01", "dev", "dev-1"]) assert.throws(() => client.devKey(name), TypeError);
});

test("each error has the name of its class", () => {
  const classes = Object.entries(client).filter(([, value]) => value?.prototype instanceof Error);

  assert(classes.length >= 4);
  for (const [name, Class] of classes) assert.equal(new Class().name, name);
});

test("dataText returns one line only", () => {
  const decode = (text) => client.dataText(Buffer.from(text).toString("hex"));

  for (const text of ["", "a\u3000b\u00a0c\u200d"]) assert.equal(decode(text), text);
  for (const text of ["a\n", "\r", "\t"]) assert.equal(decode(text), undefined);
});

test("a public key is a canonical point of large order", () => {
  const noPoint = "cafe".padEnd(64, "0");
  const smallOrder = "01".padEnd(64, "0");
  const notCanonical = `f0${"ff".repeat(30)}7f`;

  assert.deepEqual([noPoint, smallOrder, notCanonical, devs.dev0].filter(client.isPublicKey), [devs.dev0]);
});
