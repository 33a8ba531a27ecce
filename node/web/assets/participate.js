// The views with which users take part in a network.
export { Join } from "./join.js";
export { GetTokens, Wallet } from "./wallet.js";
