// A suite that attaches, but takes no turn, keeps its changes.
import { before, test } from "node:test";
import { startNetwork } from "posnet-client/testing";

let network;
before(async (file) => (network = await startNetwork(file, { attach: true })));

test("seeds the chain", () => network.client.mint("label:seed", 77));
