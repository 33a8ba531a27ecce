// The view Join: guests take part in the draw from a phone.
import {
  changeBpm, confirmed, enter, guest, guestMessage, isEarlierEntry, isFormWaiting, lastBalance, lastSession, leave,
} from "./guest.js";
import { missingHost } from "./guesthost.js";
import { lastWin } from "./lastwin.js";
import { fairness, second, stale, status } from "./live.js";
import { guestColor, guestName, otherGuestNames } from "./names.js";
import { Message } from "./notice.js";
import { Strip } from "./strip.js";
import { clean, number, percent, t } from "./text.js";
import { Card, Chart, StakeBar, html, useNode } from "./ui.js";
import { WaitButton } from "./waitbutton.js";

/** @import { Lease } from "./guest.js" */
/** @typedef {{ key: string, name: string, weight: number, host?: string }} Participant */

/** @param {SubmitEvent & { currentTarget: HTMLFormElement }} event */
function submit(event) {
  event.preventDefault();

  const form = event.currentTarget;
  const bpm = Number(form.bpm.value);

  return guest.value ? changeBpm(bpm) : enter(Number(form.balance.value), bpm);
}

/** @param {{ name: string }} props */
const Field = ({ name, ...rest }) => html`
  <label>${t(name)}<input name=${name} type="number" inputmode="numeric" required ...${rest} /></label>`;

export function Join() {
  const params = status.value?.params;
  const own = guest.value;
  const heading = html`
    <div class="heading">
      <h1>${t("joinTitle")}</h1>
      <p class="lead">${t(params?.guests ? "joinLead" : "joinOff")}</p>
    </div>`;
  if (!params?.guests) return heading;

  const most = params.maxGuestBalance;
  const balance = Math.min(lastBalance.value, most);
  const message = missingHost.value ? t("hostMissing", { name: clean(missingHost.value) }) : guestMessage.value;
  const values = own && { balance: number(own.balance), bpm: number(own.bpm) };

  return html`
    <${Message} value=${values && isEarlierEntry.value && t("earlierEntry", values)} />
    ${own ? html`<${Chances} own=${own} />` : heading}
    ${!own && lastSession.value && html`<${Badge} session=${lastSession.value} />`}
    <${Card}>
      <form class="fields" onSubmit=${submit}>
        ${!own && html`<${Field} name="balance" min="1" max=${most} defaultValue=${balance} />`}
        <${Field} key=${`bpm ${own?.bpm}`} name="bpm" min="0" max="1000000" defaultValue=${own?.bpm ?? 72} />
        <${WaitButton} isPrimary isWaiting=${isFormWaiting.value} waitingText=${t(own ? "sending" : "entering")}
          disabled=${stale.value}>
          ${t(own ? "changeBpm" : "enterDraw")}
        <//>
        ${own && html`
          <${WaitButton} isWaiting=${own.leaving} waitingText=${t("leaving")} onClick=${leave}>${t("leave")}<//>`}
      </form>
      <${Message} value=${message} />
      <p>${own ? t("leaseRules") : t("guestRules", { guests: number(params.maxGuests), balance: number(most) })}</p>
    <//>`;
}

/**
 * @param {Lease} own
 * @param {boolean} isDrawn
 */
function title(own, isDrawn) {
  if (own.leaving) return t("leaving");
  if (stale.value || !confirmed.value) return t("checking");
  return t(isDrawn ? "youAreIn" : "soonIn");
}

/** @param {{ session: string }} props */
function Badge({ session }) {
  const height = lastWin.value;

  return html`
    <p class=${`badge ${guestColor(session)}`}>
      <span>
        <b>${guestName(session)}</b>
        ${otherGuestNames(session).map(({ lang, name }) => html`<span lang=${lang}>${name}</span>`)}
      </span>
      <span role="status">
        ${height && html`<a href="#/draw/${height}">${t("lastWin", { height: number(height) })}</a>`}
      </span>
    </p>`;
}

/** @param {{ own: Lease }} props */
function Chances({ own }) {
  const { data } = useNode((client) => client.call("draw", { limit: 1 }), second.value);
  /** @type {Participant[]} */
  const participants = data?.participants ?? [];
  const mine = participants.find((p) => p.key === own.session);
  const counts = fairness.value?.guests?.find((g) => g.session === own.session);
  const wins = counts ? t("of", { value: number(counts.won), total: number(counts.heights) }) : "…";

  const segments = participants
    .map((p) => ({ ...p, name: p.host ? guestName(p.key) : p.name, own: p === mine }))
    .sort((a, b) => Number(b.own) - Number(a.own) || b.weight - a.weight);
  const rows = () => segments.map((p) => [p.name, number(p.weight)]);
  const needle = mine && { at: mine.weight / 2, label: t("you") };

  return html`
    <div class="heading">
      <h1>${title(own, Boolean(mine))}</h1>
      <p class="lead">${t("youAreInLead", { bpm: number(own.bpm) })}</p>
    </div>
    <${Badge} session=${own.session} />
    <${Card}>
      <div class="figures">
        <div><span>${t("balance")}</span><strong>${number(own.balance)}</strong></div>
        <div>
          <span>${t("yourShare")}</span>
          <strong>${data && mine ? percent(mine.weight / data.totalWeight) : "…"}</strong>
        </div>
        <div><span>${t("yourWins")}</span><strong>${wins}</strong></div>
      </div>
      ${data && html`
        <${Chart} label=${t("nextDraw")} head=${[t("participant"), t("balance")]} rows=${rows}>
          <${StakeBar} height=${48} segments=${segments} needle=${needle} />
        <//>`}
      <${Strip} mine=${own.session} />
    <//>`;
}
