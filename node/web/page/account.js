// One account: its balance, delegations and history.
import { isKeyed } from "./client.js";
import { History } from "./history.js";
import { HoldingFigures, useHoldings } from "./holdings.js";
import { Facts, Heading, KeyFigures, blockLink, tokens } from "./layout.js";
import { fairness } from "./live.js";
import { guestName } from "./names.js";
import { Awaited, isEpochWaiting } from "./notice.js";
import { short } from "./shortids.js";
import { number, t } from "./text.js";
import { Card, Hash, Participant, Pending, Table, accountName, findAccount, html } from "./ui.js";

/** @import { Delegation } from "./client.js" */
/** @import { Holdings } from "./holdings.js" */

/** @param {{id: string, view: "account" | "guest"}} props A guest's session is an account, too. */
export function AccountView({ id, view }) {
  const { data, error } = useHoldings(() => findAccount(id));
  if (!data) return html`<${Heading} title=${t(view)} /><${Pending} error=${error} />`;

  const { account, nonce, pendingNonce, queued = 0, delegations } = data;
  const keyed = isKeyed(account);
  const name = view === "guest" ? guestName(account) : accountName(account) ?? short(account);
  const isValidator = delegations?.some((d) => d.validator === account);

  return html`
    <${Heading} facts=${[t(view), html`<${Hash} text=${account} />`]} title=${name} lead=${!keyed && t("noKey")} />
    <${view === "guest" ? GuestFigures : Figures} ...${data} />
    ${isValidator && html`<p class="note">${t("commissionNote")}</p>`}
    ${!!delegations?.length && html`<${Positions} ...${data} />`}
    <${History} account=${account} />
    <${Card} title=${t("details")}>
      <${Facts} list=${[
        keyed && [t("nextNonce"), number(nonce)],
        keyed && [t("pendingNonce"), number(pendingNonce - nonce + queued)],
        queued > 0 && [t("poolQueued"), number(queued)],
        [t("asOf"), data.head ? blockLink(data.head) : t("genesis")],
      ]} />
    <//>`;
}

/** @param {Holdings} holdings */
const Figures = (holdings) => holdings.delegations
  ? html`<${HoldingFigures} ...${holdings} withTotal />`
  : html`<${KeyFigures} list=${[[t("balance"), tokens(holdings.balance)]]} />`;

/**
 * The balance that a guest has entered is a weight. Its account has only its rewards.
 * @param {Holdings} holdings
 */
function GuestFigures({ account, balance }) {
  const stats = fairness.value?.guests?.find((g) => g.session === account);

  return html`
    <${KeyFigures} list=${[
      stats && [t("balanceInDraw"), number(stats.balance)],
      stats && [t("yourWins"), t("of", { value: number(stats.won), total: number(stats.heights) })],
      [t("inAccount"), tokens(balance)],
    ]} />`;
}

const stateTones = { active: "good", jailed: "caution", banned: "bad", removed: "bad" };

/** @param {{delegations: Delegation[], epochEnd: number}} data */
function Positions(data) {
  /** @type {(amount: number, height: number, label?: string) => unknown} */
  const due = (amount, height, label = "dueAt") =>
    amount ? html`<div>${number(amount)} <small>${t(label, { height: number(height) })}</small></div>` : null;
  /** @param {number} amount */
  const atEpochEnd = (amount) => due(amount, data.epochEnd, isEpochWaiting() ? "dueAtEarliest" : "dueAt");

  const rows = data.delegations.map((d) => [
    html`<${Participant} id=${d.validator} name=${d.name} />`,
    html`<span class=${stateTones[d.state]}>${t(`state.${d.state}`)}</span>`,
    number(d.tokens),
    atEpochEnd(d.pending),
    atEpochEnd(d.exiting),
    d.unbonding.length ? html`<div>${d.unbonding.map((u) => due(u.amount, u.due))}</div>` : null,
  ]);
  const labels = ["validator", "state", "stake.bonded", "stake.pending", "stake.exiting", "stake.unbonding"];

  return html`
    <${Card} title=${t("stake.delegations")}>
      <${Awaited} />
      <${Table} layout="stacked" head=${labels.map((key) => t(key))} rows=${rows} />
    <//>`;
}
