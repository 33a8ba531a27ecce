// "Change this block": the browser edits its copy of a record, and repeats the checks of a node. It sends nothing.
import { computed, useState } from "./vendor.js";
import {
  VerificationError, certifiedStake, headerHash, isQuorum, pathRoot, recordId, recordSignBytes, verifySignature,
} from "./client.js";
import { firstCounted, loadRecords } from "./block.js";
import { Heading, Pager, blockLink, offsetOf } from "./layout.js";
import { head } from "./live.js";
import { short } from "./shortids.js";
import { number, t } from "./text.js";
import { Card, Pending, Summary, Verdict, html, kindOf, useNode } from "./ui.js";

/** @import { Client, Item, Proof } from "./client.js" */
/** @import { Fields } from "./records.js" */
/** @typedef {Item & Fields & {id: string}} BlockRecord */
/** @typedef {{name: string, holds?: boolean, note: string, before?: string, after?: string}} Check */

/** @param {Fields} record */
const editedField = (record) => (record.amount === undefined ? "bpm" : "amount");

/** @param {Fields} record */
const isEditable = (record) => record[editedField(record)] !== undefined && kindOf(record) !== "cancel";

/**
 * Returns undefined for what a record cannot hold. It accepts the full-width digits of Chinese keyboards.
 * @param {string} text
 */
function parseAmount(text) {
  const digits = text.normalize("NFKC").trim().replace(/,(?=\d{3}\b)/g, "");
  return /^\d+$/.test(digits) && Number.isSafeInteger(Number(digits)) ? Number(digits) : undefined;
}

/** @param {{id: string, page?: string}} props */
export function ChangeBlock({ id, page }) {
  const height = Number(id);
  const { data, error } = useNode(async (client) => {
    const { header, set } = await client.verifyBlock(height);
    const total = header.records - firstCounted();
    const { offset, items } = await loadRecords(client, height, offsetOf(page, total));
    const records = items.filter(isEditable);

    return { set, offset, total, records, numbers: records.map((record) => offset + items.indexOf(record) + 1) };
  }, page);

  return html`
    <${Heading} title=${t("changeBlock")} lead=${t("changeLead")} facts=${[blockLink(height)]} />
    ${!data ? html`<${Pending} error=${error} />` : html`
      <${Pager} route="change/${height}" requested=${page} offset=${data.offset} total=${data.total} />
      ${data.records.length > 0
        ? html`<${Editor} key=${data.offset} height=${height} ...${data} />`
        : html`<${Card}><p>${t("nothingToChange")} <a href="#/blocks">${t("otherBlock")}</a></p><//>`}`}`;
}

/**
 * Loads the verified path from a record to its block, and the parent's hash in the next block.
 * @param {Client} client
 * @param {BlockRecord} record
 * @param {number} height
 */
async function loadOriginal(client, record, height) {
  const proof = await client.verifyRecord(record.id);
  if (recordId(record) !== record.id || proof.header.height !== height) {
    throw new VerificationError(`record ${record.id} is not in block ${height}`);
  }

  const next = height < head.value ? await client.verifyBlock(height + 1) : undefined;
  return { proof, link: next?.header.prev };
}

