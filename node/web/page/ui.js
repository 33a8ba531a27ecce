// Parts that the views share. Behind each chart is a table.
import { computed, h, htm, signal, useEffect, useRef, useState } from "./vendor.js";
import { findValidator, isLabel } from "./accounts.js";
import { blocks, node, staking, status, validators } from "./live.js";
import { ConnectionError, GENESIS, VerificationError, devName, isKeyed, parseAccount, recordId } from "./client.js";
import { hasStatus } from "./failover.js";
import { guestColor, guestName } from "./names.js";
import { short } from "./shortids.js";
import { clean, compose, hasText, language, number, t, withoutHexPrefix } from "./text.js";

/** @import { Client, StakingValidator, ValidatorStatus } from "./client.js" */

export const html = htm.bind(h);

/** @type {<T>(list: T[], value: (item: T) => number) => number} */
export const sum = (list, value) => list.reduce((total, item) => total + value(item), 0);

/** Two thirds of a stake. A quorum has more: isQuorum decides that. */
export const twoThirds = (total) => (2 * total) / 3;

const retryDelay = 1000; // milliseconds

/** The number of loads that have failed, and wait for their next attempt. */
export const failedLoads = signal(0);

const isWorthRetrying = (error) => hasStatus(error, 429, 500, 503);

/**
 * Loads something from the node: {data} or {error}, and neither until then. It loads again when an input changes.
 * The previous result stays meanwhile, and while there is no connection. After a temporary error, it tries again.
 * @template T
 * @param {(client: Client) => Promise<T>} load
 * @param {...unknown} inputs
 * @returns {{data?: T, error?: Error}}
 */
export function useNode(load, ...inputs) {
  const [state, setState] = useState({ request: 0 });
  const [attempt, setAttempt] = useState(0);
  const requests = useRef(0);
  const client = node.value;

  // What the node lacks can come with a new block. The status reports those once per second.
  const awaitedHead = hasStatus(state.error, 404) && status.value.height;

  useEffect(() => {
    if (!client) return;

    // An outdated result counts until a newer one arrives. Otherwise a view that polls a slow node would stay empty.
    const request = ++requests.current;
    const set = (result) => setState((old) => {
      const kept = isWorthRetrying(result.error) && { data: old.data };
      return old.request < request ? { ...kept, ...result, request } : old;
    });
    load(client).then((data) => set({ data }), (error) => error instanceof ConnectionError || set({ error }));
  }, [client, attempt, awaitedHead, ...inputs]);

  useEffect(() => {
    if (!isWorthRetrying(state.error)) return;

    const timer = setTimeout(() => setAttempt((n) => n + 1), retryDelay);
    failedLoads.value++;

    return () => {
      clearTimeout(timer);
      failedLoads.value--;
    };
  }, [state]);

  return state;
}

/**
 * @typedef {Partial<ValidatorStatus & StakingValidator> & Pick<ValidatorStatus, "key" | "name" | "effectiveStake">}
 *   KnownValidator
 */

/** @type {{value: KnownValidator[]}} The validator set, and with staking also those outside of it. */
export const allValidators = computed(() => {
  const byKey = new Map(validators.value.map((v) => [v.key, v]));
  for (const v of staking.value?.validators ?? []) byKey.set(v.key, { ...byKey.get(v.key), ...v, name: clean(v.name) });

  return [...byKey.values()];
});

// A validator has one color on the whole page, and one or two letters for those who do not
// see it. Beyond eight validators colors repeat.

export const byName = (a, b) => a.name.localeCompare(b.name, "en", { numeric: true });

const colors = 8;
const places = new Map();

/** Returns the class that colors the key of a validator or guest. */
export function colorOf(key) {
  if (!places.has(key)) {
    // Jail changes drawFrom, and must not change the color.
    const byAge = (a, b) => (staking.value ? 0 : a.drawFrom - b.drawFrom) || byName(a, b);
    for (const v of [...allValidators.value].sort(byAge)) {
      if (!places.has(v.key)) places.set(v.key, places.size % colors);
    }
  }

  if (places.has(key)) return `c${places.get(key)}`;
  return key?.length === 64 && status.value.params.guests ? guestColor(key) : "guest";
}

/** "A" for alice, "N2" for node-2. */
export const initials = (name) => (name[0] ?? "?").toUpperCase() + (name.match(/\d{1,2}$/)?.[0] ?? "");

