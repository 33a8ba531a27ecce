// The blocks that guests have won, against their balances.
import { Bar } from "./bar.js";
import { blocks } from "./live.js";
import { guestColor, guestName } from "./names.js";
import { longestStaying, tally, toggleCounting } from "./tally.js";
import { number, t } from "./text.js";
import { Card, download, html, sum } from "./ui.js";

/** @import { GuestStats } from "./client.js" */
/** @typedef {ReturnType<typeof groupsOf>[number]} Group */

/** A ratio is mostly noise until the smaller group can expect this many wins. */
const minExpectedWins = 5;
/** More names do not fit a projector. The bars and the download count all guests. */
const shownGuests = 40;
/** A projector has room for so many large names. The heading of a group takes one row. */
const largeNames = { columns: 3, rows: 13 };

/**
 * Groups guests by balance. The two groups that took part most come first, the richer one before the other. So neither
 * a mistyped balance nor a student with many names changes what is compared.
 * @param {GuestStats[]} guests
 */
function groupsOf(guests) {
  const groups = [...new Set(guests.map((g) => g.balance))].map((balance) => {
    const members = guests.filter((g) => g.balance === balance);

    /** @param {"won" | "expected" | "heights"} field */
    const total = (field) => sum(members, (g) => g[field]);
    return { balance, members, won: total("won"), expected: total("expected"), heights: total("heights") };
  });

  groups.sort((a, b) => b.heights - a.heights);
  return [groups.slice(0, 2), groups.slice(2)].flatMap((part) => part.sort((a, b) => b.balance - a.balance));
}

/**
 * Returns the guests whose names are shown. Each of the two compared groups gets up to half of the room first.
 * @param {Group[]} groups
 */
function namedGuests(groups) {
  const compared = groups.slice(0, 2).flatMap((group) => longestStaying(group.members, shownGuests / 2));
  const others = groups.flatMap((group) => group.members).filter((g) => !compared.includes(g));

  return [...compared, ...longestStaying(others, shownGuests - compared.length)];
}

/** @param {{rich: Group, poor: Group}} props */
function Ratio({ rich, poor }) {
  if (poor.expected < minExpectedWins || !poor.won) return html`<p>${t("fewWins")}</p>`;

  return html`
    <div class="figures ratio">
      <div>
        <span>${t("winRatio", { rich: number(rich.balance), poor: number(poor.balance) })}</span>
        <strong>${number(rich.won / poor.won, 1)} : 1</strong>
      </div>
      <div><span>${t("expected")}</span><strong>${number(rich.expected / poor.expected, 1)} : 1</strong></div>
    </div>`;
}

/** Names come from the page's own list, and all other cells are numbers, so no cell can be a formula. */
function downloadResult() {
  const head = ["guest", "balance", "draws", "won", "expected"].map((key) => t(key));
  const rows = tally.value.guests.map((g) => [
    `"${guestName(g.session)}"`, ...[g.balance, g.heights, g.won].map(Number), g.expected.toFixed(2),
  ]);

  const byteOrderMark = "\uFEFF"; // without it, Excel garbles Chinese
  download("wins.csv", byteOrderMark + [head, ...rows].map((row) => `${row.join(",")}\r\n`).join(""), "text/csv");
}

/** @param {{guest: GuestStats}} props */
function Tile({ guest: { session, left, won } }) {
  const { isKept } = tally.value;
  const hasJustWon = !isKept && session === blocks.value.at(-1)?.key;

  return html`
    <li class=${left && !isKept ? "left" : guestColor(session)} aria-current=${hasJustWon}>
      ${guestName(session)} <b title=${t("yourWins")}>${t("wonTimes", { n: number(won) })}</b>
    </li>`;
}

export function ClassResult() {
  const { guests, isKept, height } = tally.value;
  if (!guests.length) return null;

  const allGroups = groupsOf(guests);
  const shown = namedGuests(allGroups);
  const groups = allGroups.filter((group) => group.members.some((g) => shown.includes(g)));
  const scale = 1.05 * Math.max(1, ...groups.map((g) => Math.max(g.won, g.expected)));
  const skipped = guests.some((g) => !g.left && g.observed - g.won > 2); // a guest that leaves can miss two blocks

  /** @param {GuestStats[]} members */
  const rowsOf = (members) => Math.ceil(members.length / largeNames.columns);
  const hasRoom = sum(groups, (group) => 1 + rowsOf(group.members)) <= largeNames.rows;

  const lead = isKept ? html`<b>${t("resultKept", { height: number(height) })}</b>` : t("guestWinsLead");
  const actions = html`
    <div class="actions">
      <button class="button" onClick=${toggleCounting}>${t(isKept ? "continueCount" : "keepResult")}</button>
      <button class="button" onClick=${downloadResult}>${t("downloadCsv")}</button>
    </div>`;

  return html`
    <${Card} title=${t("guestWins")} lead=${lead} action=${actions} kind="growing">
      ${groups.length > 1 && html`<${Ratio} rich=${groups[0]} poor=${groups[1]} />`}
      <div class=${hasRoom ? "groups roomy" : "groups"} tabindex="0" role="group" aria-label=${t("guestWins")}>
        ${groups.map(({ balance, members, won, expected }) => html`
          <div class="won" key=${balance}>
            <b>${t("balance")} ${number(balance)}</b>
            <${Bar} color="" value=${won} expected=${expected} scale=${scale} />
            <span class="value">
              <b>${t("nWon", { n: number(won) })}</b> <small>${t("nExpected", { n: number(expected, 1) })}</small>
            </span>
          </div>
          <ul class="guests" style="--rows: ${rowsOf(members)}">
            ${members.filter((g) => shown.includes(g)).map((g) => html`<${Tile} key=${g.session} guest=${g} />`)}
          </ul>`)}
      </div>
      ${guests.length > shown.length && html`<p>${t("moreGuests", { n: number(guests.length - shown.length) })}</p>`}
      ${skipped && html`<p>${t("guestsSkipped")}</p>`}
    <//>`;
}
