// How the validators agreed on a height, as this node saw it. The page cannot verify any of it.
import { useEffect, useState } from "./vendor.js";
import { LaneLegend, Lanes, isCrowded } from "./lanes.js";
import { Heading, Neighbors, blockLink } from "./layout.js";
import { head, sinceAtNode } from "./live.js";
import { EmptyRounds } from "./notice.js";
import {
  RoundSentence, blockLetters, blockName, heightSummary, nameList, timeSpan, voteKinds, voteNotes, votesOf, withoutVote,
} from "./roundtext.js";
import { clean, number, t } from "./text.js";
import { Card, Pending, html, sum, useNode } from "./ui.js";

/** @import { Client } from "./client.js" */
/** @import { Round, Rounds } from "./roundtext.js" */

/** @typedef {Rounds & {next?: Rounds}} Shown next is the height in progress, if it has no round yet. */
/** @typedef {(client: Client, height?: number) => Promise<Shown>} Loader */

const pollInterval = 1000; // milliseconds

/** In milliseconds after a decision. A fault delays a message by up to 10 s, and its response by as much. */
const lateMessageTime = 25_000;

/** Of more rounds, only the first and the last are open. */
const maxOpenRounds = 3;

/**
 * Reports whether the node may learn more. A late proposal, for example, changes the reason of its round.
 * @param {Rounds} seen
 */
function mayChange({ state, start, durationMs, rounds, totalStake }) {
  if (state === "inProgress") return true;

  const lacksVotes = rounds.some((round) => voteKinds.some((kind) => votesOf(round, kind).stake < totalStake));
  return lacksVotes && sinceAtNode(start) - durationMs < lateMessageTime;
}

/** @type {Loader} */
const loadRounds = (client, height) => client.call("rounds", { height });

/**
 * Adds the stake of the certificate. The sum of the precommits differs, because it includes those after the commit.
 * @type {Loader}
 */
async function loadWithCertificate(client, height) {
  const seen = await loadRounds(client, height);
  if (!seen.rounds.some((round) => round.outcome === "committed")) return seen;

  // The node can lack the block. The sentence then has no number.
  const args = { height: seen.height, items: false, certified: true };
  const block = await client.call("block", args).catch(() => undefined);
  const signers = new Set(block?.certificate?.signatures.map((s) => s.validator));

  return { ...seen, certifiedStake: sum(seen.validators, (v) => (signers.has(v.key) ? v.stake : 0)) };
}

/**
 * Loads the newest height that has a round, so that a finished round stays until the next one begins.
 * @type {Loader}
 */
async function loadNewest(client) {
  const next = await loadWithCertificate(client);
  if (next.rounds.length || next.height === 1) return next;

  const finished = await loadWithCertificate(client, next.height - 1);
  return finished.rounds.length ? { ...finished, next } : next;
}

/**
 * Loads the rounds of a height, and again each second while they may change.
 * @param {number} [height] by default, the one in progress
 * @param {Loader} [load]
 */
export function useRounds(height, load = loadRounds) {
  const [attempt, setAttempt] = useState(0);
  const result = useNode((client) => load(client, height), attempt);

  useEffect(() => {
    const needsUpdates = result.data && (height === undefined || mayChange(result.data));
    if (!needsUpdates) return;

    const timer = setInterval(() => document.hidden || setAttempt((n) => n + 1), pollInterval);
    return () => clearInterval(timer);
  }, [result.data]);

  return result;
}

/** @param {{seen: Rounds, round: Round}} props */
function Notes({ seen, round }) {
  const { lock, proposals } = round;
  const node = clean(seen.node);
  const repeated = proposals[0]?.validRound;

  return html`
    <ul class="notes">
      ${lock && html`
        <li>${t("lockedOn", { node, block: blockName(blockLetters(seen), lock.block), round: lock.round })}</li>`}
      ${repeated !== undefined && html`<li>${t("proposedAgain", { round: number(repeated) })}</li>`}
      ${round.skipped && html`<li>${t("skippedRound", { node })}</li>`}
      ${voteKinds.map((kind) => html`
        <li>
          <b>${t(kind === "prevote" ? "prevotes" : "precommits")}</b> ${voteNotes(seen, round, kind).join(" ")}
        </li>`)}
    </ul>`;
}

