// Each operation with a form, its response, and as a program.
import { useEffect, useRef, useState } from "./vendor.js";
import { connect } from "./client.js";
import { exampleOf } from "./examples.js";
import { fetchJSON, node } from "./live.js";
import { t } from "./text.js";
import { Card, Copy, Pending, html, useNode } from "./ui.js";

/** Reads the operations from the node's schemas: those of HTTP in their order, then those of the websocket alone. */
async function loadOperations() {
  const [http, websocket] = await Promise.all(["openapi.json", "asyncapi.json"].map(fetchJSON));
  const { schemas } = websocket.components;
  const resolve = (schema) => (schema.$ref ? schemas[schema.$ref.split("/").at(-1)] : schema);

  const overHTTP = http.paths["/"].post.requestBody.content["application/json"].schema.oneOf.map(resolve);
  const all = Object.values(schemas).filter((schema) => schema.properties?.op);

  return [...new Set([...overHTTP, ...all])].map((request) => {
    const { op, args } = request.properties;
    const { properties = {}, required = [] } = args.anyOf?.[0] ?? args; // the second choice is null
    const fields = Object.entries(properties).map(([name, schema]) => (
      { name, type: resolve(schema).type, required: required.includes(name) }
    ));

    return { op: op.enum[0], fields, needsConnection: !overHTTP.includes(request) };
  });
}

function readArguments(fields, form) {
  const args = {};
  for (const { name, type } of fields) {
    const text = form.elements[name].value.trim();
    try {
      if (text) args[name] = type === "string" ? text : JSON.parse(text);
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
  <${Operations} />`;

function Operations() {
  const { data, error } = useNode(loadOperations);
  if (!data) return html`<${Pending} error=${error} />`;

  return html`<${Card}>${data.map((operation) => html`<${Operation} key=${operation.op} ...${operation} />`)}<//>`;
}

/** Each opening loads a new example. */
function Operation({ op, ...form }) {
  const [open, setOpen] = useState(false);

  return html`
    <details class="operation" onToggle=${(e) => setOpen(e.currentTarget.open)}>
      <summary><code>${op}</code> <span>${t(`op.${op}`)}</span></summary>
      ${open && html`<${Example} op=${op} ...${form} />`}
    </details>`;
}

function Example({ op, ...form }) {
  const { data, error } = useNode((client) => exampleOf(client, op));
  if (!data) return html`<${Pending} error=${error} />`;

  const missing = typeof data === "string";
  return html`
    ${missing && html`<p class="no-example">${t(data)}</p>`}
    <${Request} op=${op} ...${form} example=${missing ? {} : data} />`;
}

function Control({ name, type, required, value }) {
  if (type === "boolean") {
    const options = ["", "true", "false"];
    return html`
      <select name=${name}>${options.map((text) => html`<option selected=${text === `${value}`}>${text}<//>`)}<//>`;
  }

  const common = { name, required, autocomplete: "off", spellcheck: false };
  if (name === "pool") return html`<textarea ...${common} rows="8" defaultValue=${JSON.stringify(value, null, 2)} />`;
  return html`<input ...${common} defaultValue=${type === "string" ? value : JSON.stringify(value)} />`;
}

const longest = 20_000; // characters of a response that are shown

function Request({ op, fields, needsConnection, example }) {
  const [args, setArgs] = useState(example);
  const [response, setResponse] = useState(null);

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
      const next = readArguments(fields, event.currentTarget);
      const client = needsConnection ? await reconnect() : node.value; // the page's websocket must keep its state
      show(await client.call(op, next));
    } catch (error) {
      show({ status: error.status, error: error.message }, true);
    }
  };

  const change = (event) => {
    try {
      setArgs(readArguments(fields, event.currentTarget));
    } catch {
      // a value is half typed
    }
  };

  return html`
    ${needsConnection && html`<p>${t("needsConnection")}</p>`}
    <form class="fields" onSubmit=${submit} onInput=${change}>
      ${fields.map((a) => html`
        <label key=${a.name} class=${a.type === "string" || a.name === "pool" ? "long" : ""}>
          <code>${a.name}</code><${Control} ...${a} value=${example[a.name]} />
        </label>`)}
      <button class="button primary" disabled=${!node.value}>${t("send")}</button>
    </form>
    <p class="copies">
      ${t("copyAs")}
      ${Object.entries(programs).map(([name, write]) => (name !== "curl" || !needsConnection) && html`
        <${Copy} key=${name} text=${write(op, args)} label="${t("copyAs")} ${name}">${name}<//>`)}
    </p>
    ${response && html`<pre tabindex="0" class=${response.failed && "bad"} aria-live="polite">${response.text}</pre>`}`;
}
