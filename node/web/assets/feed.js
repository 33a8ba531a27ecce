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
    <a class="button" href="#/${route}">${question}</a>
  </div>`;

/** @param {{withPenalties: boolean}} props Halts and faults concern every view. */
export function Banners({ withPenalties }) {
  const list = activeIncidents.value.filter((e) => withPenalties || !e.key).slice(0, maxBanners);

  return html`<div role="status">${list.map((e) => html`<${Banner} ...${e} key=${e.text} />`)}</div>`;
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
            <span>${e.height ? blockLink(e.height) : t("genesis")}</span><span>${age(e)}</span>
          </p>
          <a href="#/${e.route}">${e.question}</a>
        </li>`)}
      </ol>
    <//>`;
}
