// The newest blocks in the colors of their winners.
import { useRef, useState } from "./vendor.js";
import { blocks, rate } from "./live.js";
import { guestName } from "./names.js";
import { number, t } from "./text.js";
import { colorOf, html, initials } from "./ui.js";

/** @import { Winner } from "./client.js" */

const shownBlocks = 24;

/** In milliseconds. A finger leaves the strip before its tap becomes a click. */
const releaseDelay = 300;

/** @param {{block: Winner, isOwn: boolean, isNewest: boolean}} props */
function StripLink({ block: { height, key, guest, validator, round, commitRound = 0 }, isOwn, isNewest }) {
  const name = guest ? guestName(key) : validator;
  const rounds = Math.max(round, commitRound) + 1;
  const winner = t("wonBy", { height: number(height), name });
  const label = rounds > 1 ? `${winner}${t("comma")}${t("nRounds", { n: number(rounds) })}` : winner;

  const [animal, digits] = name.split(" ");
  const mark = isOwn ? "★" : guest ? digits : initials(name);

  return html`
    <a href="#/draw/${height}" class=${isOwn ? "own" : colorOf(key)} title=${label} tabindex=${isNewest ? 0 : -1}
      aria-label=${guest ? label : `${mark}: ${label}`} data-rounds=${rounds > 1 ? rounds : undefined}>
      ${guest && html`<small>${animal} </small>`}${mark}
    </a>`;
}

/**
 * The strip is one stop for the tab key. The arrow keys move within it.
 * @param {KeyboardEvent & {target: HTMLElement}} event
 */
function moveFocus({ key, target }) {
  const item = target.closest("li");
  const next = { ArrowLeft: item?.previousElementSibling, ArrowRight: item?.nextElementSibling }[key];

  // The strip hides the older blocks that do not fit.
  const edge = item?.parentElement?.getBoundingClientRect().left ?? 0;
  if (next && next.getBoundingClientRect().left >= edge) next.querySelector("a")?.focus();
}

/**
 * The newest block is at the right. The strip holds still under the pointer and while it has the focus. A pointer must
 * move for that: the strip can also appear under one that rests, when a notice closes.
 * @param {{mine?: string}} props
 */
export function Strip({ mine }) {
  const [held, setHeld] = useState(/** @type {Winner[] | null} */ (null));
  const timer = useRef(0);
  const list = held ?? blocks.value.slice(-shownBlocks);
  const last = list.at(-1)?.height ?? 0;

  // Only another name restarts an animation, so two alternate. Several blocks can arrive in one frame.
  const slide = useRef({ last, name: 0 });
  if (slide.current.last !== last) slide.current = { last, name: 1 - slide.current.name };

  const hold = () => {
    clearTimeout(timer.current);
    setHeld(list);
  };
  const release = () => {
    clearTimeout(timer.current);
    timer.current = window.setTimeout(() => setHeld(null), releaseDelay);
  };

  return html`
    <div class="strip" onPointerMove=${hold} onPointerDown=${hold} onPointerLeave=${release}
      onfocusin=${hold} onfocusout=${release}>
      <ol class=${!held && rate.value < 2 ? `slide-${slide.current.name}` : ""} onKeyDown=${moveFocus}>
        ${list.map((b) => html`
          <li key=${b.height} class=${b.height === last ? "newest" : ""}>
            <${StripLink} block=${b} isOwn=${b.key === mine} isNewest=${b.height === last} />
            <span aria-hidden="true">
              ${(b.height === last || (b.height % 5 === 0 && last - b.height > 1)) && b.height}
            </span>
          </li>`)}
      </ol>
      ${held && html`<small class="paused">${t("paused")}</small>`}
    </div>`;
}