/** The name of a validator, or undefined. */
export const validatorName = (key) =>
  allValidators.value.find((v) => v.key === key)?.name ??
  blocks.value.find((b) => b.key === key && !b.guest)?.validator;

/** kind is a class: a card that is "growing" takes the room that is left on a projector. */
export const Card = ({ title, lead, children, action, kind }) => html`
  <section class=${kind ? `card ${kind}` : "card"}>
    ${title && html`<header><div><h2>${title}</h2>${lead && html`<p>${lead}</p>`}</div>${action}</header>`}
    ${children}
  </section>`;

export const Who = ({ id, name, strong }) => html`
  <span class=${strong ? "who strong" : "who"}><i class=${`dot ${colorOf(id)}`} aria-hidden="true"></i><bdi>${clean(name ?? validatorName(id) ?? short(id))}</bdi></span>`;

/** A link to a validator or a guest. */
export const Participant = ({ id, name, guest }) => html`
  <a href="#/${guest ? "guest" : "validator"}/${id}"><${Who} id=${id} name=${guest ? guestName(id) : name} /></a>`;

/** Characters of an error that are shown. */
const maxErrorLength = 300;

/**
 * Shows an English message of the node or the client. Other languages show the text for its code, and the message on
 * request. The code is the reason that the node gave, or the class of the error.
 * @param {{message: string, reason?: string, name?: string}} error
 */
export function explain({ message, reason, name }) {
  const original = message.slice(0, maxErrorLength);
  if (language === "en") return original;

  const key = [reason, name, "Error"].map((code) => `reason.${code}`).find(hasText);
  return html`
    ${t(key)}
    <details class="original"><summary>${t("details")}</summary><span lang="en">${original}</span></details>`;
}

/** What a view shows without data: why there is none. */
export const Pending = ({ error }) =>
  !error ? html`<p class="empty">${t("checking")}</p>` : html`
    <${Card}>
      ${error instanceof VerificationError && html`<${Verdict} good=${false}>${t("false")}<//>`}
      <p>${explain(error)}</p>
    <//>`;

/** Marks a result: color, sign and text say the same. */
export const Verdict = ({ good, children }) => html`
  <p class=${`verdict ${good ? "good" : "bad"}`} role="status"><span aria-hidden="true">${good ? "✓" : "✕"}</span> ${children}</p>`;

/** A picture and its table. rows is called only while the table is open. */
export function Chart({ label, head, rows, note, children }) {
  const [open, setOpen] = useState(false);
  return html`
    <figure>
      <div role="img" aria-label=${label}>${children}</div>
      <details class="data" onToggle=${(e) => setOpen(e.currentTarget.open)}>
        <summary aria-label=${`${t("table")}: ${label}`}>${t("table")}</summary>
        ${open && html`<${Table} head=${head} rows=${rows()} />${note}`}
      </details>
    </figure>`;
}

/**
 * On a phone, the layouts "stacked" and "records" show each row as a block. classes are by column: "numeric",
 * "wrapped", and "optional" for those that a phone leaves out.
 */
export const Table = ({ head, rows, label, layout, classes = [] }) => html`
  <div class="scroll" tabindex="0" role="group" aria-label=${label ?? head[0]}><table class=${layout}>
    <thead><tr>${head.map((text, i) => html`<th scope="col" class=${classes[i]}>${text}</th>`)}</tr></thead>
    <tbody>${rows.map((row) => html`
      <tr>${row.map((cell, i) => html`<td data-head=${head[i]} class=${classes[i]}>${cell}</td>`)}</tr>`)}
    </tbody>
  </table></div>`;

const share = (value, total) => `${total ? (100 * Number(value)) / Number(total) : 0}%`;

/** The style of a height in pixels that grows with the type. */
const scaled = (height) => ({ height: `${height / 16}rem` });

/**
 * Stakes end to end. Each segment is {key, name, weight, off}; needle and mark are
 * {at, label}, counted in the same tokens as the weights.
 */
