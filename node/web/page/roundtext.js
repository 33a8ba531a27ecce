// The facts of a round as sentences in the reader's language.
import { guestName } from "./names.js";
import { short } from "./shortids.js";
import { clean, hasText, number, t } from "./text.js";
import { html, initials, sum } from "./ui.js";

/** @import { Responses } from "./client.js" */
/** @typedef {Responses["rounds"] & {certifiedStake?: number}} Rounds The page adds the certificate's stake. */
/** @typedef {Rounds["rounds"][number]} Round */
/** @typedef {"prevote" | "precommit"} VoteKind */

/** @type {VoteKind[]} */
export const voteKinds = ["prevote", "precommit"];

/** Characters of a node's English text that are shown. */
const maxMessageLength = 300;
const maxNames = 6;

/**
 * A node commits at the quorum, so even in a healthy network the last precommits arrive after the commit.
 * One is late only if it exceeds both of these limits. The second counts durations of the round, which are long on a
 * busy host. The node has the same rule in its package rounds.
 */
const minLateMs = 1000;
const minLateRounds = 4;

/** The letters for blocks, in the order of their use. N, O, X and Y would read as nil, no or yes. */
const alphabet = [..."KLMRSTUVWZQJHGFEDCBA"];

/** @type {(round: Round, kind?: string) => Round["prevotes"]} */
export const votesOf = (round, kind) => (kind === "precommit" ? round.precommits : round.prevotes);

/**
 * Returns a length of time with about three digits.
 * @param {number} ms
 */
export function timeSpan(ms) {
  if (ms < 999.5) return t("milliseconds", { n: number(Math.max(0, ms), ms < 10 ? 1 : 0) });
  return t("seconds", { n: number(ms / 1000, ms < 10_000 && ms % 1000 ? 2 : 0) });
}

/**
 * Returns a time since the start of the height, precise enough for the order of votes.
 * @param {number} ms
 */
export const moment = (ms) => t("milliseconds", { n: number(ms, ms < 10_000 ? 1 : 0).replace("-", "−") });

/** @param {string[]} names */
export function nameList(names) {
  const shown = names.slice(0, maxNames).map(clean).join(t("comma"));
  return names.length > maxNames ? t("andOthers", { names: shown, n: names.length - maxNames }) : shown;
}

/**
 * Reports whether this node was behind or restarted, so that a message that it lacks says nothing about the sender.
 * @param {Rounds} seen
 * @param {Round} round
 */
function isPartial({ state, resumed }, { outcome, skipped, reason, startMs, precommits }) {
  if (outcome === "inProgress") return false;

  const missedHeight = state === "fetched" || resumed;
  const missedRound = skipped || reason === "missed";
  const beganAfterQuorum = (precommits.quorumMs ?? Infinity) < startMs;
  return missedHeight || missedRound || beganAfterQuorum;
}

/**
 * Reports whether this node may have missed messages of a validator.
 * @type {(seen: Rounds, round: Round, name: string) => boolean | undefined}
 */
export const mayHaveMissed = (seen, round, name) => isPartial(seen, round) || round.unrecorded?.includes(name);

/**
 * Returns the validators whose first precommit arrived long after the commit.
 * @param {Rounds} seen
 * @param {Round} round
 */
function lateVoters({ state, resumed, durationMs }, { outcome, skipped, startMs, precommits }) {
  const hasWatched = state === "decided" && !resumed && !skipped;
  if (outcome !== "committed" || !hasWatched) return [];

  const limitMs = durationMs + Math.max(minLateMs, minLateRounds * (durationMs - startMs));
  const voters = new Set(precommits.votes.map((vote) => vote.validator));
  const inTime = new Set(precommits.votes.filter((vote) => vote.atMs <= limitMs).map((vote) => vote.validator));

  return [...voters].filter((name) => !inTime.has(name));
}

/**
 * Returns the validators without a vote. One whose vote this node may have missed is unknown, not missing.
 * @param {Rounds} seen
 * @param {Round} round
 * @param {VoteKind} kind
 */
