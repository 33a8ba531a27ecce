// The draw of a block with other stakes, and many such draws.
import { useEffect, useRef, useState } from "./vendor.js";
import { draw } from "./client.js";
import { number, percent, t } from "./text.js";
import { Card, Who, colorOf, html, sum } from "./ui.js";

/** @import { Participant } from "./client.js" */
/** @import { Names, VerifiedDraw } from "./draw.js" */
/** @typedef {{members: Participant[], weight: number}} Group weight is that of each member */

const draws = 10_000;
const drawsPerFrame = 125;

/** The end of each slider is this multiple of the real weight. */
const maxFactor = 10;

/**
 * With guests, equal weights form a group: the share of one pupil is too small to see. Guests come first.
 * @param {Participant[]} participants
 * @returns {Group[]}
 */
function groupByWeight(participants) {
  const hasGuests = participants.some((p) => p.host);

  /** @type {Map<string, Group>} */
  const groups = new Map();
  for (const p of participants) {
    const id = hasGuests ? `${p.weight}/${!p.host}` : p.key;
    groups.set(id, { members: [...(groups.get(id)?.members ?? []), p], weight: p.weight });
  }

  /** @param {Group} group */
  const isValidator = (group) => Number(!group.members[0].host);

  return [...groups.values()].sort((a, b) => isValidator(a) - isValidator(b) || b.weight - a.weight);
}

/** @param {VerifiedDraw & {names: Names}} props */
export function WhatIf({ seed, header, participants, names }) {
  const [groups, setGroups] = useState(() => groupByWeight(participants));
  const [result, setResult] = useState(/** @type {{done: number, won: Record<string, number>} | null} */ (null));
  const frame = useRef(0);
  const stop = () => cancelAnimationFrame(frame.current);
  useEffect(() => stop, []);

  const eligible = groups.flatMap(({ members, weight }) => (weight ? members.map(({ key }) => ({ key, weight })) : []));
  const total = sum(eligible, (p) => p.weight);

  /** @type {(group: Group, weight: number) => void} */
  const change = (group, weight) => {
    stop();
    setResult(null);
    setGroups(groups.map((g) => (g === group ? { ...g, weight } : g)));
  };

  const run = () => {
    const won = Object.fromEntries(participants.map((p) => [p.key, 0]));
    let done = 0;

    const step = () => {
      for (let i = 0; i < drawsPerFrame; i++) {
        done++;
        won[draw(seed, header.height + done, eligible)[0].key]++;
      }

      setResult({ done, won });
      if (done < draws) frame.current = requestAnimationFrame(step);
    };

    stop();
    step();
  };

  const [again] = draw(seed, header.height, eligible);
  const single = again && { number: number(again.number), total: number(again.total), name: names[again.key] };
  const outcome = result ? t("drawnMany", { n: number(result.done) }) : single && t("drawAgain", single);
  const button = html`
    <button class="button" disabled=${!total} onClick=${run}>${t("drawMany", { n: number(draws) })}</button>`;

  return html`
    <${Card} title=${t("whatIf")} lead=${t("whatIfLead")} action=${button}>
      ${groups.map((group) => html`
        <${Row} ...${group} names=${names} onChange=${(/** @type {number} */ weight) => change(group, weight)}
          won=${result && sum(group.members, (p) => result.won[p.key]) / result.done}
          expected=${total && (group.members.length * group.weight) / total} />`)}
      <p aria-live="polite">${outcome}</p>
    <//>`;
}

/** @param {Group & {names: Names, won: number | null, expected: number, onChange: (weight: number) => void}} props */
function Row({ members, weight, names, won, expected, onChange }) {
  const [first, second] = members;
  const values = { n: members.length, weight: number(first.weight) };
  const name = second ? t(first.host ? "guestGroup" : "validatorGroup", values) : names[first.key];

  /** @param {{currentTarget: HTMLInputElement}} event */
  const input = (event) => onChange(Number(event.currentTarget.value));

  return html`
    <div class="whatif">
      ${second ? html`<span>${name}</span>` : html`<${Who} id=${first.key} name=${name} />`}
      <input type="range" min="0" max=${maxFactor * first.weight} value=${weight} onInput=${input}
        aria-label=${t("stakeOfName", { name })} />
      <output>${second ? t("each", { n: number(weight) }) : number(weight)}</output>
      <span class="share">
        <svg width="100%" height="20" aria-hidden="true" class=${second ? "" : colorOf(first.key)}>
          <rect class="track" y="5" width="100%" height="10" rx="5" />
          <rect y="5" width="${100 * (won ?? expected)}%" height="10" rx="5" class=${won === null ? "faint" : ""} />
          <line class="expected" x1="${100 * expected}%" x2="${100 * expected}%" y1="0" y2="20" />
        </svg>
        <span>${percent(won ?? expected)}</span>
      </span>
    </div>`;
}
