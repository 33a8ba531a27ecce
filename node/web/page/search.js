// The search box, and the view of its result.
import { useEffect } from "./vendor.js";
import { isLabel } from "./accounts.js";
import { GENESIS, RejectedError, isAccount, isKeyed, parseAccount } from "./client.js";
import { isFetching } from "./failover.js";
import { Heading } from "./layout.js";
import { blocks, node } from "./live.js";
import { guestName, otherGuestNames } from "./names.js";
import { short, shownIds } from "./shortids.js";
import { clean, number, t } from "./text.js";
import { Card, Pending, allValidators, explain, html, useNode } from "./ui.js";

/** @import { Client, Status } from "./client.js" */
/** @typedef {{view: string, id: string | number, name?: string}} Match */

export function SearchBox() {
  /** @param {SubmitEvent & {currentTarget: HTMLFormElement}} event */
  const submit = (event) => {
    event.preventDefault();

    const text = event.currentTarget.search.value.trim();
    if (!text) return;

    location.hash = `#/search/${encodeURIComponent(text)}/${Date.now()}`; // the same text searches again
    event.currentTarget.reset();
  };

  return html`
    <form class="search" role="search" onSubmit=${submit}>
      <input name="search" type="search" aria-label=${t("search")} placeholder=${t("searchFor")}
        autocomplete="off" autocapitalize="off" spellcheck=${false} />
      <button aria-label=${t("search")}>
        <svg width="16" height="16" aria-hidden="true"><circle cx="7" cy="7" r="5" /><path d="m11 11 4 4" /></svg>
      </button>
    </form>`;
}

/**
 * Accepts "#1,234", "0xAB…", "otter42", and the full-width characters of Chinese keyboards.
 * @param {string} text
 */
