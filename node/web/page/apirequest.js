// The request of a form in the API view. It stays text from the form to the node, and so does the response.
import { messageOf } from "./failover.js";
import { compactJSON } from "./jsontext.js";
import { httpAddress, websocketAddress } from "./connect.js";
import { node } from "./live.js";
import { t } from "./text.js";
import { findAccount } from "./ui.js";

/** @typedef {{ name: string, type: string }} Field An argument, with its type in the schema. */

/**
 * @callback Receiver
 * @param {string} text a response, an event, or why there is none
 * @param {boolean} failed
 * @returns {void}
 */

/**
 * Leaves a text that is no account to the node, whose error the view is there to show.
 * @param {string} text
 */
function accountOrText(text) {
  try {
    return findAccount(text);
  } catch {
    return text;
  }
}

/**
 * @param {Field} field
 * @param {string} text
 */
function encodeValue({ name, type }, text) {
  if (type === "string") return JSON.stringify(name === "account" ? accountOrText(text) : text);

  try {
    JSON.parse(text);
  } catch (error) {
    throw new Error(`${name}: ${messageOf(error)}`, { cause: error });
  }

  return compactJSON(text);
}

/**
 * Returns the request of a form as one line. It throws if a value is not JSON.
 * @param {string} op
 * @param {Field[]} fields
 * @param {FormData} values
 */
export function requestText(op, fields, values) {
  const args = fields.flatMap((field) => {
    const text = /** @type {string} */ (values.get(field.name)).trim();
    return text ? `"${field.name}":${encodeValue(field, text)}` : [];
  });

  return args.length ? `{"op":"${op}","args":{${args.join(",")}}}` : `{"op":"${op}"}`;
}

/**
 * Sends a request over HTTP, and returns a function that stops receiving.
 * @param {string} request
 * @param {Receiver} receive
 */
export function postRequest(request, receive) {
  let isStopped = false;

  /** @type {Receiver} */
  const end = (text, failed) => {
    if (!isStopped) receive(text, failed);
    isStopped = true;
  };

  const post = async () => {
    const response = await fetch(httpAddress, { method: "POST", body: request });
    const text = await response.text();
    end(text || `status ${response.status}`, !response.ok); // a proxy may send no body
  };
  post().catch((error) => end(messageOf(error), true));

  // Only the page's main connection detects a silent network.
  const stopWatching = node.subscribe((main) => main || end(t("responseLost"), true));

  return () => {
    isStopped = true;
    stopWatching();
  };
}

/**
 * Sends a request over a websocket of its own, and returns a function that closes it.
 * @param {string} request
 * @param {Receiver} receive
 */
export function streamRequest(request, receive) {
  const socket = new WebSocket(websocketAddress);
  socket.onopen = () => socket.send(request);
  socket.onmessage = ({ data }) => receive(data, JSON.parse(data).status >= 300);
  socket.onclose = ({ reason }) => receive(reason || "the connection has ended", true);

  return () => {
    socket.onclose = null;
    socket.close();
  };
}
