// The part of the wallet that stakes tokens.
import { useState } from "./vendor.js";
import { balanceLimit, checkLimits, exitLimits, roomLimit } from "./limits.js";
import { status } from "./live.js";
import { Awaited, Message, isEpochWaiting } from "./notice.js";
import { PayButton, Unconfirmed } from "./paybutton.js";
import { ensureKey, messages, pay } from "./payments.js";
import { clean, number, t } from "./text.js";
import { Card, Participant, allValidators, html } from "./ui.js";

/** @import { Delegation } from "./client.js" */
/** @import { Limit } from "./limits.js" */

/** @param {{ delegations: Delegation[], head: number, epochEnd: number, nonce: number }} props */
export const Delegations = ({ delegations, head, epochEnd, nonce }) => delegations.length > 0 && html`
  <${Card} title=${t("stake.delegations")}>
    <${Awaited} />
    ${delegations.map((d) => html`
      <${Position} key=${d.validator} ...${d} head=${head} epochEnd=${epochEnd} nonce=${nonce} />`)}
  <//>`;

/** @param {{ balance: number, nonce: number }} props */
export function StakeForm({ balance, nonce }) {
  const active = allValidators.value.filter((v) => v.state === "active");
  const blocks = number(status.value?.params.staking?.unbondingBlocks ?? 0);

  /** @param {SubmitEvent & { currentTarget: HTMLFormElement }} event */
  const delegate = (event) => {
    event.preventDefault();
    const form = event.currentTarget;
    const amount = Number(form.stake.value);
    const validator = form.validator.value;

    const room = active.find((v) => v.key === validator)?.delegationRoom ?? Infinity; // an older node has none
    const limits = [balanceLimit(balance), roomLimit(validator, room)];
    if (!checkLimits({ place: "stake", amount, nonce }, limits)) return;

    pay((network, options) => network.delegate(ensureKey(), validator, amount, options), "stake", form);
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
                ${v.online === false && ` (${t("offline")})`}
              </option>`)}
          </select>
        </label>
        <label>
          ${t("amount")}<input name="stake" type="number" inputmode="numeric" min="1" required />
        </label>
        <${PayButton} place="stake" isPrimary disabled=${!balance}>${t("doDelegate")}<//>
        <${Unconfirmed} place="stake" />
      </form>
      <${Message} value=${messages.value.stake} />
    <//>`;
}

/** @param {Delegation & { head: number, epochEnd: number, nonce: number }} d */
function Position(d) {
  const available = d.tokens - d.exiting + d.pending;
  const isRefused = d.state === "banned" || d.state === "removed";

  /** @type {(label: string, value: number) => unknown} */
  const row = (label, value) => value > 0 && html`<div><dt>${label}</dt><dd>${number(value)}</dd></div>`;
  /** @param {number} height */
  const until = (height) => ({ height: number(height), blocks: number(Math.max(0, height - d.head)) });
  /** @type {(label: string, undated: string) => string} While an epoch waits for a validator, its end is unknown. */
  const atEpochEnd = (label, undated) => (isEpochWaiting() ? t(undated) : t(label, until(d.epochEnd)));

  return html`
    <div class="position">
      <b><${Participant} id=${d.validator} name=${d.name} /></b>
      ${d.state !== "active" && html` <span class="tag ${d.state}">${t(`state.${d.state}`)}</span>`}
      <dl>
        ${row(t("stake.bonded"), d.tokens)}
        ${row(atEpochEnd("exitsAt", "exitsLater"), d.exiting)}
        ${row(isRefused ? t("refundsLater") : atEpochEnd("bondsAt", "stake.pending"), d.pending)}
        ${d.unbonding.map((u) => row(t("returnsAt", until(u.due)), u.amount))}
      </dl>
      ${available > 0 && d.state !== "removed" && html`
        <${ExitForm} validator=${d.validator} limits=${exitLimits(d, available)} nonce=${d.nonce} />`}
    </div>`;
}

/** @param {{ validator: string, limits: Limit[], nonce: number }} props */
function ExitForm({ validator, limits, nonce }) {
  const [isAll, setAll] = useState(false);

  /** @param {SubmitEvent & { currentTarget: HTMLFormElement }} event */
  const undelegate = (event) => {
    event.preventDefault();
    const form = event.currentTarget;
    const amount = isAll ? "all" : Number(form.exit.value);
    if (!checkLimits({ place: validator, amount, nonce }, limits)) return;

    pay((network, options) => network.undelegate(ensureKey(), validator, amount, options), validator, form);
  };

  return html`
    <form class="fields" onSubmit=${undelegate} onReset=${() => setAll(false)}>
      <label>
        ${t("amount")}
        <input name="exit" type="number" inputmode="numeric" min="1" required disabled=${isAll} />
      </label>
      <label class="filter">
        <input name="all" type="checkbox" checked=${isAll} onChange=${() => setAll(!isAll)} />${t("chooseAll")}
      </label>
      <${PayButton} place=${validator}>${t("doUndelegate")}<//>
      <${Unconfirmed} place=${validator} />
    </form>
    <${Message} value=${messages.value[validator]} />`;
}