const normalize = (text) => text.normalize("NFKC").toLowerCase().replace(/[\s,#]|^0x/g, "");

/**
 * Accepts "3", and "Block 3" in both languages. It returns 0 for other texts.
 * @param {string} text
 */
const heightOf = (text) => Number(text.match(/^(?:block|区块)?(\d{1,15})$/)?.[1] ?? 0);

/** A hash as commands shorten it, or as the page does. normalize has turned "…" into three dots. */
const shortened = /^([\da-f]{8,63})(?:\.{3})?$|^([\da-f]{6})\.{3}([\da-f]{4})$/;
/** The beginning of a hash that is too short to search for. */
const tooShort = /^[\da-f]{4,7}(?:\.{3})?$/;

/** Nodes index only whole hashes. So, like `posnet block`, the page compares a shortened one with the newest blocks. */
const comparedBlocks = 1000;
/** Anyone can create accounts that look alike, and each costs three requests. */
const maxCandidates = 10;

const faucetNames = ["faucet", "GENESIS", t("faucet")].map(normalize);

/**
 * Reports whether a text is a shortened form of a hash or a key.
 * @param {string} text
 * @param {string} whole
 */
function abbreviates(text, whole) {
  const match = text.match(shortened);
  return !!match && whole.startsWith(match[1] ?? match[2]) && whole.endsWith(match[3] ?? "");
}

/**
 * Ignores "not found". Any other error does not show that there is nothing.
 * @param {unknown} error
 */
function ignoreMissing(error) {
  if (error instanceof RejectedError && error.status === 404) return null;
  throw error;
}

/**
 * Finds validators and guests by name or key, and dev accounts and the faucet by name.
 * @param {Client} client
 * @param {string} text
 * @returns {Promise<Match[]>}
 */
async function findNames(client, text) {
  const { participants } = await client.call("draw", { limit: 1 });
  const guests = [...participants.filter((p) => p.host), ...blocks.value.filter((b) => b.guest)].map((g) => g.key);

  const known = [
    ...allValidators.value.map((v) => ({ view: "validator", id: v.key, name: v.name })),
    ...[...new Set(guests)].map((id) => ({ view: "guest", id, name: guestName(id) })),
  ];
  if (/^dev[1-9]?\d$/.test(text)) known.push({ view: "account", id: parseAccount(text), name: text });
  if (faucetNames.includes(text)) known.push({ view: "account", id: GENESIS, name: text });

  return known.filter(({ view, id, name }) => {
    const otherNames = view === "guest" ? otherGuestNames(id).map((other) => other.name) : [];
    return [id, name, ...otherNames].map(normalize).includes(text) || abbreviates(text, id);
  });
}

/**
 * @param {Client} client
 * @param {string} text
 * @returns {Promise<Match[]>}
 */
async function findShortenedBlocks(client, text) {
  const { winners } = await client.call("winners", { limit: comparedBlocks });
  return winners.filter((b) => abbreviates(text, b.hash)).map((b) => ({ view: "block", id: b.height }));
}

/**
 * Asks the node what a text is: block hashes, record ids and accounts look the same.
 * @param {Client} client
 * @param {string} id
 * @returns {Promise<Match[]>}
 */
async function findId(client, id) {
  const [block, record, history] = await Promise.all([
    isKeyed(id) && client.call("block", { hash: id, items: false }).catch(ignoreMissing),
    isKeyed(id) && client.call("record", { id }).catch(ignoreMissing),
    client.call("history", { account: id, limit: 1 }),
  ]);

  if (block) return [{ view: "block", id: block.index }];
  if (record) return [{ view: "record", id }];
  return history.exists ? [{ view: "account", id }] : [];
}

/**
 * Returns why the node may have missed a match, or "" if it has searched everything.
 * @param {Status} status
 * @param {string} text
 */
function doubtOf(status, text) {
  const { ready, oldest, index } = status;
  const height = heightOf(text);

  if (!ready) return t("searchBehind");
  if (height && height < oldest) return blockGap(status);
  if (shortened.test(text)) return t("searchShortened", { n: number(comparedBlocks) });
  return isAccount(text) ? indexGap(index) : "";
}

/**
 * Says why the node lacks the blocks below its oldest one.
 * @param {Status} status
 */
export const blockGap = ({ oldest, backfill }) =>
  t(backfill?.active ? "fetchingBelow" : "prunedBelow", { height: number(oldest) });

/**
 * Says which blocks the index lacks, or returns "".
 * @param {Status["index"]} index
 */
export const indexGap = (index) =>
  !index || index.complete ? "" : t(index.building ? "indexingBelow" : "prunedBelow", { height: number(index.from) });

/**
 * @param {Client} client
 * @param {string} text
 */
async function search(client, text) {
  const status = await client.call("status");
  const matches = await findNames(client, text);
  const height = heightOf(text);

  const isBlock = height && height <= status.height && (height >= status.oldest || isFetching(status, height));
  if (isBlock) matches.push({ view: "block", id: height });

  const ids = isAccount(text) ? [text] : shownIds().filter((id) => abbreviates(text, id)).slice(0, maxCandidates);
  if (!matches.length) matches.push(...(await Promise.all(ids.map((id) => findId(client, id)))).flat());
  if (!matches.length && shortened.test(text)) matches.push(...(await findShortenedBlocks(client, text)));

  return { matches, status, ids };
}

/** @param {Match} match */
const routeOf = ({ view, id }) => `#/${view}/${id}`;

/** @param {Match} match */
function labelOf({ view, id, name }) {
  if (typeof id === "number") return t("block", { height: id });
  return name ? `${t(view)} ${name} (${short(id)})` : html`${t(view)} <code>${id}</code>`;
}

/** @param {{id?: string, page?: string}} props */
export function Search({ id = "", page }) {
  const text = normalize(id);
  const { data, error } = useNode((client) => search(client, text), page);
  const found = data?.matches.length === 1 && routeOf(data.matches[0]);
  const only = isLabel(id) ? routeOf({ view: "account", id: encodeURIComponent(id) }) : found;
  const facts = [t("search"), html`<bdi>${isAccount(text) ? text : clean(id)}</bdi>`];

  useEffect(() => {
    if (only) location.replace(only);
  }, [only]);

  if (!node.value || error) {
    const lead = node.value ? error && explain(error) : t("searchOffline");
    return html`<${Heading} facts=${facts} title=${t("searchUnsure")} lead=${lead} />`;
  }
  if (!data || only) return html`<${Pending} />`;

  const { matches, status, ids } = data;
  if (matches.length) {
    return html`
      <${Heading} facts=${facts} title=${t("searchSeveral")} />
      <${Card}>${matches.map((m) => html`<p><a href=${routeOf(m)}>${labelOf(m)}</a></p>`)}<//>`;
  }

  const doubt = doubtOf(status, ids[0] ?? text);
  const hint = isAccount(text) ? t("searchNewAccount") : tooShort.test(text) && t("searchTooShort");

  return html`
    <${Heading} facts=${facts} title=${t(doubt ? "searchUnsure" : "searchNothing")} lead=${doubt || hint} />
    <${Card}>
      <p>${t("searchHelp", { height: number(status.height) })} ${status.params.guests && t("searchGuests")}</p>
      ${ids.length > 0 && html`<p><a href="#/account/${ids[0]}">${t("openAccount")}</a></p>`}
    <//>`;
}
