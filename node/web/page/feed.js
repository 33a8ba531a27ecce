// Events as banners and as a list.
import { blockLink } from "./layout.js";
import { since } from "./live.js";
import { duration, t } from "./text.js";
import { activeIncidents, incidents } from "./timeline.js";
import { Card, html } from "./ui.js";

/** @import { Incident } from "./timeline.js" */

/** More would push the view off the screen. */
const maxBanners = 3;

/** @param {Pick<Incident, "kind" | "text" | "detail" | "route" | "question">} props */
export const Banner = ({ kind, text, detail, route, question }) => html`
  <div class="banner ${kind}">
    <p><b>${text}</b> ${detail}</p>
    ${route && html`<a class=${kind === "fault" ? "" : "button"} href="#/${route}">${question}</a>`}
  </div>`;

/** @param {Incident} incident */
const isFault = (incident) => Number(incident.kind === "fault");

/**
 * Halts and faults concern every view, penalties only the live one. A fault matters less than what it causes.
 * @param {{view: string}} props
 */
export function Banners({ view }) {
  const list = activeIncidents.value.filter((e) => !view || !e.key).sort((a, b) => isFault(a) - isFault(b));

  return html`
    <div role="status">${list.slice(0, maxBanners).map((e) => html`
      <${Banner} ...${e} key=${e.text} route=${e.route !== view && e.route} />`)}
    </div>`;
}

/** @param {Incident} incident */
function age({ time, isActive }) {
  if (time) return t("ago", { time: duration(since(time)) });
  return t(isActive ? "ongoing" : "over");
}

/** @param {{limit?: number, validator?: string}} props */
export function Feed({ limit, validator }) {
  const list = incidents.value.filter((e) => !validator || e.key === validator).slice(0, limit);

  return list.length > 0 && html`
    <${Card} title=${t("events")}>
      <ol class="feed">${list.map((e) => html`
        <li class=${e.kind}>
          <p><b>${e.text}</b> ${e.detail}</p>
          <p class="facts">
            ${e.height > 0 && !e.beganEarlier && html`<span>${blockLink(e.height)}</span>`}<span>${age(e)}</span>
          </p>
          <a href="#/${e.route}">${e.question}</a>
        </li>`)}
      </ol>
    <//>`;
}