export function StakeBar({ segments, needle, mark, height = 14 }) {
  const total = segments.reduce((n, s) => n + Number(s.weight), 0);
  const tall = height > 30;
  const y = (pixels) => share(pixels, height + 28); // of a needle or a mark
  let at = 0;
  return html`
    <div class=${`stakes ${tall ? "tall" : ""} ${mark ? "marked" : ""}`}>
      <svg class="segments" width="100%" style=${scaled(height)} aria-hidden="true">
        ${segments.map((s) => {
          const x = at;
          at += Number(s.weight);
          return html`
            <svg key=${s.key} x=${share(x, total)} width=${share(s.weight, total)} height="100%" class=${`${s.own ? "own" : colorOf(s.key)} ${s.off ? "off" : ""}`}>
              <rect width="100%" height="100%" />
              ${x > 0 && html`<line x1="0" x2="0" y1="0" y2="100%" class="gap" />`}
              ${tall && labels(clean(s.name), Number(s.weight) / total).map(([text, kind]) => html`<text x="12" y="50%" dominant-baseline="central" class=${kind}>${text}</text>`)}
            </svg>`;
        })}
      </svg>
      ${[needle && { ...needle, kind: "needle" }, mark && { ...mark, kind: "mark" }].filter(Boolean).map((m) => html`
        <svg class=${m.kind} width="100%" style=${scaled(height + 28)} aria-hidden="true">
          <line x1=${share(m.at, total)} x2=${share(m.at, total)} y1=${y(m.kind === "needle" ? 20 : 4)} y2=${y(m.kind === "needle" ? 40 : height + 12)} />
          <text x=${share(m.at, total)} y=${y(m.kind === "needle" ? 13 : height + 26)} text-anchor=${anchor(Number(m.at) / total)}>${m.label}</text>
        </svg>`)}
      ${tall && html`
        <svg class="scale" width="100%" style=${scaled(18)} aria-hidden="true">
          ${scale(segments, total).map((end) => html`<text x=${share(end, total)} y="75%" text-anchor=${anchor(end / total)}>${number(end)}</text>`)}
        </svg>`}
    </div>`;
}

/** The texts that fit into a segment, on a phone and on a wide screen. */
function labels(name, part) {
  const fits = (text, width) => 20 + 9 * text.length < part * width;
  const best = (width) => [name, initials(name)].find((text) => fits(text, width)) ?? "";
  const [narrow, wide] = [best(320), best(960)];
  return narrow === wide ? [[narrow, ""]] : [[narrow, "on-phone"], [wide, "on-desktop"]];
}

const anchor = (part) => (part < 0.1 ? "start" : part > 0.9 ? "end" : "middle");

/** The ends of segments that have room for a number on a phone. */
function scale(segments, total) {
  const shown = [0];
  const room = (total * (1 + number(total).length)) / 40; // 40 digits fit, and the last number is not centered
  let end = 0;
  for (const s of segments) {
    end += Number(s.weight);
    if (end - shown.at(-1) >= room && total - end >= 1.5 * room) shown.push(end);
  }
  return [...shown, total];
}

/**
 * Copies what read returns at the time of the click, unless that is undefined.
 * @param {{read: () => string | undefined, label: string, title?: string, children?: unknown}} props
 */
export function CopyButton({ read, label, title, children }) {
  const [done, setDone] = useState(false);
  const copy = async () => {
    const text = read();
    if (text === undefined) return;

    await copyText(text);
    setDone(true);
    setTimeout(() => setDone(false), 1500);
  };

  return html`
    <button type="button" class="copy" title=${title} aria-label=${label} onClick=${copy}>
      ${done ? t("copied") : children}
    </button>`;
}

/** A long text, such as a hash, shortened on screen and whole in the clipboard. */
export const Copy = ({ text, label, children }) => html`
  <${CopyButton} read=${() => text} title=${t("copyText", { text: text.slice(0, 200) })}
    label=${label ?? t("copyText", { text: short(text) })}>
    ${children ?? html`<code>${short(text)}</code>`}
  <//>`;

/** A hash or a key to copy: whole where there is room. */
export const Hash = ({ text }) => html`
  <${Copy} text=${text} label="">
    <code class="on-desktop">${text}</code><code class="on-phone">${short(text)}</code>
  <//>`;

/** Copies a text. Over plain http the clipboard API does not exist. */
async function copyText(text) {
  if (navigator.clipboard) return navigator.clipboard.writeText(text);

  const focused = document.activeElement;
  const area = Object.assign(document.createElement("textarea"), { value: text });
  document.body.append(area);
  area.select();
  document.execCommand("copy");
  area.remove();
  focused.focus({ preventScroll: true });
}

