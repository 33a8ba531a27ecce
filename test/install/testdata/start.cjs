// Starts and closes a network. An argument selects the program.
const { startNetwork } = require("posnet-client/testing");

startNetwork(null, { program: process.argv[2] }).then((network) => network.close());
