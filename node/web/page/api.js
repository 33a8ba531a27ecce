// Each operation with a form, its response, and as a program.
import { useEffect, useRef, useState } from "./vendor.js";
import { postRequest, requestText, streamRequest } from "./apirequest.js";
import { exampleOf } from "./examples.js";
import { indentJSON } from "./jsontext.js";
import { fetchJSON, node } from "./live.js";
import { httpPrograms, websocketPrograms } from "./programs.js";
import { t } from "./text.js";
import { Card, CopyButton, Pending, html, useNode } from "./ui.js";
import { WaitButton } from "./waitbutton.js";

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

export const Api = () => html`
  <div class="heading">
    <h1>API</h1>
    <p class="lead">${t("apiLead")}</p>
    <p class="lead"><code>${httpPrograms.curl('{"op":"status"}')}</code></p>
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

/** A proxy or a lost connection gives a text that is not JSON. */
function responseText(text) {
  const start = text.slice(0, longest + 1);
  const shown = text.startsWith('{"') ? indentJSON(start) : start;

  return shown.length > longest ? `${shown.slice(0, longest)}…\n\n${t("responseCut")}` : shown;
}

function Request({ op, fields, needsConnection, example }) {
  const form = useRef(null);
  const [formError, setFormError] = useState(null);
  const [response, setResponse] = useState(null);
  const [isWaiting, setWaiting] = useState(false);

  const stopReceiving = useRef(() => {});
  useEffect(() => () => stopReceiving.current(), []);

  /** Returns the request that the form has at this moment. Otherwise it shows what is wrong, and returns undefined. */
  const readRequest = () => {
    setFormError(null);
    try {
      return form.current.reportValidity() ? requestText(op, fields, new FormData(form.current)) : undefined;
    } catch (error) {
      setFormError({ failed: true, text: error.message });
    }
  };

  const submit = (event) => {
    event.preventDefault();
    const request = readRequest();
    if (!request) return;

    const send = needsConnection ? streamRequest : postRequest;
    stopReceiving.current();
    setResponse(null);
    setWaiting(true);

    stopReceiving.current = send(request, (text, failed) => {
      setResponse({ failed, text: responseText(text) });
      setWaiting(false);
    });
  };

  const readProgram = (write) => {
    const request = readRequest();
    return request && write(request);
  };

  const shown = formError ?? response;
  return html`
    ${needsConnection && html`<p>${t("needsConnection")}</p>`}
    <form class="fields" ref=${form} onSubmit=${submit}>
      ${fields.map((a) => html`
        <label key=${a.name} class=${a.type === "string" || a.name === "pool" ? "long" : ""}>
          <code>${a.name}</code><${Control} ...${a} value=${example[a.name]} />
        </label>`)}
      <${WaitButton} isPrimary isWaiting=${isWaiting} disabled=${!node.value}>${t("send")}<//>
    </form>
    <p class="copies">
      ${t("copyAs")}
      ${Object.entries(needsConnection ? websocketPrograms : httpPrograms).map(([name, write]) => html`
        <${CopyButton} key=${name} read=${() => readProgram(write)} label="${t("copyAs")} ${name}">${name}<//>`)}
    </p>
    ${shown && html`<pre tabindex="0" class=${shown.failed && "bad"} aria-live="polite">${shown.text}</pre>`}`;
}
