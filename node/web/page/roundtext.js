// The facts of a round as sentences in the reader's language.
import { guestName } from "./names.js";
import { clean, hasText, number, short, t } from "./text.js";
import { html, sum } from "./ui.js";

/** @import { Responses } from "./client.js" */
/** @typedef {Responses["rounds"]} Rounds */
/** @typedef {Rounds["rounds"][number]} Round */
/** @typedef {"prevote" | "precommit"} VoteKind */

/** @type {VoteKind[]} */
export const voteKinds = ["prevote", "precommit"];

/** Characters of a node's English text that are shown. */
const maxMessageLength = 300;
const maxNames = 6;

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
 * Returns the validators without a vote. One of whose messages this node has dropped some is unknown, not missing.
 * @param {Rounds} seen
 * @param {Round} round
 * @param {VoteKind} kind
 */
export function withoutVote({ validators }, round, kind) {
  const voters = new Set(votesOf(round, kind).votes.map((vote) => vote.validator));
  const names = validators.map((v) => v.name).filter((name) => !voters.has(name));

  return {
    missing: names.filter((name) => !round.unrecorded?.includes(name)),
    unknown: names.filter((name) => round.unrecorded?.includes(name)),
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

  // A node that has fetched the block may have seen too few of the precommits.
  const isUnseen = round.outcome === "committed" && round.precommits.blockStake < seen.quorumStake;
  return isUnseen ? "round.committedElsewhere" : `round.${round.outcome}`;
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
    total: number(seen.totalStake),
    needed: number(seen.quorumStake),
  });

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
 * @param {Rounds} seen
 * @returns {Map<string | undefined, string>}
 */
export function blockLetters({ rounds }) {
  const mentions = rounds.flatMap((r) => [r.lock, ...r.proposals, ...r.prevotes.votes, ...r.precommits.votes]);
  const hashes = [...new Set(mentions.map((m) => m?.block).filter(Boolean))];

  /** @param {number} i */
  const letter = (i) => String.fromCharCode(65 + (i % 26)) + (i < 26 ? "" : Math.floor(i / 26));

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
 * @param {Round["prevotes"]} step
 */
function describeTally(seen, { votes, block, blockStake, quorumMs }) {
  const letters = blockLetters(seen);
  const stakes = new Map(seen.validators.map((v) => [v.name, v.stake]));
  const winner = blockStake >= seen.quorumStake ? block : undefined; // of the quorum, if there is one

  const parts = [...new Set(votes.map((vote) => vote.block))].map((value) => {
    const stake = number(sum(votes, (vote) => (vote.block === value && stakes.get(vote.validator)) || 0));
    const tally = t(value ? "stakeFor" : "stakeForNil", { stake, value: blockName(letters, value) });

    return quorumMs !== undefined && value === winner ? t("quorumAt", { tally, time: moment(quorumMs) }) : tally;
  });

  return t(quorumMs === undefined ? "withoutQuorum" : "withQuorum", { tally: parts.join(t("comma")) });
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

  return [
    step.votes.length && describeTally(seen, step),
    twice.length && t("countedTwice", { names: nameList(twice) }),
    step.nilReason && hasText(nilKey) && t("votedNil", { node, reason: t(nilKey) }),
    missing.length && t("missingVotes", { names: nameList(missing) }),
    unknown.length && t("unknownVotes", { names: nameList(unknown), node }),
  ].filter(Boolean);
}
