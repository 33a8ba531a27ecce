// The part of the wallet that stakes tokens.
import { staking, stale, status } from "./live.js";
import { Awaited, Message } from "./notice.js";
import { dropError, ensureKey, pay, payments, signing } from "./payments.js";
import { clean, number, t } from "./text.js";
import { Card, Participant, html } from "./ui.js";

/** @import { Delegation } from "./client.js" */

/** @param {{ delegations: Delegation[], head: number, epochEnd: number }} props */
export const Delegations = ({ delegations, head, epochEnd }) => delegations.length > 0 && html`
  <${Card} title=${t("stake.delegations")}>
    <${Awaited} />
    ${delegations.map((d) => html`<${Position} key=${d.validator} ...${d} head=${head} epochEnd=${epochEnd} />`)}
  <//>`;

/** @param {{ balance: number }} props */
export function StakeForm({ balance }) {
  const active = staking.value?.validators.filter((v) => v.state === "active") ?? [];
  const blocks = number(status.value?.params.staking?.unbondingBlocks ?? 0);
  const [last] = payments.value;
  const rejection = last?.state === "dropped" && "validator" in last.pending.record && dropError(last.reason);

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
      <${Message} value=${rejection} />
    <//>`;
}

/** @param {Delegation & { head: number, epochEnd: number }} d */
function Position(d) {
  const bonded = d.tokens - d.exiting;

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
      <b><${Participant} id=${d.validator} name=${d.name} /></b>
      ${d.state !== "active" && html` <span class="tag ${d.state}">${t(`state.${d.state}`)}</span>`}
      <dl>
        ${bonded > 0 && row(t("stake.bonded"), number(bonded))}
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
