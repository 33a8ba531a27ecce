// Pages a list that begins with its newest row, and grows there.
//
// The address holds the place, as in #/blocks?before=120, so that Back, a reload and a link show the same rows. A place
// names rows, and not the number of a page, which would shift with each new row. Without a place, the list is live.
import { signal, useEffect, useState } from "./vendor.js";
import { RejectedError } from "./client.js";
import { node, status } from "./live.js";
import { t } from "./text.js";
import { Pending, html, useNode } from "./ui.js";

/** @import { Client } from "./client.js" */
/** @typedef {Record<string, string | undefined>} Place Each list has its own fields. */
/** @typedef {{place: Place, trail?: Place[]}} Step trail has the places of the newer pages, if a list needs them. */

/** Returns the route and the query of the fragment. A route can have a question mark, too, in a label. */
export const splitFragment = () => location.hash.split(/\?(?=\w+=)/);

/** The trail is in the browser's history, so a link lacks it. */
const readAddress = () => ({ query: splitFragment()[1] ?? "", trail: /** @type {Place[]} */ (history.state ?? []) });

const address = signal(readAddress());
addEventListener("hashchange", () => (address.value = readAddress()));

/** After a reset or a revert, the same place would have other rows. */
const chainTag = () => `${status.value?.networkId.slice(0, 6)}-${status.value?.reverts ?? 0}`;

/**
 * Shows a page of the current list.
 * @param {Step} step
 * @param {Place} [filter]
 */
export function turnTo({ place, trail }, filter) {
  const chain = Object.values(place).some(Boolean) ? chainTag() : "";
  const fields = Object.entries({ ...place, ...filter, chain }).filter(([, value]) => value);

  location.hash = [splitFragment()[0], String(new URLSearchParams(fields))].filter(Boolean).join("?");
  history.replaceState(trail, "");
  address.value = readAddress(); // the next click can come before the event hashchange
}

/** Returns the fields of the address, and whether they belong to this chain. */
export function currentPlace() {
  const { query, trail } = address.value;
  const { chain = chainTag(), ...place } = Object.fromEntries(new URLSearchParams(query));

  return { place, trail, isVoid: chain !== chainTag() };
}

/**
 * Loads the page of the address. While the node is working on it, the previous page stays, as in a browser.
 * @template T
 * @param {(client: Client) => Promise<T>} load
 * @param {...unknown} inputs as for useNode
 */
export function usePage(load, ...inputs) {
  const { query } = address.value;
  const { isVoid } = currentPlace();
  const { data, error } = useNode(
    async (client) => ({ query, page: isVoid ? undefined : await load(client) }), query, ...inputs,
  );

  const isCurrent = data?.query === query;
  const isLoading = !isCurrent && !error && !!node.value;

  return { page: isCurrent || isLoading ? data?.page : undefined, error, isLoading, isVoid, query };
}

/**
 * Says why the address has no rows on this node, or returns "".
 * @param {ReturnType<typeof usePage>} state
 */
function deadEndOf({ isVoid, page, error }) {
  if (isVoid) return t("voidPlace");

  const isPruned = !page && error instanceof RejectedError && error.reason === "Pruned";
  return isPruned ? t("prunedPlace") : "";
}

/**
 * The controls of a list. They come before its rows and are never removed, so that they stay under the pointer.
 * @param {{state: ReturnType<typeof usePage>, isLive: boolean, newer?: Step, older?: Step, filter?: Place,
 *   advice?: string, children?: unknown}} props advice says how to reach rows to which no step leads.
 */
export function CursorPager({ state, isLive, newer, older, filter, advice, children }) {
  /** @type {Record<string, Step | undefined>} */
  const steps = {
    "newest": isLive ? undefined : { place: {} },
    "newer": state.page || state.error ? newer : undefined,
    "older": older,
  };

  // Only a loaded page knows its neighbors, so each click waits for the page of the previous one.
  const [clicks, setClicks] = useState(/** @type {string[]} */ ([]));
  useEffect(() => {
    const isOutdated = state.query !== address.value.query; // an effect can run after the next turn
    if (state.isLoading || isOutdated || !clicks.length) return;

    const step = steps[clicks[0]];
    setClicks((list) => list.slice(1));
    if (step) turnTo(step, filter);
  }, [clicks, state.isLoading, state.query]);

  const deadEnd = deadEndOf(state);

  return html`
    <div class="pager" aria-busy=${state.isLoading || clicks.length > 0}>
      ${children}
      <span class="actions" data-paging>
        ${Object.entries(steps).map(([name, step]) => html`
          <button class="button" disabled=${!step} onClick=${() => setClicks((list) => [...list, name])}>
            ${t(name)}
          </button>`)}
      </span>
    </div>
    ${(deadEnd || advice) && html`<p role="status">${deadEnd || advice}</p>`}
    ${!deadEnd && !state.page && html`<${Pending} error=${state.error} />`}`;
}