/** @param {{seen: Rounds, round: Round, startsOpen: boolean}} props */
function RoundDetails({ seen, round, startsOpen }) {
  const [isOpen, setOpen] = useState(startsOpen);
  const [sign, tone] = { committed: ["✓", "good"], failed: ["✕", "bad"] }[round.outcome] ?? ["…", "caution"];

  /** @param {{currentTarget: HTMLDetailsElement}} event */
  const toggle = (event) => setOpen(event.currentTarget.open);

  // Many lanes would push the notes off the screen.
  const parts = isCrowded(seen) ? [Notes, Lanes] : [Lanes, Notes];

  return html`
    <details class="round" open=${isOpen} onToggle=${toggle}>
      <summary>
        <b class=${tone}><span aria-hidden="true">${sign}</span> ${t("round", { round: number(round.round) })}</b>
        ${" "}<small>${!round.skipped && timeSpan(round.endMs - round.startMs)}</small>
        ${" "}<span><${RoundSentence} seen=${seen} round=${round} /></span>
      </summary>
      ${isOpen && parts.map((part) => html`<${part} seen=${seen} round=${round} />`)}
    </details>`;
}

/** @param {{seen: Shown}} props */
function RoundList({ seen }) {
  const { rounds } = seen;
  const node = clean(seen.node);
  const offline = (seen.next ?? seen).validators.filter((v) => v.offline).map((v) => v.name);

  const items = rounds.map((round, i) => {
    const omitted = round.round - (i ? rounds[i - 1].round + 1 : 0);
    const startsOpen = rounds.length <= maxOpenRounds || i === 0 || i === rounds.length - 1;

    return html`
      <div key=${round.round}>
        ${omitted > 0 && html`<p class="round">${t("omittedRounds", { n: number(omitted), node })}</p>`}
        <${RoundDetails} seen=${seen} round=${round} startsOpen=${startsOpen} />
      </div>`;
  });

  return html`
    ${offline.length > 0 && html`<p class="verdict bad">${t("offlineNow", { names: nameList(offline) })}</p>`}
    ${rounds.length > 0 && html`<${LaneLegend} seen=${seen} />`}
    ${items}`;
}

/**
 * The card in the view of a block.
 * @param {{height: number}} props
 */
export function RoundsCard({ height }) {
  const { data, error } = useRounds(height, loadWithCertificate);
  if (!data) return html`<${Pending} error=${error} />`;

  return html`<${Card} title=${t("howAgreed")} lead=${heightSummary(data)}><${RoundList} seen=${data} /><//>`;
}

/** @param {{id?: string}} props Without a height, the view follows the newest round. */
export function RoundsView({ id }) {
  const { data, error } = useRounds(id ? Number(id) : undefined, id ? loadWithCertificate : loadNewest);
  if (!data) return html`<${Heading} title=${t("howAgreed")} /><${Pending} error=${error} />`;

  const { height, state, rounds, validators } = data;
  const facts = height > head.value
    ? [t("heightInProgress")]
    : [blockLink(height), html`<a href="#/draw/${height}">${t("whyWinner")}</a>`];
  const title = t(state === "inProgress" ? "whatIsAwaited" : "howAgreedOn", { height: number(height) });
  const hasContent = rounds.length > 0 || validators.some((v) => v.offline);

  return html`
    <${Heading} title=${title} lead=${heightSummary(data)} facts=${facts}>
      ${!id && html`<${Neighbors} view="rounds" height=${height} />`}
    <//>
    ${state === "inProgress" && html`<${EmptyRounds} />`}
    ${hasContent && html`<${Card}><${RoundList} seen=${data} /><//>`}`;
}

/**
 * Says whose messages the height in progress lacks. It leaves out the validators that only wait for these, too.
 * @param {Rounds} seen
 * @param {string[]} excluded the names of those that cannot vote
 */
function describeMissing(seen, excluded) {
  const round = seen.rounds.at(-1);
  const kind = voteKinds.find((one) => one === seen.step);

  if (round && kind) {
    const missing = withoutVote(seen, round, kind).missing.filter((name) => excluded.includes(name));
    const key = kind === "prevote" ? "prevotesMissing" : "precommitsMissing";
    return missing.length > 0 && t(key, { names: nameList(missing) });
  }

  const offline = seen.validators.filter((v) => v.offline && excluded.includes(v.name)).map((v) => v.name);
  return offline.length > 0 && t("offlineNow", { names: nameList(offline) });
}

/**
 * It polls the node, so it is shown only during a halt.
 * @param {{excluded: string[]}} props
 */
export function MissingVotes({ excluded }) {
  const { data } = useRounds();

  return data && html`<b class="bad">${describeMissing(data, excluded)}</b>`;
}
