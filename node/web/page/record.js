// One record: its state, its fields and its JSON.
import { useState } from "./vendor.js";
import { Facts, Heading, blockLink, dateAndTime, tokens } from "./layout.js";
import { node, second, status } from "./live.js";
import { clean, number, t } from "./text.js";
import { multilineText } from "./transfers.js";
import {
  Card, Copy, Hash, Participant, Pending, Progress, Summary, Verdict, accountName, download, explain, html, kindOf,
  useNode,
} from "./ui.js";
import { WaitButton } from "./waitbutton.js";

/** @import { FieldName, Fields } from "./records.js" */

/** @param {string} id */
const account = (id) => html`${accountName(id)} <a href="#/account/${id}"><code>${id}</code></a>`;

/** @param {string} id */
const validator = (id) => html`<${Participant} id=${id} />`;

/** @param {string} text */
const hash = (text) => html`<${Hash} text=${text} />`;

/**
 * A stranger chose the bytes, so they are never markup or a link.
 * @param {{hex: string}} props
 */
function Data({ hex }) {
  const [asHex, setAsHex] = useState(false);
  const text = multilineText(hex);
  const isText = text !== undefined && !asHex;

  return html`
    <pre class="record-data" tabindex="0">${isText ? text : hex}</pre>
    <small>${t(isText ? "bytesAsText" : "bytesAsHex", { n: number(hex.length / 2) })} </small>
    ${text !== undefined && html`
      <button class="copy" onClick=${() => setAsHex(!asHex)}>${t(asHex ? "showText" : "showHex")}</button>`}`;
}

/**
 * How to show each field, in order.
 * @type {{[Field in FieldName]?: (value: NonNullable<Fields[Field]>) => unknown}}
 */
const formats = {
  sender: account,
  receiver: account,
  author: account,
  session: (id) => html`<${Participant} id=${id} guest />`,
  validator,
  name: clean,
  amount: tokens,
  all: () => t("wholeAmount"),
  stake: number,
  commissionPercent: (n) => `${n}%`,
  maintenance: (on) => t(on ? "yes" : "no"),
  balance: number,
  bpm: number,
  data: (hex) => html`<${Data} hex=${hex} />`,
  doubleSign: (s) => html`
    ${validator(s.validator)} · <a href="#/slash/${s.validator}">${t("showEvidence")}</a>`,
  height: (height) => (height ? blockLink(height) : t("genesis")),
  certificate: (c) => html`<span class="names">${c.signatures.map((s) => validator(s.validator))}</span>`,
  excused: (keys) => html`<span class="names">${keys.map(validator)}</span>`,
  t: (seconds) => (Number(seconds) ? dateAndTime(1000 * Number(seconds)) : t("byProposer")),
  nonce: number,
  vrfKey: hash,
  signature: hash,
};

/**
 * @template {FieldName} Field
 * @param {Fields} record
 * @param {Field} name
 */
function field(record, name) {
  const value = record[name] ?? null;
  return value !== null && [t(`field.${name}`), formats[name]?.(value)];
}

/** @param {{record: Fields}} props */
function Details({ record }) {
  const names = /** @type {FieldName[]} */ (Object.keys(formats));
  const fields = kindOf(record) === "cancel" ? { ...record, bpm: undefined } : record;

  // A JavaScript number has too few digits for t.
  const json = JSON.stringify({ ...record, time: undefined }, null, 2).replace(/"t": [^,\n]+/, `"t": ${record.time}`);

  return html`
    <${Card} title=${t("details")}><${Facts} list=${names.map((name) => field(fields, name))} /><//>
    <${Card} title="JSON" action=${html`<${Copy} text=${json} label=${t("copyJson")}>${t("copyJson")}<//>`}>
      <pre tabindex="0">${json}</pre>
    <//>`;
}

/** @param {{id: string, height: number}} props */
function Proof({ id, height }) {
  const [error, setError] = useState(null);
  const [isWaiting, setWaiting] = useState(false);
  const file = `proof-${id.slice(0, 8)}.json`;

  const save = async () => {
    setError(null);
    setWaiting(true);
    await node.value?.proofFile(id).then((text) => download(file, text), setError);
    setWaiting(false);
  };

  return html`
    <p>${t("finalIn")} ${blockLink(height)}</p>
    <p>
      <${WaitButton} isWaiting=${isWaiting} waitingText=${t("checking")} disabled=${!node.value} onClick=${save}>
        ${t("downloadProof")}
      <//>
    </p>
    <p>${t("proofHelp")} <code>posnet proof --check ${file} --network ${status.value?.networkId ?? "ID"}</code></p>
    ${error && html`<${Pending} error=${error} />`}`;
}

/** @param {{id: string}} props */
export function RecordView({ id }) {
  const [final, setFinal] = useState(false);
  const { data, error } = useNode(async (client) => {
    const found = await client.call("record", { id, times: true });
    setFinal(found.state === "committed");
    return found;
  }, final || second.value);
  if (!data) return html`<${Heading} title=${t("record")} /><${Pending} error=${error} />`;

  const { record, state } = data;
  const reason = state !== "committed" && data.reason && explain({ message: data.reason, reason: data.reasonCode });
  const isSystem = record?.type === "signers" || record?.type === "evidence"; // they are never in a pool

  return html`
    <${Heading} facts=${[t("record"), hash(id)]} title=${t(record ? `type.${kindOf(record)}` : "record")}
      lead=${record && html`<${Summary} record=${record} />`} />
    <${Card}>
      ${state === "dropped" && html`<${Verdict}>${t("dropped")} ${reason}<//>`}
      ${state !== "dropped" && !isSystem && html`<${Progress} state=${state} />`}
      ${state === "pooled" && reason && html`<p>${reason}</p>`}
      ${state === "committed" && html`<${Proof} id=${id} height=${data.height} />`}
    <//>
    ${record && html`<${Details} record=${record} />`}`;
}