export function download(name, text, type = "application/json") {
  const url = URL.createObjectURL(new Blob([text], { type }));
  Object.assign(document.createElement("a"), { href: url, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(url), 1000);
}

/** Whether each account is a guest's, as far as the page has asked. */
const checkedAuthors = signal(/** @type {Record<string, boolean>} */ ({}));
const pendingAuthors = new Set();

const isKnownGuest = (id) => checkedAuthors.value[id] === true || blocks.value.some((b) => b.guest && b.key === id);

/** Finds out whether a reading is a guest's. If so, its author has won its block. */
async function checkAuthor(reading) {
  const { author } = reading;
  const client = node.value;
  if (!client || pendingAuthors.has(author)) return;

  pendingAuthors.add(author);
  try {
    const { height } = await client.call("record", { id: reading.id ?? recordId(reading) });
    const block = height ? await client.call("block", { height, items: false }) : undefined;
    checkedAuthors.value = { ...checkedAuthors.value, [author]: block?.guest === true && block.validator === author };
  } catch {
    pendingAuthors.delete(author); // the next view of the record asks again
  }
}

/** The labels that the user has entered, by their accounts. An account does not reveal its label. */
const enteredLabels = new Map();

/** Is like parseAccount, but also accepts the name of a validator, and 0x before a key. It remembers labels. */
export function findAccount(text) {
  const found = findValidator(allValidators.value, text);

  try {
    const account = parseAccount(withoutHexPrefix(text));
    if (isLabel(text)) enteredLabels.set(account, clean(text));

    return account;
  } catch (error) {
    if (found) return found.key;
    throw error;
  }
}

/**
 * Returns the name of the faucet, a validator, a dev account, or a guest or label that the page knows.
 * @returns {string | undefined}
 */
export function accountName(id) {
  if (id === GENESIS) return t("faucet");
  if (isKnownGuest(id)) return guestName(id);

  return validatorName(id) ?? devName(id) ?? enteredLabels.get(id);
}

/** A link to an account, by its name if it has one. */
export const Account = ({ id }) =>
  id === GENESIS ? t("faucet") : html`<a href="#/account/${encodeURIComponent(id)}">${accountName(id) ?? short(id)}</a>`;

/**
 * Returns the type of a record, or "cancel" for the signed reading of 0 with which a client uses up a nonce. A guest's
 * reading can look the same, so it stays a reading until the page knows its author.
 */
export function kindOf(r) {
  const mayCancel = r.type === "reading" && !r.bpm && isKeyed(r.author) && !isKnownGuest(r.author);
  if (!mayCancel) return r.type ?? "transfer";
  if (r.author in checkedAuthors.value || accountName(r.author)) return "cancel";

  checkAuthor(r);
  return r.type;
}

/** What a record does, in a line. */
export function Summary({ record: r }) {
  const validator = r.validator ?? r.doubleSign?.validator;
  const parts = {
    sender: () => html`<${Account} id=${r.sender ?? r.author} />`,
    receiver: () => html`<${Account} id=${r.receiver} />`,
    validator: () => html`
      <a href="#/validator/${validator}">${clean(r.name ?? validatorName(validator) ?? short(validator))}</a>`,
    guest: () => html`<a href="#/guest/${r.session}">${guestName(r.session)}</a>`,
    balance: () => number(r.balance),
    n: () => number(r.bpm ?? r.stake ?? r.doubleSign?.height ?? r.height),
    percent: () => number(r.commissionPercent ?? 0),
  };

  // A stake record repeats all settings of its validator, and does not say which one has changed.
  const hasTerms = r.stake && status.value?.params.staking;
  const form = r.stake === 0 ? "removal" : hasTerms ? (r.maintenance ? "maintenance" : "terms") : "summary";

  return compose(`type.${kindOf(r)}.${form}`, (name) => parts[name]());
}

/** The state of a record: in the pool, then in a block. */
export const Progress = ({ state }) => html`
  <ol class="way">
    ${["pooled", "committed"].map((s) => {
      const done = state === "committed" || state === s;
      return html`<li class=${done ? "done" : ""} aria-current=${state === s ? "step" : undefined}><span aria-hidden="true">${done ? "✓" : ""}</span>${t(s)}</li>`;
    })}
  </ol>`;
