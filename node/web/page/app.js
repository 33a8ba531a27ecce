// The page: navigation, and one view at a time by the URL's fragment.
import { effect, render, signal } from "./vendor.js";
import { lowerHex } from "./arguments.js";
import { isKeyed } from "./client.js";
import { blocks, historyId, start, status } from "./live.js";
import { language, languages, t, withoutHexPrefix } from "./text.js";
import { html } from "./ui.js";
import { Banners, EventsView } from "./feed.js";
import { keepFocus } from "./focus.js";
import { dropRepeatedGestures } from "./gesture.js";
import { Home } from "./home.js";
import { Join } from "./join.js";
import { RetryNotice } from "./notice.js";
import { GetTokens, Wallet } from "./wallet.js";
import { AccountView } from "./account.js";
import { Api } from "./api.js";
import { Block } from "./block.js";
import { Blocks } from "./blocks.js";
import { ChangeBlock } from "./change.js";
import { Draw } from "./draw.js";
import { Neighbors } from "./layout.js";
import { splitFragment } from "./pager.js";
import { Pool } from "./pool.js";
import { RecordView } from "./record.js";
import { RoundsView } from "./rounds.js";
import { Search, SearchBox } from "./search.js";
import { Jail, Slash } from "./slash.js";
import { ValidatorView } from "./validator.js";
import { Validators } from "./validators.js";

/** The blocks that the page keeps, for tests and the console of the browser. */
export const knownBlocks = blocks;

// A route is #/VIEW/ID/PAGE. pager.js reads the query that can follow.
const views = {
  "": Home, blocks: Blocks, draw: Draw, block: Block, record: RecordView, account: AccountView, guest: AccountView,
  pool: Pool, validators: Validators, validator: ValidatorView, slash: Slash, jail: Jail, search: Search,
  join: Join, wallet: Wallet, api: Api, change: ChangeBlock, events: EventsView, rounds: RoundsView,
};
const tabs = {
  "": "live", blocks: "blocks", pool: "pool", validators: "validators", join: "join", wallet: "wallet", api: "api",
};
const tabOf = {
  draw: "blocks", block: "blocks", record: "blocks", account: "blocks", guest: "blocks", change: "blocks", rounds: "blocks",
  validator: "validators", slash: "validators", jail: "validators", events: "validators",
};

const viewsOfAHeight = ["block", "draw", "change"];
const viewsOfAValidator = ["validator", "slash", "jail"];
const viewsWithId = [...viewsOfAHeight, ...viewsOfAValidator, "record", "account", "guest"];

const needsHeight = (view, id) => viewsOfAHeight.includes(view) || (view === "rounds" && Boolean(id));

const readPart = (text) => lowerHex(withoutHexPrefix(decodeURIComponent(text)));

function readPath() {
  try {
    const parts = splitFragment()[0].replace(/^#\/?/, "").split("/").map(readPart);
    const [view, id, page] = parts;
    if (viewsWithId.includes(view) && !id) return ["search"];

    if (needsHeight(view, id) && !/^\d+$/.test(id)) return ["search", id]; // a hash, for example
    if (view === "record" && !isKeyed(id)) return ["search", id]; // a shortened id, for example
    if (viewsOfAValidator.includes(view)) return [view, id.toLowerCase(), page];
    if (view === "pool") return [view, "", id];

    return Object.hasOwn(views, view) ? parts : [""];
  } catch {
    return [""]; // a broken escape, such as a single %
  }
}

/** A list keeps its height, because a shorter page would scroll its controls away from the pointer. */
function keepHeight(isSameList) {
  const main = document.querySelector("main");
  main.style.minHeight = isSameList ? `${main.offsetHeight}px` : "";
}

const path = signal(readPath());
addEventListener("hashchange", () => {
  const [view, id] = path.value;
  path.value = readPath();

  const isSameList = view === path.value[0] && id === path.value[1];
  keepHeight(isSameList);
  if (isSameList) return;

  scrollTo(0, 0);
  document.querySelector("main").focus({ preventScroll: true });
});

/**
 * Follows a paging link at once, because the next click can come before the event hashchange.
 * That event then finds the same list, so the focus and the scroll position stay.
 */
function turnPage(event) {
  const link = event.target.closest("[data-paging] a");
  const opensElsewhere = event.ctrlKey || event.metaKey || event.shiftKey;
  if (!link || opensElsewhere) return;

  event.preventDefault();
  if (link.matches("[aria-disabled=true]")) return;

  location.hash = link.hash;
  keepHeight(true);
  path.value = readPath();
}

/** Moves the focus. The fragment stays, which names the view. */
function skip(event) {
  event.preventDefault();
  document.querySelector("main").focus();
}

function Navigation({ view, fragment }) {
  const current = tabOf[view] ?? view;
  const other = Object.keys(languages).find((l) => l !== language);
  return html`
    <header class="page">
      <a class="skip" href="#main" onClick=${skip}>${t("skip")}</a>
      <a class="network" href="#/"><img src="icon.svg" alt="" width="16" height="16" /><bdi>${status.value?.network ?? "posnet"}</bdi></a>
      <nav aria-label=${t("views")}>
        ${Object.entries(tabs).map(([name, label]) => (name !== "join" || status.value?.params.guests) && html`
          <a key=${name} href=${`#/${name}`} aria-current=${name === current ? "page" : undefined}>${t(label)}</a>`)}
      </nav>
      <${SearchBox} />
      <a class="language" lang=${other} hreflang=${other} href=${`?lang=${other}${fragment}`}>${languages[other]}</a>
      <${GetTokens} view=${view} />
    </header>`;
}

function Page() {
  const [view, id, page] = path.value;

  // Each block gets a new view. The arrows are outside of it, so that they keep the focus and a click in progress.
  const hasArrows = status.value && needsHeight(view, id);

  return html`
    <${Navigation} view=${view} fragment=${location.hash} />
    <${Banners} view=${view} />
    <${RetryNotice} />
    <main id="main" tabindex="-1" onClick=${turnPage}>
      ${hasArrows && html`<${Neighbors} view=${view} height=${Number(id)} />`}
      ${status.value && html`<${views[view]} key="${historyId.value}/${view}/${id}" view=${view} id=${id} page=${page} />`}
    </main>`;
}

document.documentElement.lang = language;
effect(() => {
  document.title = status.value ? `${status.value.network} · ${t(tabs[tabOf[path.value[0]] ?? path.value[0]] ?? "search")}` : "posnet";
});
effect(() => {
  document.body.classList.toggle("live", path.value[0] === "");
});
render(html`<${Page} />`, document.body);
keepFocus();
dropRepeatedGestures();
start();
