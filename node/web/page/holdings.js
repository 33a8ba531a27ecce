// What an account has, and what its delegations have earned and lost.
import { isKeyed } from "./client.js";
import { Banner } from "./feed.js";
import { KeyFigures } from "./layout.js";
import { second, status } from "./live.js";
import { clean, number, t } from "./text.js";
import { reasonOf } from "./timeline.js";
import { html, sum, useNode } from "./ui.js";

/** @import { Balance, ChainEvent, Client, Delegation, EventKind } from "./client.js" */

/**
 * @typedef {object} Stakes
 * @property {Delegation[]} delegations
 * @property {number} epochEnd
 * @property {number} atStake all tokens that are pending, bonded or unbonding
 * @property {ChainEvent[]} slashes those that cost the account tokens, the newest first
 * @property {ChainEvent} [refusal] the refund of a deposit that its validator could not take
 * @property {number} [earned] absent, like lost, if events are missing
 * @property {number} [lost]
 */
/** @typedef {Balance & Partial<Stakes>} Holdings */

/** Each refresh reads all events of the account. With more pages, its earnings count as unknown. */
const maxPages = 3;
/** On a fast chain, a block can come between each two requests. */
const maxAttempts = 5;
const shownLosses = 3;

/**
 * Returns the tokens that a delegation holds in any state.
 * @param {Delegation} d
 */
export const tokensOf = (d) => d.tokens + d.pending + sum(d.unbonding, (u) => u.amount);

/**
 * Returns the events that moved tokens of an account up to a height, the newest first.
 * @param {Client} client
 * @param {string} account
 * @param {number} height
 */
async function loadEvents(client, account, height) {
  /** @type {EventKind[]} */
  const kinds = ["deposit", "refund", "payout", "slash"];

  /** @type {ChainEvent[]} */
  const events = [];
  let cursor;
  for (let i = 0; i < maxPages; i++) {
    /** @type {import("./client.js").EventPage} */
    const page = await client.call("events", { account, kinds, newest: true, limit: 1000, cursor });
    events.push(...page.events.filter((e) => e.height <= height));

    cursor = page.next;
    if (!cursor) return { events, isComplete: page.index.complete && page.index.head >= height };
  }

  return { events, isComplete: false };
}

/**
 * Returns the newest refund that the account has not asked for, unless the account has delegated again since.
 * @param {ChainEvent[]} events the newest first
 */
function findRefusal(events) {
  const newest = events.find((e) => e.kind === "deposit" || e.reason === "refused");
  return newest?.kind === "refund" ? newest : undefined;
}

/**
 * Rewards have no events. They are what remains after deposits, payouts and losses.
 * @param {Client} client
 * @param {string} account
 * @returns {Promise<Holdings>}
 */
async function loadWithStakes(client, account) {
  const read = () => Promise.all([client.call("balance", { account }), client.call("delegations", { account })]);

  // At different heights, a deposit or a payout would count twice or not at all.
  let [balance, stakes] = await read();
  for (let i = 1; i < maxAttempts && balance.head !== stakes.head; i++) [balance, stakes] = await read();

  const { events, isComplete } = await loadEvents(client, account, stakes.head);
  const slashes = events.filter((e) => e.kind === "slash");
  const atStake = sum(stakes.delegations, tokensOf);
  const refusal = findRefusal(events);
  const known = { ...balance, ...stakes, atStake, slashes, refusal };
  if (!isComplete) return known;

  /** @param {EventKind} kind */
  const total = (kind) => sum(events, (e) => (e.kind === kind ? e.amount : 0));

  const { genesis } = await client.genesis();
  const initial = genesis.validators.find((v) => v.key === account)?.stake ?? 0;
  const lost = sum(slashes, (e) => e.loss ?? 0);
  const earned = atStake + total("refund") + total("payout") + lost - total("deposit") - initial;

  return { ...known, lost, earned: Math.max(0, earned) }; // rounding can cost a deposit a token
}

/**
 * Loads the holdings of an account each second.
 * @param {() => string | undefined} find returns the account
 * @param {...unknown} inputs
 */
export const useHoldings = (find, ...inputs) => useNode(async (client) => {
  const account = find();
  if (!account) return undefined;

  /** @type {Holdings} */
  const holdings = await (status.value?.params.staking && isKeyed(account)
    ? loadWithStakes(client, account)
    : client.call("balance", { account }));

  return { ...holdings, account };
}, second.value, ...inputs);

/** @type {(amount: number | undefined, sign: string, kind: string) => unknown} */
function signed(amount, sign, kind) {
  if (amount === undefined) return t("earningsUnknown");
  return amount ? html`<span class=${kind}>${sign}${number(amount)}</span>` : "0";
}

/** @param {Balance & Stakes & {withTotal?: boolean}} props */
export const HoldingFigures = ({ balance, atStake, earned, lost, slashes, refusal, withTotal }) => html`
  <${KeyFigures} list=${[
    withTotal && [t("total"), number(balance + atStake)],
    [t("spendable"), number(balance)],
    [t("atStake"), number(atStake)],
    [t("earned"), signed(earned, "+", "good")],
    [t("lost"), signed(lost, "−", "bad")],
  ]} />
  ${earned === undefined && html`<p class="note">${t("historyMissing")}</p>`}
  ${refusal && html`
    <p class="note">
      ${t("refunded", { name: clean(refusal.name), n: number(refusal.amount), height: number(refusal.height) })}
    </p>`}
  ${slashes.slice(0, shownLosses).map((e) => html`
    <${Banner} kind="ban" ...${reasonOf(e)} text=${t("loss", { n: number(e.loss ?? 0) })}
      detail=${t("lossDetail", { name: clean(e.name), percent: e.percent, height: number(e.height) })} />`)}`;
