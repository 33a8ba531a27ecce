// Programs that send a request of the API view unchanged, and print the response. They need no library.
// Their lines are listed one by one, because the node removes the indentation of templates.
import { httpAddress, websocketAddress } from "./connect.js";

/** @typedef {Record<string, (request: string) => string>} Programs By language. A request is one line of JSON. */

/** @param {string} text */
const shellString = (text) => `'${text.replaceAll("'", "'\\''")}'`;

/** @param {string} text */
const javaScriptString = (text) => `'${text.replace(/['\\]/g, "\\$&")}'`;

/**
 * A raw string of Go can contain neither a backtick nor a byte order mark.
 * @param {string} text
 */
const goString = (text) => `\`${text.replaceAll("`", '` + "`" + `').replaceAll("\ufeff", '` + "\\ufeff" + `')}\``;

/** @type {Programs} */
export const httpPrograms = {
  // It has no comment, which an interactive zsh would run as a command.
  curl: (request) => `curl --fail-with-body ${shellString(httpAddress)} -d ${shellString(request)}`,

  Go: (request) => [
    "// Save this as main.go, and run: go run main.go",
    "package main",
    "",
    "import (",
    '\t"io"',
    '\t"log"',
    '\t"net/http"',
    '\t"os"',
    '\t"strings"',
    ")",
    "",
    "func main() {",
    `\trequest := ${goString(request)}`,
    `\tresponse, err := http.Post(${goString(httpAddress)}, "application/json", strings.NewReader(request))`,
    "\tif err != nil {",
    "\t\tlog.Fatal(err)",
    "\t}",
    "\tdefer response.Body.Close()",
    "",
    "\tif _, err := io.Copy(os.Stdout, response.Body); err != nil {",
    "\t\tlog.Fatal(err)",
    "\t}",
    "\tif response.StatusCode >= 300 {",
    "\t\tlog.Fatal(response.Status)",
    "\t}",
    "}",
    "",
  ].join("\n"),

  JavaScript: (request) => [
    "// Run this in the console of the node's page, or with Node.",
    `fetch(${javaScriptString(httpAddress)}, {`,
    "  method: 'POST',",
    `  body: ${javaScriptString(request)},`,
    "}).then(async (response) => {",
    "  const text = await response.text();",
    "  if (!response.ok) throw new Error(`status ${response.status}: ${text}`);",
    "  console.log(text);",
    "});",
    "",
  ].join("\n"),
};

/** @type {Programs} Neither curl nor the standard library of Go can send over a websocket. */
export const websocketPrograms = {
  JavaScript: (request) => [
    "// Run this in the console of the node's page, or with Node.",
    `var socket = new WebSocket(${javaScriptString(websocketAddress)});`,
    `socket.onopen = ({ target }) => target.send(${javaScriptString(request)});`,
    "socket.onmessage = ({ data }) => {",
    "  if (JSON.parse(data).status >= 300) throw new Error(data);",
    "  console.log(data);",
    "};",
    "socket.onerror = socket.onclose = ({ reason }) => {",
    "  throw new Error(reason || 'the connection has ended');",
    "};",
    "",
  ].join("\n"),
};