/** @param {{height: number, records: BlockRecord[], numbers: number[], set: Proof["validators"]}} props */
function Editor({ height, records, numbers, set }) {
  const [index, setIndex] = useState(0);
  const [typed, setTyped] = useState(/** @type {string | null} */ (null));
  const record = records[index];

  // Reading the head itself would verify all signatures again for each new block.
  const [hasNext] = useState(() => computed(() => height < head.value));
  const { data, error } = useNode((client) => loadOriginal(client, record, height), index, hasNext.value);

  const field = editedField(record);
  const text = typed ?? String(record[field]);
  const value = parseAmount(text);

  /** @param {{currentTarget: HTMLSelectElement}} event */
  const choose = ({ currentTarget }) => {
    setIndex(currentTarget.selectedIndex);
    setTyped(null);
  };

  /** @param {{currentTarget: HTMLInputElement}} event */
  const edit = ({ currentTarget }) => setTyped(currentTarget.value);

  return html`
    <${Card}>
      <div class="fields editor">
        ${records.length > 1 && html`
          <label>${t("record")}<select name="record" onChange=${choose}>${records.map((r, i) => html`
            <option value=${i}>${number(numbers[i])}. ${t(`type.${kindOf(r)}`)}</option>`)}
          </select></label>`}
        <p><${Summary} record=${record} /></p>
        <label>
          ${t(field)}
          <input name="changed" inputmode="numeric" autocomplete="off" value=${text} onInput=${edit}
            aria-invalid=${value === undefined} />
        </label>
        <button class="button" disabled=${typed === null} onClick=${() => setTyped(null)}>${t("undo")}</button>
      </div>
      ${value === undefined && html`<p role="alert">${t("badAmount", { most: number(Number.MAX_SAFE_INTEGER) })}</p>`}
    <//>
    ${data?.proof.id !== record.id
      ? html`<${Pending} error=${error} />`
      : value !== undefined && html`<${Checks} list=${checksOf({ ...record, [field]: value }, { ...data, set })} />`}`;
}

/**
 * Computes the hashes and verifies the signatures of the block with this record in place of the original.
 * @param {BlockRecord} record
 * @param {{proof: Proof, set: Proof["validators"], link?: string}} original
 * @returns {Check[]}
 */
function checksOf(record, { proof, set, link }) {
  const { network, height } = proof.header;
  const id = recordId(record);
  const header = { ...proof.header, recordsRoot: pathRoot({ ...proof, id }) ?? "" };
  const hash = headerHash(header);

  const signer = record.sender ?? record.author ?? record.session ?? "";
  const stake = certifiedStake(network, set, header, { ...proof.certificate, block: hash });
  const counts = { n: stake.signers.length, total: proof.certificate.signatures.length };

  /** @type {(before: string, after: string) => Partial<Check>} */
  const compare = (before, after) => ({ before, after, holds: before === after });

  return [
    { name: t("recordHash"), note: t("recordHashNote"), ...compare(proof.id, id) },
    { name: t("recordsRoot"), note: t("recordsRootNote"), ...compare(proof.header.recordsRoot, header.recordsRoot) },
    { name: t("blockHash"), note: t("blockHashNote"), ...compare(proof.certificate.block, hash) },
    {
      name: t("nextLink"),
      note: t(link ? "nextLinkNote" : "noNextBlock", { height: number(height + 1) }),
      ...(link && compare(link, hash)),
    },
    {
      name: t("senderSignature"),
      note: t(record.signature ? "senderSignatureNote" : "noSignature"),
      ...(record.signature && { holds: verifySignature(record.signature, recordSignBytes(record, network), signer) }),
    },
    { name: t("validatorSignatures"), note: t("validatorSignaturesNote", counts), holds: isQuorum(stake) },
  ];
}

/** @param {{list: Check[]}} props */
function Checks({ list }) {
  const isIntact = list.every((check) => check.holds !== false);

  return html`
    <div class="checks">
      <${Verdict} good=${isIntact}>${t(isIntact ? "blockIntact" : "blockBroken")}<//>
      <ol class="three">${list.map((check) => html`<${CheckCard} ...${check} />`)}</ol>
    </div>`;
}

/** @param {Check} props */
function CheckCard({ name, holds, note, before, after }) {
  const tone = holds ? "good" : "bad";

  return html`
    <li class="card" data-holds=${holds}>
      <header>
        <h2>${name}</h2>
        ${holds !== undefined && html`<b class=${tone}>${t(holds ? "holds" : "broken")}</b>`}
      </header>
      <p>${note}</p>
      ${before && html`
        <dl>
          <div><dt>${t("inChain")}</dt><dd><code title=${before}>${short(before)}</code></dd></div>
          <div><dt>${t("inCopy")}</dt><dd><code class=${tone} title=${after}>${short(after ?? "")}</code></dd></div>
        </dl>`}
    </li>`;
}