export function withoutVote(seen, round, kind) {
  const voters = new Set(votesOf(round, kind).votes.map((vote) => vote.validator));
  const names = seen.validators.map((v) => v.name).filter((name) => !voters.has(name));

  return {
    missing: names.filter((name) => !mayHaveMissed(seen, round, name)),
    unknown: names.filter((name) => mayHaveMissed(seen, round, name)),
  };
}

/**
 * Returns the key of the text for a failed round. There may be none, because later releases can add reasons.
 * @param {Rounds} seen
 * @param {Round} round
 */
function failureKey({ quorumStake }, round) {
  const { reason, guest, proposals, timeouts, startMs, limitMs = 0 } = round;
  const { blockStake, nilStake } = votesOf(round, round.step);

  if (reason === "notConnected" && guest) return "round.hostNotConnected";
  if (reason === "noProposal" && guest) return "round.hostSilent";
  if (reason === "noProposal" && !timeouts.some(({ step }) => step === "propose")) return "round.endedEarly";
  if (reason === "lateProposal" && proposals[0]?.atMs - startMs <= limitMs) return "round.afterEarlyEnd";
  if (reason === "splitVotes" && !blockStake && nilStake >= quorumStake) return "round.allNil";
  if (reason === "splitVotes" && round.step === "prevote" && nilStake >= quorumStake) return "round.outvoted";

  return `round.${reason}`;
}

/**
 * Returns the key of the text for what this node waits for.
 * @param {Rounds} seen
 * @param {Round} round
 */
function waitKey({ step }, { proposals }) {
  if (step === "prevote" || step === "precommit") return "round.waitsForVotes";
  if (step === "pause") return "round.pauses";

  return proposals.length ? "round.checksBlock" : "round.waitsForProposal";
}

/** @type {(seen: Rounds, round: Round) => string} */
function outcomeKey(seen, round) {
  if (round.outcome === "failed") return failureKey(seen, round);
  if (round.outcome === "inProgress") return waitKey(seen, round);

  const lacksCertificate = round.outcome === "committed" && !seen.certifiedStake;
  return lacksCertificate ? "round.committedByQuorum" : `round.${round.outcome}`;
}

/**
 * The outcome of a round and its reason, as one sentence.
 * @param {{seen: Rounds, round: Round}} props
 */
export function RoundSentence({ seen, round }) {
  const key = outcomeKey(seen, round);
  if (!hasText(key)) return html`<span lang="en">${round.message.slice(0, maxMessageLength)}</span>`;

  const kind = { failed: round.step, inProgress: seen.step }[round.outcome] ?? "precommit";
  const votes = votesOf(round, kind);
  const host = clean(round.proposer);

  const sentence = t(key, {
    name: round.guest ? t("guestOf", { name: guestName(round.guest), host }) : host,
    host,
    node: clean(seen.node),
    votes: t(kind === "prevote" ? "prevotesInText" : "precommitsInText"),
    delay: timeSpan((round.proposals[0]?.atMs ?? 0) - round.startMs),
    limit: timeSpan(round.limitMs ?? 0),
    stake: number(votes.stake),
    block: number(votes.blockStake),
    nil: number(votes.nilStake),
    certified: number(seen.certifiedStake ?? 0),
    total: number(seen.totalStake),
    needed: number(seen.quorumStake),
  });

  const late = lateVoters(seen, round);
  if (late.length) return `${sentence} ${t("lateVoters", { names: nameList(late) })}`;

  const detail = round.detail?.replace(/[0-9a-f]{64}/g, short).slice(0, maxMessageLength);
  return html`${sentence} ${detail && html`<code lang="en">${detail}</code>`}`;
}

/**
 * Says whose view it is, and how much this node knows.
 * @param {Rounds} seen
 */
