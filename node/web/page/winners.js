// Results of the lottery against what the weights promise.
import { Bar } from "./bar.js";
import { ClassResult } from "./guestwins.js";
import { fairness } from "./live.js";
import { PenaltyTag } from "./quorum.js";
import { number, percent, t } from "./text.js";
import { Card, Chart, Verdict, Who, allValidators, byName, colorOf, html } from "./ui.js";

// With fewer draws, the audit would miss even a validator that is drawn twice as often as it should be. The
// terminal uses the same number.
const minDraws = 50;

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
    <${Card} title=${t("whoWins")} lead=${t("whoWinsLead", { confidence: percent(f.confidence, 0) })} kind="growing">
      <${Chart} label=${t("whoWins")} rows=${rows} head=${head} note=${t("missedNote")}>
        <div class="won captions"><small>${t("drawn")}</small><small>${t("expected")}</small></div>
        ${list.map((p) => html`
          <div class="won" key=${p.key}>
            <span><${Who} id=${p.key} name=${p.name} /> <${PenaltyTag} id=${p.key} /></span>
            <${Bar} ...${p} color=${p.key ? colorOf(p.key) : "guest"} value=${p.observed} scale=${scale} />
            <span class="value">${percent(p.observed / f.draws)}</span>
            <small class="value">${percent(p.expected / f.draws)}</small>
          </div>`)}
      <//>
      ${f.fair && f.draws < minDraws
        ? html`<p class="verdict">${t("fewDraws", { draws: number(f.draws), needed: minDraws })}</p>`
        : html`
          <${Verdict} good=${f.fair}>
            ${t(f.fair ? "fair" : "unfair")} <small>${t("fairness", { draws: number(f.draws) })}</small>
          <//>`}
    <//>`;
}

/** Releases export the card from this module, under this name. */
export const GuestWins = ClassResult;
