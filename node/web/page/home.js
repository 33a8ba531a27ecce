import { useState } from "./vendor.js";
import { Connect, useFunds } from "./connect.js";
import { milliseconds } from "./faults.js";
import { Feed } from "./feed.js";
import { ClassResult } from "./guestwins.js";
import { Invitation, useInvitation } from "./invitation.js";
import { head, isHalted, lastBlockAt, now, pool, rate, sinceAtNode, staking, stale, status } from "./live.js";
import { MakeBlocks, planBlocks } from "./makeblocks.js";
import { isProjector } from "./projector.js";
import { Quorum } from "./quorum.js";
import { LatestRecords } from "./records.js";
import { StakeShares } from "./shares.js";
import { Start } from "./start.js";
import { Strip } from "./strip.js";
import { tally } from "./tally.js";
import { duration, number, t } from "./text.js";
import { incidents } from "./timeline.js";
import { Card, html } from "./ui.js";
import { ResizeButton, Welcome } from "./welcome.js";
import { Winners } from "./winners.js";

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

  if (isLarge) return html`<${Welcome} invitation=${card}><${NextBlock} /><//>`;
  return html`<${Board} invitation=${invitation} invitationCard=${card} />`;
}

/** The three columns fill a projector. The lists get the rows that the other cards leave. */
function Board({ invitation: { data: access, link, isLoading }, invitationCard }) {
  const { params } = status.value;
  const guests = tally.value.guests.length;
  const hasBlocks = head.value > 0;
  const hasChart = guests > 0 || (hasBlocks && Boolean(params.staking));

  // A class makes its blocks by hand, and one student's click would spoil that. Without an address, no class can come.
  const mayHaveClass = params.guests && (hasBlocks || !access || Boolean(link));
  const isStart = !hasBlocks && !mayHaveClass;

  // Once there are blocks, a QR code, events or the rule next to a chart take the room of addresses and accounts.
  const isColumnTaken = Boolean(link) || incidents.value.length > 0 || (hasChart && isConditional());
  const showsConnect = isStart || (!mayHaveClass && !isColumnTaken);

  const funds = useFunds(showsConnect || (!params.faucet && isConditional()));
  const plan = mayHaveClass ? null : planBlocks(alternatives(status.value.rule), funds?.accounts ?? []);
  const inCluster = Boolean(access?.inCluster);
  const rule = html`<div class="first"><${NextBlock}>${!isStart && html`<${MakeBlocks} plan=${plan} />`}<//></div>`;

  // After the lottery of a class, the rule decides about blocks again. It gets the middle back.
  const hadClass = tally.value.isKept || guests > fewGuests;
  const isLotteryOver = hadClass && !params.staking && isConditional() && !guestsCauseBlocks();
  const isRuleCentral = !hasChart || isLotteryOver;
  const isRuleAside = !isRuleCentral && hasRule();
  const ruleStyle = mayHaveClass ? "large-rule" : "small-rule";

  return html`
    <${Top} />
    <div class=${isStart ? "board starting" : "board"}>
      <div>
        ${isStart && html`<${Start} plan=${plan} inCluster=${inCluster} isLoading=${!funds || isLoading} />`}
        ${hasChart ? html`<${ClassResult} /><${StakeShares} />` : html`<${Winners} />`}
        ${guests <= fewGuests && html`<${LatestRecords} count=${hasChart ? 2 : 6} />`}
      </div>
      <div class="middle ${isRuleCentral ? ruleStyle : "with-winners"}">
        ${isRuleCentral ? rule : html`<${Winners} />`}<${Quorum} />
      </div>
      <div>
        ${invitationCard}
        ${isRuleAside && rule}
        ${showsConnect
          ? html`<${Connect} funds=${funds} isForwarded=${inCluster && !link} />`
          : html`<${Feed} limit=${isRuleAside ? 1 : 3} />`}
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
    ${head.value > 0 ? html`<${Strip} />` : html`<p class="no-blocks">${t("noBlocks")}</p>`}`;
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
export function NextBlock({ children }) {
  const { poolOldest, poolNewest, rule } = status.value;
  if (!hasRule()) return null;

  const waiting = pool.value.records;
  const isManual = rule.trim() === "manual";
  const conditions = alternatives(rule);
  const values = {
    "pool.size": waiting,
    "pool.bytes": pool.value.bytes,
    "pool.age": waiting && poolOldest ? Math.max(0, sinceAtNode(poolOldest)) : 0,
    "pool.span": waiting && poolOldest ? Date.parse(poolNewest) - Date.parse(poolOldest) : 0,
    idle: now.value - lastBlockAt.value,
    height: head.value + 1,
  };
  return html`
    <${Card} title=${t("nextBlock")} lead=${t(isManual ? "manualLead" : "nextBlockLead")}>
      ${conditions.map((a, i) => html`
        <div class="condition" key=${a.code}>
          ${i > 0 && html`<small class="or">${t("or")}</small>`}
          <code>${a.code}</code>
          ${a.name && html`<${Progress} name=${a.name} value=${Math.min(values[a.name], a.limit)} limit=${a.limit} />`}
        </div>`)}
      ${!conditions.some((a) => a.name === "pool.size") && html`<p>${t("poolCount", { n: number(waiting) })}</p>`}
      ${guestsCauseBlocks() && html`<p>${t("guestsCauseBlocks")}</p>`}
      ${children}
    <//>`;
}

const isTime = (name) => ["idle", "pool.age", "pool.span"].includes(name);

function Progress({ name, value, limit }) {
  // A bar for one record would only flicker, unless a halt keeps that record waiting.
  const isInstant = name === "pool.size" && limit === 1 && !(isHalted.value && value > 0);
  if (isInstant) return html`<p class="any-record">${t("anyRecord")}</p>`;

  const parts = isTime(name) || limit > 12 ? 1 : limit;
  const filled = (i) => (parts === 1 ? value / limit : value > i ? 1 : 0);
  const show = (n) => (isTime(name) ? number(n / 1000, limit < 10_000 && n % 1000 ? 1 : 0) : number(n));
  return html`
    <div class="progress" aria-hidden="true">${Array.from({ length: Math.max(1, parts) }, (_, i) => html`<svg key=${i}><rect class="track" width="100%" height="100%" rx="4" /><rect width=${`${100 * filled(i)}%`} height="100%" rx="4" /></svg>`)}</div>
    <p>${t(`progress.${name}`, { value: show(value), limit: show(limit) })}</p>`;
}
