import { Invitation } from "./invitation.js";
import { blocks, head, lastBlockAt, now, pool, rate, since, staking, stale, status, validators } from "./live.js";
import { LatestRecords } from "./records.js";
import { StakeShares } from "./shares.js";
import { duration, number, t } from "./text.js";
import { Card, StakeBar, Strip, Who, byName, html } from "./ui.js";
import { GuestWins, Winners } from "./winners.js";

export function Home() {
  return html`
    <${Top} />
    <div class="columns">
      <div><${GuestWins} /><${StakeShares} /><${Winners} /><${LatestRecords} /></div>
      <div>
        <${Invitation} optional=${!status.value.params.guests} />
        <div class="first"><${NextBlock} /><${Quorum} /></div>
      </div>
    </div>`;
}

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
    ${head.value > 0 ? html`<${Strip} list=${blocks.value.slice(-24)} />` : html`<p class="empty">${t("noBlocks")}</p>`}`;
}

// A comparison in a builder rule. Other terms are shown as code.
const term = /^\(*\s*(pool\.size|pool\.bytes|pool\.age|pool\.span|idle|height)\s*(>=|>)\s*(?:(\d+)|duration\(\s*['"]([\d.a-z]+)['"]\s*\))\s*\)*$/;

const units = { ms: 1, s: 1000, m: 60_000, h: 3_600_000 };

const milliseconds = (text) =>
  [...text.matchAll(/([\d.]+)(ms|s|m|h)/g)].reduce((sum, [, n, unit]) => sum + n * units[unit], 0);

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

/** The builder rule with its current values. */
export function NextBlock() {
  if (stale.value) return null;

  const { poolOldest, poolNewest, guests, rule } = status.value;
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
    <${Card} title=${t("nextBlock")} lead=${t("nextBlockLead", { name: status.value.name })}>
      ${conditions.map((a, i) => html`
        <div class="condition" key=${a.code}>
          ${i > 0 && html`<small class="or">${t("or")}</small>`}
          <code>${a.code}</code>
          ${a.name && html`<${Progress} name=${a.name} value=${Math.min(values[a.name], a.limit)} limit=${a.limit} />`}
        </div>`)}
      ${!conditions.some((a) => a.name === "pool.size") && html`<p>${t("poolCount", { n: number(waiting) })}</p>`}
      ${guests > 0 && values.idle < guestPause && html`<p>${t("guestsCauseBlocks")}</p>`}
    <//>`;
}

const isTime = (name) => ["idle", "pool.age", "pool.span"].includes(name);

function Progress({ name, value, limit }) {
  const parts = isTime(name) || limit > 12 ? 1 : limit;
  const filled = (i) => (parts === 1 ? value / limit : value > i ? 1 : 0);
  const show = (n) => (isTime(name) ? number(n / 1000, limit < 10_000 && n % 1000 ? 1 : 0) : number(n));
  return html`
    <div class="progress" aria-hidden="true">${Array.from({ length: Math.max(1, parts) }, (_, i) => html`<svg key=${i} height="8"><rect class="track" width="100%" height="8" rx="4" /><rect width=${`${100 * filled(i)}%`} height="8" rx="4" /></svg>`)}</div>
    <p>${t(`progress.${name}`, { value: show(value), limit: show(limit) })}</p>`;
}

function Quorum() {
  if (stale.value) return html`<${Card} title=${t("quorum")}><p>${t("quorumUnknown")}</p><//>`;

  const list = validators.value
    .filter((v) => v.effectiveStake > 0)
    .sort((a, b) => b.online - a.online || b.effectiveStake - a.effectiveStake || byName(a, b));
  const total = list.reduce((n, v) => n + v.effectiveStake, 0);
  const online = list.filter((v) => v.online);
  const stake = online.reduce((n, v) => n + v.effectiveStake, 0);
  const quorum = (n) => 3 * n > 2 * total;
  const spare = quorum(stake - Math.max(0, ...online.map((v) => v.effectiveStake)));
  const values = { stake: number(stake), total: number(total), needed: number(Math.floor((2 * total) / 3) + 1) };

  const segments = list.map((v) => ({ key: v.key, name: v.name, weight: v.effectiveStake, off: !v.online }));
  const punished = staking.value?.validators.filter((v) => isPunished(v) && !list.some((x) => x.key === v.key)) ?? [];

  return html`
    <${Card} title=${t("quorum")}>
      <${StakeBar} segments=${segments} mark=${{ at: (2 * total) / 3, label: t("twoThirds") }} />
      <p>${t("quorumIs", values)} ${t(!quorum(stake) ? "quorumLost" : spare ? "quorumSpare" : "quorumTight")}</p>
      <ul class="voters">${[...list, ...punished].map((v) => html`<${Voter} key=${v.key} validator=${v} />`)}</ul>
    <//>`;
}

const isPunished = (bond) => bond?.state === "jailed" || bond?.state === "banned";

function Voter({ validator: { key, name, online, effectiveStake } }) {
  const bond = staking.value?.validators.find((v) => v.key === key);
  const problem = isPunished(bond) ? t(`state.${bond.state}`) : !online && t("offline");
  const view = bond?.state === "banned" ? "slash" : "validator";

  return html`
    <li>
      <a href=${`#/${view}/${encodeURIComponent(name)}`}><${Who} id=${key} name=${name} /></a>
      <span class="bad">${problem}</span>
      ${number(effectiveStake)}
      ${bond?.delegatedStake > 0 && html`<small>${t("withDelegated", { n: number(bond.delegatedStake) })}</small>`}
    </li>`;
}
