// Each operation with a form, its response, and as a program.
import { useEffect, useRef, useState } from "./vendor.js";
import { connect } from "./client.js";
import { exampleOf } from "./examples.js";
import { node } from "./live.js";
import { t } from "./text.js";
import { Card, Copy, Pending, html, useNode } from "./ui.js";

// The arguments of each operation, "!" after those that are required.
const operations = {
  status: "",
  merge: "pool! details",
  pool: "offset limit ids times",
  record: "id! times minHeight",
  blocks: "start limit items ids times certified minHeight",
  block: "height offset limit items ids times certified minHeight hash",
  proof: "id! minHeight",
  balance: "account! minHeight",
  history: "account! cursor limit minHeight",
  events: "account validator kinds from to newest limit cursor minHeight",
  winners: "height limit empty minHeight",
  draw: "height limit",
  fairness: "",
  validators: "height",
  stakes: "from to limit",
  staking: "minHeight",
  delegations: "account! minHeight",
  peers: "",
  evidence: "",
  genesis: "",
  handovers: "from limit",
  subscribe: "topics! from account validator kinds",
  unsubscribe: "topics!",
  join: "balance! bpm! lease token",
  leave: "token!",
  challenge: "",
  faults: "network! challenge! signature! test disconnect delay duration equivocate withhold censor cut notices",
  mine: "network! challenge! signature! height! duration absent",
};
const flags = [
  "details", "ids", "times", "items", "certified", "empty", "newest", "lease", "equivocate", "withhold", "censor",
];

// All others are JSON: numbers and lists.
const texts = ["id", "account", "validator", "hash", "cursor", "token", "network", "challenge", "signature", "test"];

const argumentsOf = (op) =>
  operations[op].split(" ").filter(Boolean).map((text) => ({ name: text.replace("!", ""), required: text.endsWith("!") }));

/** These change the state of a websocket, so they do not use that of the page. */
const ofConnection = ["subscribe", "unsubscribe", "join", "leave"];

function readArguments(op, form) {
  const args = {};
  for (const { name } of argumentsOf(op)) {
    const text = form.elements[name].value.trim();
    try {
      if (text) args[name] = texts.includes(name) ? text : JSON.parse(text);
    } catch (error) {
      throw new Error(`${name}: ${error.message}`);
    }
  }

  return args;
}

const url = new URL("./", import.meta.url).href;

const programs = {
  curl: (op, args) => `curl ${url} -d '${JSON.stringify(Object.keys(args).length ? { op, args } : { op }).replaceAll("'", "'\\''")}'`,
  Go: (op, args) => `c, err := client.Dial(ctx, "${new URL(url).host}", client.Options{})
if err != nil {
\treturn err
}
defer c.Close()
var response map[string]any
err = c.Do(ctx, "${op}", json.RawMessage(\`${JSON.stringify(args).replaceAll("`", "\\u0060")}\`), &response)`,
  JavaScript: (op, args) => `import { connect } from "${url}client.js";
const node = await connect();
console.log(await node.call("${op}", ${JSON.stringify(args)}));`,
};

export const Api = () => html`
  <div class="heading">
    <h1>API</h1>
    <p class="lead">${t("apiLead")}</p>
    <p class="lead"><code>${programs.curl("status", {})}</code></p>
    <p class="buttons">
      <a class="button" href="openapi.json">openapi.json</a>
      <a class="button" href="asyncapi.json">asyncapi.json</a>
    </p>
  </div>
  <${Card}>${Object.keys(operations).map((op) => html`<${Operation} key=${op} op=${op} />`)}<//>`;

/** Each opening loads a new example. */
function Operation({ op }) {
  const [open, setOpen] = useState(false);

  return html`
    <details class="operation" onToggle=${(e) => setOpen(e.currentTarget.open)}>
      <summary><code>${op}</code> <span>${t(`op.${op}`)}</span></summary>
      ${open && html`<${Example} op=${op} />`}
    </details>`;
}

function Example({ op }) {
  const { data, error } = useNode((client) => exampleOf(client, op));
  if (!data) return html`<${Pending} error=${error} />`;

  const missing = typeof data === "string";
  return html`
    ${missing && html`<p class="no-example">${t(data)}</p>`}
    <${Request} op=${op} example=${missing ? {} : data} />`;
}

function Control({ name, required, value }) {
  if (flags.includes(name)) {
    const options = ["", "true", "false"];
    return html`
      <select name=${name}>${options.map((text) => html`<option selected=${text === `${value}`}>${text}<//>`)}<//>`;
  }

  const common = { name, required, autocomplete: "off", spellcheck: false };
  if (name === "pool") return html`<textarea ...${common} rows="8" defaultValue=${JSON.stringify(value, null, 2)} />`;
  return html`<input ...${common} defaultValue=${texts.includes(name) ? value : JSON.stringify(value)} />`;
}

const longest = 20_000; // characters of a response that are shown

function Request({ op, example }) {
  const [args, setArgs] = useState(example);
  const [response, setResponse] = useState(null);
  const own = ofConnection.includes(op);

  const connection = useRef(null); // a promise, so that one that is still opening can be closed
  const disconnect = () => connection.current?.then((client) => client.close(), () => {});
  useEffect(() => disconnect, []);

  const show = (value, failed) => {
    const text = JSON.stringify(value ?? {}, null, 2);
    setResponse({ failed, text: text.length > longest ? `${text.slice(0, longest)}…` : text });
  };

  const reconnect = async () => {
    disconnect();
    connection.current = connect();
    return Object.assign(await connection.current, { onevent: (event) => show(event) });
  };

  const submit = async (event) => {
    event.preventDefault();
    try {
      const next = readArguments(op, event.currentTarget);
      const client = own ? await reconnect() : node.value;
      show(await client.call(op, next));
    } catch (error) {
      show({ status: error.status, error: error.message }, true);
    }
  };

  const change = (event) => {
    try {
      setArgs(readArguments(op, event.currentTarget));
    } catch {
      // a value is half typed
    }
  };

  return html`
    ${own && html`<p>${t("needsConnection")}</p>`}
    <form class="fields" onSubmit=${submit} onInput=${change}>
      ${argumentsOf(op).map((a) => html`
        <label key=${a.name} class=${texts.includes(a.name) || a.name === "pool" ? "long" : ""}>
          <code>${a.name}</code><${Control} ...${a} value=${example[a.name]} />
        </label>`)}
      <button class="button primary" disabled=${!node.value}>${t("send")}</button>
    </form>
    <p class="copies">
      ${t("copyAs")}
      ${Object.entries(programs).map(([name, write]) => (name !== "curl" || !own) && html`
        <${Copy} key=${name} text=${write(op, args)} label="${t("copyAs")} ${name}">${name}<//>`)}
    </p>
    ${response && html`<pre tabindex="0" class=${response.failed && "bad"} aria-live="polite">${response.text}</pre>`}`;
}