export function heightSummary({ state, node, rounds, durationMs, resumed }) {
  const values = { node: clean(node), time: timeSpan(durationMs) };
  const count = (rounds.find((r) => r.outcome === "committed")?.round ?? 0) + 1;

  const known = {
    decided: count > 1 ? "tookRounds" : "tookOneRound",
    inProgress: rounds.length ? "notDecided" : "noRoundYet",
    fetched: rounds.length ? "partlyFetched" : "wasFetched",
  }[state];
  const summary = t(known ?? "wasForgotten", { ...values, n: number(count) });

  return resumed ? `${summary} ${t("wasResumed", values)}` : summary;
}

/**
 * Returns a letter for each block of a height, in the order of their appearance. A single block needs none.
 * No letter is the initial of a validator, by which the strip marks that validator's blocks.
 * @param {Rounds} seen
 * @returns {Map<string | undefined, string>}
 */
export function blockLetters({ rounds, validators }) {
  const mentions = rounds.flatMap((r) => [r.lock, ...r.proposals, ...r.prevotes.votes, ...r.precommits.votes]);
  const hashes = [...new Set(mentions.map((m) => m?.block).filter(Boolean))];

  const taken = new Set(validators.map((v) => initials(v.name)[0]));
  const free = alphabet.filter((letter) => !taken.has(letter));

  /** @param {number} i */
  const letter = (i) => free[i] ?? `#${i + 1}`;

  return new Map(hashes.map((hash, i) => [hash, hashes.length > 1 ? letter(i) : ""]));
}

/** @type {(letters: Map<string | undefined, string>, hash?: string) => string} */
export function blockName(letters, hash) {
  const letter = letters.get(hash);
  return letter ? t("blockLetter", { letter }) : t(hash ? "theBlock" : "nil");
}

/**
 * Returns the stake for each block and for nil, and when it became a quorum.
 * @param {Rounds} seen
 * @param {Round} round
 * @param {VoteKind} kind
 */
function describeTally(seen, round, kind) {
  const { votes, block, blockStake, quorumMs } = votesOf(round, kind);
  const letters = blockLetters(seen);
  const stakes = new Map(seen.validators.map((v) => [v.name, v.stake]));
  const winner = blockStake >= seen.quorumStake ? block : undefined; // of the quorum, if there is one

  const parts = [...new Set(votes.map((vote) => vote.block))].map((value) => {
    const stake = number(sum(votes, (vote) => (vote.block === value && stakes.get(vote.validator)) || 0));
    const tally = t(value ? "stakeFor" : "stakeForNil", { stake, value: blockName(letters, value) });

    return quorumMs !== undefined && value === winner ? t("quorumAt", { tally, time: moment(quorumMs) }) : tally;
  });

  const hadNoQuorum = quorumMs === undefined && !withoutVote(seen, round, kind).unknown.length;
  return t(hadNoQuorum ? "withoutQuorum" : "withQuorum", { tally: parts.join(t("comma")) });
}

/**
 * Returns the sentences on the prevotes or the precommits of a round.
 * @param {Rounds} seen
 * @param {Round} round
 * @param {VoteKind} kind
 */
export function voteNotes(seen, round, kind) {
  const step = votesOf(round, kind);
  const { missing, unknown } = withoutVote(seen, round, kind);
  if (!step.votes.length && !unknown.length) return [t("noVoteArrived")];

  const node = clean(seen.node);
  const nilKey = `nil.${step.nilReason}`;
  const twice = step.votes.map((vote) => vote.validator).filter((name, i, all) => all.indexOf(name) < i);

  const isCommit = kind === "precommit" && round.outcome === "committed";
  const hasSurplus = isCommit && step.blockStake > (seen.certifiedStake ?? Infinity);

  return [
    step.votes.length && describeTally(seen, round, kind),
    hasSurplus && t("surplusVotes"),
    twice.length && t("countedTwice", { names: nameList(twice) }),
    step.nilReason && hasText(nilKey) && t("votedNil", { node, reason: t(nilKey) }),
    missing.length && t("missingVotes", { names: nameList(missing) }),
    unknown.length && t("unknownVotes", { names: nameList(unknown), node }),
  ].filter(Boolean);
}
