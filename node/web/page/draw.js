// The draw of a block, repeated in the browser.
import { SkippedSets, blockFacts } from "./block.js";
import { draw } from "./client.js";
import { Heading, blockLink } from "./layout.js";
import { guestName } from "./names.js";
import { useRounds } from "./rounds.js";
import { RoundSentence, heightSummary } from "./roundtext.js";
import { clean, number, percent, t } from "./text.js";
import { Card, Chart, Copy, Participant, Pending, StakeBar, Verdict, Who, html, useNode } from "./ui.js";
import { WhatIf } from "./whatif.js";

/** @import { Client } from "./client.js" */
/** @import { Rounds } from "./roundtext.js" */
/** @typedef {Awaited<ReturnType<Client["verifyDraw"]>>} VerifiedDraw */
/** @typedef {VerifiedDraw["order"][number]} Place */
/** @typedef {Record<string, string>} Names by key */

/** @param {{id: string}} props */
export function Draw({ id }) {
  const height = Number(id);
  const { data, error } = useNode((client) => client.verifyDraw(height));
  const { data: seen } = useRounds(height);

  if (!data) {
    return html`
      <${Heading} title=${t("draw")} facts=${[blockLink(height)]} />
      <${Pending} error=${error} />`;
  }

  if (data.participantsUnknown) return html`<${UnknownParticipants} ...${data} />`;

  const { header, participants, order, stake } = data;
  const names = Object.fromEntries(participants.map((p) => [p.key, p.host ? guestName(p.key) : clean(p.name)]));
  const last = order[order.length - 1];
  const hasGuests = participants.some((p) => p.host);

  return html`
    <${Heading} title=${t("whyWon", { name: names[last.key], height: number(height) })}
      lead=${t(hasGuests ? "whyWonLeadGuests" : "whyWonLead")}
      facts=${[blockLink(height), ...blockFacts(header)]} />
    <${Steps} height=${height} seed=${data.seed} place=${last} name=${names[last.key]} />
    <${Card}>
      <${EarlierRounds} ...${data} seen=${seen} names=${names} />
      <${Places} place=${last} names=${names} />
      <${Verdict} good>${t("recomputed", { share: percent(stake.signed / stake.total, 0) })}<//>
      ${data.skippedSets && html`<${SkippedSets} />`}
      ${hasGuests && html`<p class="verdict caution"><span aria-hidden="true">!</span> ${t("guestWeights")}</p>`}
    <//>
    <${Agreement} seen=${seen} height=${height} />
    <${WhatIf} ...${data} names=${names} />`;
}

/**
 * The rounds without a block. Once all participants have had their turn, the order repeats without a new draw.
 * @param {VerifiedDraw & {seen?: Rounds, names: Names}} props
 */
function EarlierRounds({ header, seed, participants, order, seen, names }) {
  const turns = participants.length;
  const repeats = header.round >= turns;
  const places = repeats ? draw(seed, header.height, participants, turns - 1) : order.slice(0, -1);

  /** @param {number} round */
  const sentence = (round) =>
    html`<${EarlierRound} seen=${seen} round=${round} name=${names[places[round % turns].key]} />`;

  return html`
    ${places.map((place) => html`
      <div class="earlier">${sentence(place.round)}<${Places} place=${place} names=${names} /></div>`)}
    ${repeats && html`
      <div class="earlier">
        <p><b>${t("orderRepeats", { round: number(header.round), first: number(header.round % turns) })}</b></p>
        ${Array.from({ length: header.round - turns }, (_, i) => sentence(turns + i))}
      </div>`}`;
}

/** @param {{seen?: Rounds, round: number, name: string}} props */
function EarlierRound({ seen, round, name }) {
  const failed = seen?.rounds.find((r) => r.round === round && r.outcome === "failed");
  if (!seen || !failed) return html`<p>${t("earlierRound", { round: number(round), name })}</p>`;

  const source = t("roundAsSeen", { round: number(round), node: clean(seen.node) });
  return html`<p>${source} <b><${RoundSentence} seen=${seen} round=${failed} /></b></p>`;
}

/** @param {{seen?: Rounds, height: number}} props */
function Agreement({ seen, height }) {
  const link = html`<a class="button" href="#/rounds/${height}">${t("showVotes")}</a>`;
  return html`<${Card} title=${t("howAgreed")} lead=${seen && heightSummary(seen)} action=${link} kind="brief" />`;
}

/**
 * A backfilled draw with guests cannot be repeated.
 * @param {VerifiedDraw} props
 */
function UnknownParticipants({ header, set, seed, stake, skippedSets }) {
  const { height, winner, proposer } = header;
  const isGuest = winner !== proposer;
  const name = isGuest ? guestName(winner) : clean(set.find((v) => v.key === winner)?.name ?? "");

  return html`
    <${Heading} title=${t("wonBy", { name, height: number(height) })}
      facts=${[blockLink(height), ...blockFacts(header)]} />
    <div class="halves">
      <${Card} title=${t("seed")} lead=${seedOrigin(height)}><p><${Copy} text=${seed} /></p><//>
      <${Card} title=${t("winner")}>
        <p><${Participant} id=${winner} name=${name} guest=${isGuest} /></p>
        <${Verdict} good>${t("signedBy", { share: percent(stake.signed / stake.total, 0) })}<//>
        ${skippedSets && html`<${SkippedSets} />`}
        <p class="verdict caution"><span aria-hidden="true">!</span> ${t("participantsUnknown")}</p>
      <//>
    </div>`;
}

/** @param {number} height */
const seedOrigin = (height) => (height > 1 ? t("seedLead", { height: number(height - 1) }) : t("seedGenesis"));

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
  const share = t("of", { value: number(weight), total: number(place.total) });

  return html`
    <div class="three">
      <${Step} n="1" title=${t("seed")} lead=${seedOrigin(height)}><p><${Copy} text=${seed} /></p><//>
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
