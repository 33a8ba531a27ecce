// Results of the lottery against what the weights promise.
import { blocks, fairness } from "./live.js";
import { guestColor, guestName } from "./names.js";
import { PenaltyTag } from "./quorum.js";
import { number, percent, t } from "./text.js";
import { Card, Chart, Verdict, Who, allValidators, byName, colorOf, html, sum } from "./ui.js";

/** @import { GuestStats } from "./client.js" */

// With fewer draws, the audit would miss even a validator that is drawn twice as often as it should be. The
// terminal uses the same number.
const minDraws = 50;
// A ratio is mostly noise until the smaller group can expect this many wins.
const minExpectedWins = 5;

/** @param {{ color: string, scale: number, value: number, expected: number, low?: number, high?: number }} props */
function Bar({ color, scale, value, expected, low = 0, high }) {
  /** @param {number} n */
  const x = (n) => `${(100 * n) / scale}%`;

  return html`
    <svg width="100%" height="28" aria-hidden="true" class=${color}>
      <rect class="track" y="12" width="100%" height="10" rx="5" />
      <rect y="12" width=${x(value)} height="10" rx="5" />
      ${high && html`
        <g class="interval">
          <line x1=${x(low)} x2=${x(high)} y1="5" y2="5" />
          ${[low, high].map((end) => html`<line x1=${x(end)} x2=${x(end)} y1="4" y2="9" />`)}
        </g>`}
      <line class="expected" x1=${x(expected)} x2=${x(expected)} y1="2" y2="26" />
    </svg>`;
}

/** Bars, intervals and verdict all count who was drawn first. An offline validator is drawn, but wins no block. */
export function Winners() {
  const f = fairness.value;
  if (!f?.draws) return html`<${Card} title=${t("whoWins")}><p class="empty">${t("noDraws")}</p><//>`;

  const list = f.participants
    .filter((p) => allValidators.value.some((v) => v.key === p.key))
    .map((p) => ({ name: "", ...p }))
    .sort((a, b) => b.expected - a.expected || byName(a, b));
  if (f.guests) list.unshift({ ...f.others, name: t("allGuests") });

  const scale = Math.max(...list.map((p) => Math.max(p.high, p.expected)));
  const head = ["participant", "drawnFirst", "expected", "interval", "won", "missed"].map((key) => t(key));
  const rows = () => list.map((p) => [
    p.name, number(p.observed), number(p.expected, 1), `${number(p.low, 1)} – ${number(p.high, 1)}`,
    number(p.won), number(p.missed),
  ]);

  return html`
    <${Card} title=${t("whoWins")} lead=${t("whoWinsLead")}>
      <${Chart} label=${t("whoWins")} rows=${rows} head=${head}>
        ${list.map((p) => html`
          <div class="won" key=${p.key}>
            <span>
              ${p.key ? html`<${Who} id=${p.key} name=${p.name} /> <${PenaltyTag} id=${p.key} />` : `♥ ${p.name}`}
            </span>
            <${Bar} ...${p} color=${p.key ? colorOf(p.key) : "guest"} value=${p.observed} scale=${scale} />
            <span class="value">
              ${percent(p.observed / f.draws)} <small>/ ${percent(p.expected / f.draws)}</small>
            </span>
          </div>`)}
      <//>
      ${f.fair && f.draws < minDraws
        ? html`<p class="verdict">${t("fewDraws", { draws: number(f.draws), needed: minDraws })}</p>`
        : html`
          <${Verdict} good=${f.fair}>
            ${t(f.fair ? "fair" : "unfair")} <small>${t("fairness", { draws: number(f.draws) })}</small>
          <//>`}
      <p>${t("intervalNote", { confidence: percent(f.confidence, 0) })}</p>
      ${list.some((p) => p.missed > 0) && html`<p>${t("missedNote")}</p>`}
    <//>`;
}

/**
 * Groups guests by balance, the highest first.
 * @param {GuestStats[]} guests
 */
function groupsOf(guests) {
  const balances = [...new Set(guests.map((g) => g.balance))].sort((a, b) => b - a);

  return balances.map((balance) => {
    const members = guests.filter((g) => g.balance === balance);
    return { balance, members, won: sum(members, (g) => g.won), expected: sum(members, (g) => g.expected) };
  });
}

/**
 * Compares the two largest groups, so that a mistyped balance does not spoil the experiment.
 * @param {{ groups: ReturnType<typeof groupsOf> }} props
 */
function Ratio({ groups }) {
  const largest = [...groups].sort((a, b) => b.members.length - a.members.length).slice(0, 2);
  const [rich, poor] = largest.sort((a, b) => b.balance - a.balance);
  if (!poor) return null;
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

/** Blocks won by guests, against their balances. */
export function GuestWins() {
  const guests = fairness.value?.guests;
  if (!guests) return null;

  const groups = groupsOf(guests);
  const scale = 1.05 * Math.max(...groups.map((g) => Math.max(g.won, g.expected)));
  const newest = blocks.value.at(-1)?.key;
  const skipped = guests.some((g) => !g.left && g.observed - g.won > 2); // a guest that leaves can miss two blocks

  return html`
    <${Card} title=${t("guestWins")} lead=${t("guestWinsLead")}>
      <${Ratio} groups=${groups} />
      ${groups.map((group) => html`
        <div class="won" key=${group.balance}>
          <b>${t("balance")} ${number(group.balance)}</b>
          <${Bar} color="" value=${group.won} expected=${group.expected} scale=${scale} />
          <span class="value"><b>${number(group.won)}</b> <small>/ ${number(group.expected, 1)}</small></span>
        </div>
        <ul class="guests">
          ${group.members.map((g) => html`
            <li key=${g.session} class=${g.left ? "left" : guestColor(g.session)} aria-current=${g.session === newest}>
              ${guestName(g.session)} <b>♥ ${number(g.won)}</b>
            </li>`)}
        </ul>`)}
      ${skipped && html`<p>${t("guestsSkipped")}</p>`}
    <//>`;
}
