// One account: its balance, delegations and history.
import { useState } from "./vendor.js";
import { isLabel } from "./accounts.js";
import { isKeyed } from "./client.js";
import { CursorPager, Heading, KeyFigures, blockLink, pageSize, tokens } from "./layout.js";
import { second, status } from "./live.js";
import { guestName } from "./names.js";
import { Awaited } from "./notice.js";
import { RecordTable } from "./records.js";
import { indexGap } from "./search.js";
import { clean, number, short, t } from "./text.js";
import { Card, Hash, Participant, Pending, Table, accountName, findAccount, html, useNode } from "./ui.js";

/** @param {{id: string, view: "account" | "guest"}} props A guest's session is an account, too. */
export function AccountView({ id, view }) {
  const { data, error } = useNode(async (client) => {
    const account = findAccount(id);
    return { ...(await client.call("balance", { account })), account };
  }, second.value);
  if (!data) return html`<${Heading} title=${t(view)} /><${Pending} error=${error} />`;

  const { account, balance, nonce, pendingNonce } = data;
  const keyed = isKeyed(account);
  const known = isLabel(id) ? clean(id) : accountName(account);
  const name = view === "guest" ? guestName(account) : known ?? short(account);

  return html`
    <${Heading} facts=${[t(view), html`<${Hash} text=${account} />`]} title=${name} lead=${!keyed && t("noKey")} />
    <${KeyFigures} list=${[
      [t("balance"), tokens(balance)],
      keyed && [t("nextNonce"), number(nonce)],
      keyed && [t("pendingNonce"), number(pendingNonce - nonce)],
      [t("asOf"), data.head ? blockLink(data.head) : t("genesis")],
    ]} />
    ${keyed && status.value?.params.staking && html`<${Delegations} account=${account} />`}
    <${History} account=${account} />`;
}

/** @param {{account: string}} props */
function Delegations({ account }) {
  const { data, error } = useNode((client) => client.call("delegations", { account }), second.value);
  if (!data?.delegations.length) return error && html`<${Pending} error=${error} />`;

  /** @type {(amount: number, height: number) => unknown} */
  const due = (amount, height) =>
    amount ? html`<div>${number(amount)} <small>${t("dueAt", { height: number(height) })}</small></div>` : "–";

  const rows = data.delegations.map((d) => [
    html`<${Participant} id=${d.validator} name=${d.name} />`,
    html`<span class=${d.state === "active" ? "good" : "bad"}>${t(`state.${d.state}`)}</span>`,
    number(d.tokens),
    due(d.pending, data.epochEnd),
    due(d.exiting, data.epochEnd),
    d.unbonding.length ? html`<div>${d.unbonding.map((u) => due(u.amount, u.due))}</div>` : "–",
  ]);
  const labels = ["validator", "state", "stake.bonded", "stake.pending", "stake.exiting", "stake.unbonding"];

  return html`
    <${Card} title=${t("stake.delegations")}>
      <${Awaited} />
      <${Table} stacked head=${labels.map((key) => t(key))} rows=${rows} />
    <//>`;
}

/** @param {{account: string}} props */
export function History({ account }) {
  const [cursors, setCursors] = useState(/** @type {string[]} */ ([]));
  const cursor = cursors.at(-1);
  const args = { account, cursor, limit: pageSize };
  const { data, error } = useNode((client) => client.call("history", args), cursor ?? second.value);

  return html`
    <${Card} title=${t("history")} lead=${t("historyLead")}>
      ${data ? html`<${RecordTable} list=${data.records} account=${account} />` : html`<${Pending} error=${error} />`}
      ${data && !data.next && html`<p>${indexGap(data.index)}</p>`}
      <${CursorPager} cursors=${cursors} next=${data?.next} onChange=${setCursors} />
    <//>`;
}
