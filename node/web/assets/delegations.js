// The part of the wallet that stakes tokens.
import { second, staking, stale, status } from "./live.js";
import { Awaited, Message } from "./notice.js";
import { ensureKey, pay, payments, signing } from "./payments.js";
import { clean, number, t } from "./text.js";
import { Card, Who, html, useNode } from "./ui.js";

/** @import { Client, Delegation } from "./client.js" */

/**
 * Returns the delegations of an account. With each comes its principal: the tokens delegated, less those
 * undelegated, since the last full exit. The chain stores only shares, so it is unknown without the whole history.
 * @param {Client} client
 * @param {string} account
 */
async function load(client, account) {
  const { delegations, head, epochEnd } = await client.call("delegations", { account });
  if (!delegations.length) return [];

  const { records, next, index } = await client.call("history", { account, limit: 100 });
  const isComplete = !next && index.complete && index.head >= head;

  return delegations.map((delegation) => {
    let principal = 0;
    for (const { height, record } of records) {
      if (record.type !== "delegate" && record.type !== "undelegate") continue;
      if (height > head || record.validator !== delegation.validator) continue;
      if (record.type === "undelegate" && record.all) break;

      principal += (record.type === "delegate" ? 1 : -1) * (record.amount ?? 0);
    }

    return { ...delegation, head, epochEnd, principal: isComplete ? principal : undefined };
  });
}

/** @param {{ account: string, balance: number }} props */
export function Delegations({ account, balance }) {
  const { data, error } = useNode((client) => load(client, account), account, second.value);

  const active = staking.value?.validators.filter((v) => v.state === "active") ?? [];
  const blocks = number(status.value?.params.staking?.unbondingBlocks ?? 0);
  const [last] = payments.value;
  const rejection = last?.state === "dropped" && "validator" in last.pending.record && new Error(last.reason);

  /** @param {SubmitEvent & { currentTarget: HTMLFormElement }} event */
  const delegate = (event) => {
    event.preventDefault();
    const form = event.currentTarget;
    const amount = Number(form.stake.value);

    pay((network, options) => network.delegate(ensureKey(), form.validator.value, amount, options), form);
  };

  return html`
    <${Card} title=${t("stakeTokens")} lead=${t("stakeTokensLead", { blocks })}>
      <form class="fields" onSubmit=${delegate}>
        <label class="long">
          ${t("validator")}
          <select name="validator" required>
            <option value="">${t("chooseValidator")}</option>
            ${active.map((v) => html`
              <option key=${v.key} value=${v.key}>
                ${t("validatorOffer", { name: clean(v.name), percent: v.commissionPercent })}
              </option>`)}
          </select>
        </label>
        <label>
          ${t("amount")}<input name="stake" type="number" inputmode="numeric" min="1" max=${balance} required />
        </label>
        <button class="button primary" disabled=${stale.value || signing.value || !balance}>${t("doDelegate")}</button>
      </form>
      <${Message} value=${rejection || (!stale.value && error)} />
      <${Awaited} />
      ${data?.map((d) => html`<${Position} key=${d.validator} ...${d} />`)}
    <//>`;
}

/** @param {Delegation & { head: number, epochEnd: number, principal?: number }} d */
function Position(d) {
  const bonded = d.tokens - d.exiting;
  const earned = bonded + d.pending - (d.principal ?? 0);

  /** @type {(label: string, value: string) => unknown} */
  const row = (label, value) => html`<div><dt>${label}</dt><dd>${value}</dd></div>`;
  /** @param {number} height */
  const until = (height) => ({ height: number(height), blocks: number(Math.max(0, height - d.head)) });

  /** @param {SubmitEvent & { currentTarget: HTMLFormElement }} event */
  const undelegate = (event) => {
    event.preventDefault();
    const form = event.currentTarget;
    const amount = form.exit.value ? Number(form.exit.value) : "all";

    pay((network, options) => network.undelegate(ensureKey(), d.validator, amount, options), form);
  };

  return html`
    <div class="position">
      <${Who} id=${d.validator} name=${d.name} strong />
      ${d.state !== "active" && html` <span class="bad">${t(`state.${d.state}`)}</span>`}
      <dl>
        ${bonded > 0 && row(t("atStake"), number(bonded))}
        ${bonded > 0 && row(t("earnings"),
          d.principal === undefined ? t("earningsUnknown") : `${earned > 0 ? "+" : ""}${number(earned)}`)}
        ${d.pending > 0 && row(t("bondsAt", until(d.epochEnd)), number(d.pending))}
        ${d.exiting > 0 && row(t("exitsAt", until(d.epochEnd)), number(d.exiting))}
        ${d.unbonding.map((u) => row(t("returnsAt", until(u.due)), number(u.amount)))}
      </dl>
      ${bonded > 0 && html`
        <form class="fields" onSubmit=${undelegate}>
          <label>
            ${t("amount")}
            <input name="exit" type="number" inputmode="numeric" min="1" max=${bonded} placeholder=${t("everything")} />
          </label>
          <button class="button" disabled=${stale.value || signing.value}>${t("doUndelegate")}</button>
        </form>`}
    </div>`;
}
