// Keeps this URL for the programs that import it. The page and the client do not.
export { websocketURL } from "./connection.js";
