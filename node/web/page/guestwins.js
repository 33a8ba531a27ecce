// The blocks that guests have won, against their balances.
import { Bar } from "./bar.js";
import { blocks, validators } from "./live.js";
import { guestColor, guestName } from "./names.js";
import {
  beginResult, countFromNow, drawsAfterLeaving, longestStaying, restart, tally, toggleCounting, toggleRestart,
} from "./tally.js";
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

/** Names come from the page's own list, and all other cells are numbers or hex digits, so no cell can be a formula. */
function downloadResult() {
  const { guests, from = 1, height } = tally.value;
  const head = ["guest", "balance", "draws", "won", "expected", "guestKey", "firstBlock", "lastBlock"]
    .map((key) => t(key));
  const rows = guests.map((g) => [
    `"${guestName(g.session)}"`, ...[g.balance, g.heights, g.won].map(Number), g.expected.toFixed(2),
    g.session.replace(/[^\da-f]/g, ""), Number(from), Number(height),
  ]);

  const byteOrderMark = "\uFEFF"; // without it, Excel garbles Chinese
  download("wins.csv", byteOrderMark + [head, ...rows].map((row) => `${row.join(",")}\r\n`).join(""), "text/csv");
}

/** @param {{guest: GuestStats}} props */
function Tile({ guest: { session, left, won } }) {
  const isCounting = !tally.value.isKept && !tally.value.hasEnded;
  const hasJustWon = isCounting && session === blocks.value.at(-1)?.key;

  return html`
    <li class=${left && isCounting ? "left" : guestColor(session)} aria-current=${hasJustWon}>
      ${guestName(session)} <b title=${t("yourWins")}>${t("wonTimes", { n: number(won) })}</b>
    </li>`;
}

/** Says which blocks count. */
function Extent() {
  const { isKept, hasEnded, from, height } = tally.value;

  // Both results of a restarted count take the same lines, so that switching between them moves no button.
  const isPartial = from > 1 || Boolean(restart.value);
  const start = isPartial && html`<br />${t("resultFrom", { height: number(from) })}`;
  if (!isKept && !hasEnded) return html`${t("guestWinsLead")} ${start}`;

  return html`<b>${t(isKept ? "resultKept" : "resultEnded", { height: number(height) })}</b> ${start}`;
}

/** The buttons that choose the first block of the result. */
function Beginning() {
  const { isKept, hasEnded } = tally.value;
  if (isKept) return null;

  /** @type {(label: string, action: () => void) => unknown} */
  const button = (label, action) => html`<button class="button" onClick=${action}>${label}</button>`;

  // A new restart replaces the last one, so it must not be one slip away from that result. The switch comes first,
  // and so stays under the pointer when that button appears.
  const last = restart.value;
  const switchLabel = last && t(last.isApplied ? "countAllDraws" : "countFrom", { height: number(last.from) });

  return html`
    <div class="actions">
      ${switchLabel && button(switchLabel, toggleRestart)}
      ${!hasEnded && !last?.isApplied && button(t("countFromNow"), countFromNow)}
      ${hasEnded && button(t("beginResult"), beginResult)}
    </div>`;
}

/** Explains why guests were drawn but got no block. */
function skippedText() {
  const offline = validators.value.filter((v) => v.guests > 0 && !v.online).map((v) => v.name);
  return offline.length ? t("guestsOffline", { names: offline.join(t("comma")) }) : t("guestsSkipped");
}

export function ClassResult() {
  const { guests, isKept, hasEnded, from, height } = tally.value;
  if (!guests.length) return null;

  const groups = groupsOf(guests);
  const shown = namedGuests(groups);
  const scale = 1.05 * Math.max(1, ...groups.map((g) => Math.max(g.won, g.expected)));
  const skipped = guests.some((g) => !g.left && g.observed - g.won > drawsAfterLeaving);

  /** @param {GuestStats[]} members */
  const rowsOf = (members) => Math.ceil(members.length / largeNames.columns);
  const hasRoom = sum(groups, (group) => 1 + rowsOf(group.members)) <= largeNames.rows;

  const actions = html`
    <div class="actions">
      <button class="button" disabled=${hasEnded && !isKept} onClick=${toggleCounting}>
        ${t(isKept ? "continueCount" : "keepResult")}
      </button>
      <button class="button" disabled=${height < from} onClick=${downloadResult}>${t("downloadCsv")}</button>
    </div>`;

  return html`
    <${Card} title=${t("guestWins")} lead=${html`<${Extent} />`} action=${actions} kind="growing">
      <div class="comparison">
        ${groups.length > 1 && html`<${Ratio} rich=${groups[0]} poor=${groups[1]} />`}
        <${Beginning} />
      </div>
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
      ${skipped && html`<p>${skippedText()}</p>`}
    <//>`;
}
