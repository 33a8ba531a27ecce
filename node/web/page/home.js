import { useState } from "./vendor.js";
import { milliseconds } from "./faults.js";
import { Feed } from "./feed.js";
import { Invitation, useInvitation } from "./invitation.js";
import { head, lastBlockAt, now, pool, rate, since, staking, stale, status } from "./live.js";
import { isProjector } from "./projector.js";
import { Quorum } from "./quorum.js";
import { LatestRecords } from "./records.js";
import { StakeShares } from "./shares.js";
import { Strip } from "./strip.js";
import { tally } from "./tally.js";
import { duration, number, t } from "./text.js";
import { Card, html } from "./ui.js";
import { ResizeButton, Welcome } from "./welcome.js";
import { GuestWins, Winners } from "./winners.js";

/** The names of more guests take the room of the latest records. */
const fewGuests = 8;

/** A class gets a large QR code until its first block. The teacher can also switch, for students who come late. */
export function Home() {
  const { params } = status.value;
  const invitation = useInvitation();
  const isClassArriving = Boolean(params.guests) && head.value === 0;

  // A choice from before the first block ends with that block.
  const [choice, choose] = useState(null);
  const wantsLarge = choice?.isClassArriving === isClassArriving ? choice.isLarge : isClassArriving;
  const canBeLarge = isProjector.value && Boolean(invitation.link);
  const isLarge = canBeLarge && wantsLarge;

  const isLayoutUnknown = isProjector.value && wantsLarge && invitation.isLoading && !stale.value;
  if (isLayoutUnknown) return null;

  const resize = () => choose({ isClassArriving, isLarge: !isLarge });
  const button = canBeLarge && html`<${ResizeButton} isLarge=${isLarge} onClick=${resize} />`;
  const card = html`<${Invitation} invitation=${invitation} optional=${!params.guests} action=${button} />`;

  return isLarge ? html`<${Welcome} invitation=${card}><${NextBlock} /><//>` : html`<${Board} invitation=${card} />`;
}

/** The three columns fill a projector. The lists get the rows that the other cards leave. */
function Board({ invitation }) {
  const { params } = status.value;
  const guests = tally.value.guests.length;
  const hasChart = guests > 0 || Boolean(params.staking);
  const rule = html`<div class="first"><${NextBlock} /></div>`;

  // After the lottery of a class, the rule decides about blocks again. It gets the middle back.
  const hadClass = tally.value.isKept || guests > fewGuests;
  const isLotteryOver = hadClass && !params.staking && isConditional() && !guestsCauseBlocks();
  const isRuleCentral = !hasChart || isLotteryOver;
  const isRuleAside = !isRuleCentral && hasRule();

  return html`
    <${Top} />
    <div class="board">
      <div>
        ${hasChart ? html`<${GuestWins} /><${StakeShares} />` : html`<${Winners} />`}
        ${guests <= fewGuests && html`<${LatestRecords} count=${hasChart ? 2 : 6} />`}
      </div>
      <div class=${isRuleCentral ? "middle" : "middle with-winners"}>
        ${isRuleCentral ? rule : html`<${Winners} />`}<${Quorum} />
      </div>
      <div>
        ${invitation}
        ${isRuleAside && rule}
        <${Feed} limit=${isRuleAside ? 1 : 3} />
      </div>
    </div>`;
}

const isConditional = () => status.value.rule.trim() !== "true";
const hasRule = () => !stale.value && isConditional();

const Figure = ({ label, children }) => html`<div><span>${label}</span><strong>${children}</strong></div>`;

function Top() {
  const perMinute = 60 * rate.value;
  const burned = staking.value?.totals.burned;

  return html`
    <div class="top">
      <h1 class="height"><span>${t("height")}</span> <strong>${number(head.value)}</strong></h1>
      <p class="since">
        ${head.value > 0 && !stale.value && t("sinceBlock", { time: duration(now.value - lastBlockAt.value) })}
      </p>
      <div class="figures">
        <${Figure} label=${t("blocksPerMinute")}>${number(perMinute, perMinute > 0 && perMinute < 10 ? 1 : 0)}<//>
        <${Figure} label=${t("records")}>${number(status.value.totals.records)}<//>
        ${burned > 0 && html`<${Figure} label=${t("burnedTotal")}>${number(burned)}<//>`}
      </div>
    </div>
    ${head.value > 0 ? html`<${Strip} />` : html`<p class="empty">${t("noBlocks")}</p>`}`;
}

// A comparison in a builder rule. Other terms are shown as code.
const term = /^\(*\s*(pool\.size|pool\.bytes|pool\.age|pool\.span|idle|height)\s*(>=|>)\s*(?:(\d+)|duration\(\s*['"]([\d.a-z]+)['"]\s*\))\s*\)*$/;

/**
 * Splits a rule at "||". Each alternative has its code and, where it is a comparison with a
 * known value, {name, limit}: durations in milliseconds.
 */
export const alternatives = (rule) =>
  rule.split("||").map((part) => {
    const code = part.trim();
    const [, name, operator, count, time] = code.match(term) ?? [];
    return name ? { code, name, limit: time ? milliseconds(time) : Number(count) + (operator === ">" ? 1 : 0) } : { code };
  });

// In milliseconds. After such a pause, the guests that the status counts have left: they stay until the next block.
const guestPause = 5000;

const guestsCauseBlocks = () => status.value.guests > 0 && now.value - lastBlockAt.value < guestPause;

/** The builder rule with its current values, unless it always holds. */
export function NextBlock() {
  const { poolOldest, poolNewest, rule } = status.value;
  if (!hasRule()) return null;

  const waiting = pool.value.records;
  const conditions = alternatives(rule);
  const values = {
    "pool.size": waiting,
    "pool.bytes": pool.value.bytes,
    "pool.age": waiting && poolOldest ? Math.max(0, since(poolOldest)) : 0,
    "pool.span": waiting && poolOldest ? Date.parse(poolNewest) - Date.parse(poolOldest) : 0,
    idle: now.value - lastBlockAt.value,
    height: head.value + 1,
  };
  return html`
    <${Card} title=${t("nextBlock")} lead=${t("nextBlockLead")}>
      ${conditions.map((a, i) => html`
        <div class="condition" key=${a.code}>
          ${i > 0 && html`<small class="or">${t("or")}</small>`}
          <code>${a.code}</code>
          ${a.name && html`<${Progress} name=${a.name} value=${Math.min(values[a.name], a.limit)} limit=${a.limit} />`}
        </div>`)}
      ${!conditions.some((a) => a.name === "pool.size") && html`<p>${t("poolCount", { n: number(waiting) })}</p>`}
      ${guestsCauseBlocks() && html`<p>${t("guestsCauseBlocks")}</p>`}
    <//>`;
}

const isTime = (name) => ["idle", "pool.age", "pool.span"].includes(name);

function Progress({ name, value, limit }) {
  const parts = isTime(name) || limit > 12 ? 1 : limit;
  const filled = (i) => (parts === 1 ? value / limit : value > i ? 1 : 0);
  const show = (n) => (isTime(name) ? number(n / 1000, limit < 10_000 && n % 1000 ? 1 : 0) : number(n));
  return html`
    <div class="progress" aria-hidden="true">${Array.from({ length: Math.max(1, parts) }, (_, i) => html`<svg key=${i}><rect class="track" width="100%" height="100%" rx="4" /><rect width=${`${100 * filled(i)}%`} height="100%" rx="4" /></svg>`)}</div>
    <p>${t(`progress.${name}`, { value: show(value), limit: show(limit) })}</p>`;
}
