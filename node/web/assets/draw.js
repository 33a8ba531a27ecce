// The draw of a block, repeated in the browser.
import { useEffect, useRef, useState } from "./vendor.js";
import { blockFacts } from "./block.js";
import { draw } from "./client.js";
import { Heading, Neighbors, blockLink } from "./layout.js";
import { guestName } from "./names.js";
import { clean, number, percent, t } from "./text.js";
import { Card, Chart, Copy, Pending, StakeBar, Verdict, Who, colorOf, html, useNode } from "./ui.js";

/** @import { Client } from "./client.js" */
/** @typedef {Awaited<ReturnType<Client["verifyDraw"]>>} VerifiedDraw */
/** @typedef {VerifiedDraw["order"][number]} Place */
/** @typedef {Record<string, string>} Names by key */

/** @param {{id: string}} props */
export function Draw({ id }) {
  const height = Number(id);
  const { data, error } = useNode((client) => client.verifyDraw(height));
  const neighbors = html`<${Neighbors} view="draw" height=${height} />`;

  if (!data) {
    return html`
      <${Heading} title=${t("draw")} facts=${[blockLink(height)]}>${neighbors}<//>
      <${Pending} error=${error} />`;
  }

  const { header, participants, order, stake } = data;
  const names = Object.fromEntries(participants.map((p) => [p.key, p.host ? guestName(p.key) : clean(p.name)]));
  const last = order[order.length - 1];

  return html`
    <${Heading} title=${t("whyWon", { name: names[last.key], height: number(height) })} lead=${t("whyWonLead")}
      facts=${[blockLink(height), ...blockFacts(header)]}>${neighbors}<//>
    <${Steps} height=${height} seed=${data.seed} place=${last} name=${names[last.key]} />
    <${Card}>
      ${order.slice(0, -1).map((place) => html`
        <div class="earlier">
          <p>${t("earlierRound", { round: number(place.round), name: names[place.key] })}</p>
          <${Places} place=${place} names=${names} />
        </div>`)}
      <${Places} place=${last} names=${names} />
      <${Verdict} good>${t("recomputed", { share: percent(stake.signed / stake.total, 0) })}<//>
      ${participants.some((p) => p.host) && html`<p>${t("guestWeights")}</p>`}
    <//>
    <${WhatIf} ...${data} names=${names} />`;
}

/**
 * Returns the participants of a round, each with the first and the last number that falls on it.
 * @param {Place} place
 */
function ranges({ left }) {
  let end = 0n;

  return left.map(({ key, weight }) => {
    const from = number(end);
    end += BigInt(weight);
    return { key, weight, from, to: number(end - 1n) };
  });
}

/** @param {{n: string, title: string, lead: string, children: unknown}} props */
const Step = ({ n, title, lead, children }) => html`
  <section class="card step"><h2><span aria-hidden="true">${n}</span>${title}</h2><p>${lead}</p>${children}</section>`;

/** @param {{height: number, seed: string, place: Place, name: string}} props */
function Steps({ height, seed, place, name }) {
  const [{ from, to, weight }] = ranges(place).filter((p) => p.key === place.key);
  const origin = height > 1 ? t("seedLead", { height: number(height - 1) }) : t("seedGenesis");
  const share = t("of", { value: number(weight), total: number(place.total) });

  return html`
    <div class="three">
      <${Step} n="1" title=${t("seed")} lead=${origin}><p><${Copy} text=${seed} /></p><//>
      <${Step} n="2" title=${t("sample", { last: number(place.total - 1n) })} lead=${t("sampleLead")}>
        <p class="big">${number(place.number)}</p>
      <//>
      <${Step} n="3" title=${t("stakesInLine")} lead=${t("stakesInLineLead", { name, from, to })}>
        <p><${Who} id=${place.key} name=${name} strong /> <small>${share}</small></p>
      <//>
    </div>`;
}

/** @param {{place: Place, names: Names}} props */
function Places({ place, names }) {
  const list = ranges(place).map((p) => ({ ...p, name: names[p.key] }));
  const drawn = number(place.number);
  const rows = () => list.map((p) => [p.name, number(p.weight), `${p.from} – ${p.to}`]);

  return html`
    <${Chart} label=${t("needleOn", { number: drawn, name: names[place.key] })} rows=${rows}
      head=${[t("participant"), t("stake"), t("numbers")]}>
      <${StakeBar} height=${64} segments=${list} needle=${{ at: Number(place.number) + 0.5, label: drawn }} />
    <//>`;
}

const draws = 10_000;
const drawsPerFrame = 125;

/**
 * The same draw with other stakes, and many of them.
 * @param {VerifiedDraw & {names: Names}} props
 */
function WhatIf({ seed, header, participants, names }) {
  const [stakes, setStakes] = useState(() => [...participants].sort((a, b) => b.weight - a.weight));
  const [result, setResult] = useState(/** @type {{done: number, won: Record<string, number>} | null} */ (null));
  const frame = useRef(0);
  const stop = () => cancelAnimationFrame(frame.current);
  useEffect(() => stop, []);

  const eligible = stakes.filter((p) => p.weight > 0);
  const total = stakes.reduce((n, p) => n + p.weight, 0);
  const most = Math.max(...participants.map((p) => p.weight)) * 2;

  /** @type {(key: string) => (event: {currentTarget: HTMLInputElement}) => void} */
  const change = (key) => (event) => {
    stop();
    setResult(null);
    setStakes(stakes.map((p) => (p.key === key ? { ...p, weight: Number(event.currentTarget.value) } : p)));
  };

  const run = () => {
    const won = Object.fromEntries(stakes.map((p) => [p.key, 0]));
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
      ${stakes.map(({ key, weight }) => html`
        <div class="whatif" key=${key}>
          <${Who} id=${key} name=${names[key]} />
          <input type="range" min="0" max=${most} value=${weight} onInput=${change(key)}
            aria-label=${t("stakeOfName", { name: names[key] })} />
          <output>${number(weight)}</output>
          <${Share} id=${key} won=${result && result.won[key] / result.done} expected=${total ? weight / total : 0} />
        </div>`)}
      <p aria-live="polite">${outcome}</p>
    <//>`;
}

/** @param {{id: string, won: number | null, expected: number}} props */
const Share = ({ id, won, expected }) => html`
  <span class="share">
    <svg width="100%" height="20" aria-hidden="true" class=${colorOf(id)}>
      <rect class="track" y="5" width="100%" height="10" rx="5" />
      <rect y="5" width="${100 * (won ?? expected)}%" height="10" rx="5" class=${won === null ? "faint" : ""} />
      <line class="expected" x1="${100 * expected}%" x2="${100 * expected}%" y1="0" y2="20" />
    </svg>
    <span>${percent(won ?? expected)}</span>
  </span>`;
