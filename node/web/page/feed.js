// Events as a banner and as a list.
import { Heading, blockLink } from "./layout.js";
import { penaltiesFrom, since, stale, status } from "./live.js";
import { ConnectionNotice } from "./notice.js";
import { duration, number, t } from "./text.js";
import { activeIncidents, incidents } from "./timeline.js";
import { Card, explain, html } from "./ui.js";

/** @import { Incident } from "./timeline.js" */

/** @param {Pick<Incident, "kind" | "text" | "detail" | "route" | "question"> & {more?: number}} props */
export const Banner = ({ kind, text, detail, route, question, more }) => html`
  <div class="banner ${kind}">
    <p><b>${text}</b> ${detail}</p>
    ${route && html`<a class="button" href="#/${route}">${question}</a>`}
    ${!!more && html`<a href="#/events">${t("moreEvents", { n: more })}</a>`}
  </div>`;

/**
 * A fault matters less than what it causes.
 * @param {Incident} incident
 */
const urgency = ({ kind }) => Number(kind === "halt") - Number(kind === "fault");

/**
 * Shows only the most urgent message. Halts and faults concern every view, penalties only the live one.
 * @param {{view: string}} props
 */
export function Banners({ view }) {
  if (!status.value || stale.value) return html`<${ConnectionNotice} />`;

  // A node without a quorum is not ready either, but the banner of the halt says more.
  const { warning, notReady } = status.value;
  if (notReady && !warning) {
    return html`<div role="status" class="notice bad">${explain({ message: notReady, reason: "NotReady" })}</div>`;
  }

  const [first, ...others] = activeIncidents.value
    .filter((e) => !view || !e.key)
    .sort((a, b) => urgency(b) - urgency(a));

  return html`
    <div role="status">
      ${first && html`<${Banner} ...${first} route=${first.route !== view && first.route} more=${others.length} />`}
    </div>
    ${!first && html`<${ConnectionNotice} />`}`;
}

function eventsLead() {
  if (penaltiesFrom.value > 1) return t("eventsUnknown", { height: number(penaltiesFrom.value) });
  return !incidents.value.length && t("noEvents");
}

export const EventsView = () => html`
  <${Heading} title=${t("whatHappened")} lead=${eventsLead()} />
  <${Feed} />`;

/** @param {Incident} incident */
function age({ time, isActive }) {
  if (time) return t("ago", { time: duration(since(time)) });
  return t(isActive ? "ongoing" : "over");
}

/** @param {{limit?: number, validator?: string}} props */
export function Feed({ limit, validator }) {
  const all = incidents.value.filter((e) => !validator || e.key === validator);
  const list = all.slice(0, limit);
  const omitted = all.length - list.length;
  const more = omitted > 0 && html`<a href="#/events">${t("moreEvents", { n: omitted })}</a>`;

  return list.length > 0 && html`
    <${Card} title=${t("events")} action=${more}>
      <ol class="feed">${list.map((e) => html`
        <li class=${e.kind}>
          <p><b>${e.text}</b> <span class="detail">${e.detail}</span></p>
          <p class="facts">
            ${e.height > 0 && !e.beganEarlier && html`<span>${blockLink(e.height)}</span>`}<span>${age(e)}</span>
          </p>
          <a href="#/${e.route}">${e.question}</a>
        </li>`)}
      </ol>
    <//>`;
}
