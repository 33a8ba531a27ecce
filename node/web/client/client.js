// The client of posnet. It connects, signs and verifies; client.d.ts has its types. In a web page:
//
//   import { Network } from "http://localhost:9000/client.js";
//   const network = new Network();
//   console.log(await network.transfer("dev0", "dev1", 50));
//
// For Node and bundlers, install the archive posnet-client-VERSION.tgz of a release with npm.
//
// This module only lists the exports. The modules that it names must not import it, except for types.
export * from "./protocol.js";
export { accountOf, devKey, devName, isPublicKey, parseAccount } from "./accounts.js";
export { Client, connect } from "./connection.js";
export * from "./doublesign.js";
export { ConnectionError, RejectedError, ResetError } from "./failover.js";
export { Network } from "./network.js";
export { dataText } from "./transfers.js";
