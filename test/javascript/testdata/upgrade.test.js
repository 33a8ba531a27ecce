import assert from "node:assert/strict";
import { once } from "node:events";
import http from "node:http";
import { test } from "node:test";
import { connect } from "posnet-client";
import { open, urls } from "./fixture.js";

test("behind a proxy that forwards only plain HTTP, the error names the cause", async (t) => {
  const proxy = http.createServer((request, response) => {
    const headers = { ...request.headers, connection: "close" };
    delete headers.upgrade;

    const url = `http://${urls[0]}${request.url}`;
    http.get(url, { headers }, (reply) => reply.pipe(response.writeHead(reply.statusCode)));
  });
  await once(proxy.listen(0, "127.0.0.1"), "listening");
  t.after(() => proxy.close());

  const address = `127.0.0.1:${proxy.address().port}`;
  await assert.rejects(connect(address), { name: "ConnectionError", message: /proxy.*Upgrade/ });

  const reason = new Promise((resolve) => void open(t, address).follow({ onwait: resolve }).next());
  assert.match(await reason, /proxy.*Upgrade/);
});
