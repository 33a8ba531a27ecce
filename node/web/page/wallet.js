// The view Wallet.
import { useEffect, useState } from "./vendor.js";
import { GENESIS, isKeyed, isPublicKey } from "./client.js";
import { HoldingFigures, useHoldings } from "./holdings.js";
import { NextBlock } from "./home.js";
import { tokens } from "./layout.js";
import { balanceLimit, checkLimits } from "./limits.js";
import { staking, stale, status } from "./live.js";
import { Message } from "./notice.js";
import { PayButton, Unconfirmed, amountOf } from "./paybutton.js";
import { ensureKey, key, messages, overtakenText, pay, payments, resume, showOnlyMessage } from "./payments.js";
import { isProjector } from "./projector.js";
import { Delegations, StakeForm } from "./delegations.js";
import { short } from "./shortids.js";
import { clean, number, t } from "./text.js";
import { multilineText } from "./transfers.js";
import { Card, Copy, CopyButton, Progress, accountName, explain, findAccount, html, useNode } from "./ui.js";

/** @import { Payment } from "./payments.js" */
/** @typedef {{ balance: number, nonce: number }} Funds */

const gift = 1000; // tokens of one request, if the faucet gives so many

const hintDuration = 5000; // milliseconds

function openWallet() {
  location.hash = "#/wallet";
}

/**
 * Opens the wallet, except on a projector with the live view: there, the class watches the record reach a block.
 * @param {{ view?: string }} props
 */
export function GetTokens({ view }) {
  const [clickedAt, setClickedAt] = useState(0);

  useEffect(() => {
    const timer = setTimeout(() => setClickedAt(0), hintDuration);
    return () => clearTimeout(timer);
  }, [clickedAt]);

  const request = async () => {
    const amount = Math.min(gift, status.value?.params.faucetMax ?? gift);
    const stays = !view && isProjector.value;
    if (stays) setClickedAt(Date.now());
    else openWallet();

    await pay((network, options) => network.mint(ensureKey().account, amount, options), "wallet");
    if (stays && messages.value.wallet instanceof Error) openWallet(); // it shows the error
  };

  return status.value?.params.faucet && html`
    <${PayButton} place="wallet" isPrimary onClick=${request}>${t("getTokens")}<//>
    ${clickedAt > 0 && !view && html`
      <p class="toast" role="status"><a href="#/wallet">${t("tokensRequested")}</a></p>`}`;
}

const maxDataBytes = () => status.value?.params.maxDataBytes ?? 0;

/**
 * Returns the account that a text names, or the key of the text that says why it cannot receive tokens.
 * @param {string} text
 * @returns {{ receiver: string } | { refusal: string }}
 */
function findReceiver(text) {
  const allowsUUID = status.value?.params.openAccounts;
  const noAccount = { refusal: allowsUUID ? "noOpenAccount" : "noAccount" };

  try {
    const receiver = findAccount(text);
    if (!isKeyed(receiver)) return allowsUUID ? { receiver } : noAccount;

    return isPublicKey(receiver) ? { receiver } : { refusal: "mistypedAccount" };
  } catch {
    return noAccount;
  }
}

/**
 * @param {SubmitEvent & { currentTarget: HTMLFormElement }} event
 * @param {Funds} funds
 */
function send(event, { balance, nonce }) {
  event.preventDefault();

  const form = event.currentTarget;
  const amount = Number(form.amount.value);
  const data = new TextEncoder().encode(form.data?.value ?? "");
  const found = findReceiver(form.receiver.value.trim());

  if ("refusal" in found) {
    showOnlyMessage("send", t(found.refusal));
  } else if (data.length > maxDataBytes()) {
    showOnlyMessage("send", t("dataTooLong", { size: number(data.length), limit: number(maxDataBytes()) }));
  } else if (!amount && !data.length) {
    showOnlyMessage("send", t("nothingToSend"));
  } else if (checkLimits({ place: "send", amount, nonce }, [balanceLimit(balance)])) {
    const { receiver } = found;
    pay((network, options) => network.transfer(ensureKey(), receiver, amount, { ...options, data }), "send", form);
  }
}

/** @param {Funds} funds */
function Transfer(funds) {
  const { balance } = funds;
  const least = maxDataBytes() ? 0 : 1;

  /** @param {SubmitEvent & { currentTarget: HTMLFormElement }} event */
  const submit = (event) => send(event, funds);

  return html`
    <${Card} title=${t("sendTokens")}>
      <form class="fields" onSubmit=${submit}>
        <label class="long">
          ${t("receiver")}
          <input name="receiver" required autocomplete="off" autocapitalize="off" spellcheck=${false}
            placeholder=${t("accountHint")} />
        </label>
        ${maxDataBytes() > 0 && html`
          <label class="long">
            ${t("dataLabel", { limit: number(maxDataBytes()) })}<input name="data" autocomplete="off" />
          </label>`}
        <label>
          ${t("amount")}
          <input name="amount" type="number" inputmode="numeric" min=${least} required=${least > 0} />
        </label>
        <${PayButton} place="send" isPrimary disabled=${balance < least}>${t("send")}<//>
        <${Unconfirmed} place="send" />
      </form>
      <${Message} value=${messages.value.send} />
    <//>`;
}

/** Copy would show the secret as a tooltip, which a whole class can read on a projector. */
const CopySecret = () => html`
  <${CopyButton} read=${() => key.value?.secret} label=${t("copySecret")}>${t("copySecret")}<//>`;

export function Wallet() {
  const account = key.value?.account;
  const { data, error } = useHoldings(() => account, account);

  if (!key.value) {
    return html`
      <div class="heading"><h1>${t("wallet")}</h1><p class="lead">${t("walletLead")}</p></div>
      <${Card}><button type="button" class="button primary" onClick=${ensureKey}>${t("createKey")}</button><//>`;
  }

  const list = payments.value;
  const isWaiting = !stale.value && list.some((p) => p.state === "pooled");
  const isRuleFirst = isWaiting && !data?.balance; // on a phone

  return html`
    <div class="heading">
      <p class="facts">
        <a href=${`#/account/${account}`}>${t("yourAccount")}</a><span><${Copy} text=${account} /></span>
      </p>
      <div class="balance">
        <h1>${data ? tokens(data.balance + (data.atStake ?? 0)) : "…"}</h1>
        <${Unconfirmed} place="wallet" />
      </div>
    </div>
    <${Message} value=${!stale.value && error} />
    <${Message} value=${messages.value.wallet} />
    ${data?.delegations && html`<${HoldingFigures} ...${data} />`}
    <div class="columns ${isRuleFirst ? "reordered" : ""}">
      <div>
        ${data?.delegations && html`<${Delegations} ...${data} /><${StakeForm} ...${data} />`}
        <${Transfer} balance=${data?.balance ?? 0} nonce=${data?.nonce ?? 0} />
        ${list.length > 0 && html`
          <${Card} title=${t("sentRecords")}>${list.map((p) => html`<${Sent} key=${p.pending.id} ...${p} />`)}<//>`}
      </div>
      <div>
        ${isWaiting && html`<div class=${isRuleFirst ? "first" : ""}><${NextBlock} /></div>`}
        <${Card} title=${t("yourKey")} lead=${t("yourKeyLead")}>
          <p><${CopySecret} /></p>
        <//>
      </div>
    </div>`;
}

/** @param {Payment["pending"]["record"]} record */
function describe(record) {
  if ("receiver" in record) {
    return record.sender === GENESIS ? t("fromFaucet") : `→ ${accountName(record.receiver) ?? short(record.receiver)}`;
  }

  const validator = "validator" in record ? record.validator : "";
  const name = staking.value?.validators.find((v) => v.key === validator)?.name ?? short(validator);

  return t(record.type === "delegate" ? "sentDelegate" : "sentUndelegate", { name: clean(name) });
}

/**
 * The client reports only the text of a reason, so this asks the node for its code.
 * @param {{id: string, message: string, fallback: string}} props
 */
function Reason({ id, message, fallback }) {
  const { data } = useNode((client) => client.call("record", { id }), message);
  const code = data?.state === "committed" ? undefined : data?.reasonCode;

  return explain({ message, reason: code ?? fallback });
}

/** @param {Payment} payment */
function State(payment) {
  const { pending, state, reason } = payment;
  const fallback = state === "dropped" ? "Rejected" : "Waiting";
  const why = reason && html`<${Reason} id=${pending.id} message=${reason} fallback=${fallback} />`;

  if (state === "dropped") return html`<p class="bad">✕ ${t("dropped")} ${overtakenText(payment) || why}</p>`;
  if (state === "committed") return html`<${Progress} state=${state} />`;
  if (state === "unknown" || stale.value) return html`<p>${t("outcomeUnknown")}</p>`;
  if (state === "sending") return html`<p>${t("sending")}</p>`;
  if (state === "missing") {
    return html`
      <p>${t("notInPool")}</p>
      <p class="buttons">
        <button type="button" class="button" onClick=${() => resume(pending)}>${t("sendAgain")}</button>
      </p>`;
  }

  return html`<${Progress} state=${state} /><small>${why}</small>`;
}

/** @param {Payment} props */
const Sent = ({ pending, pending: { id, record }, ...standing }) => html`
  <div class="sent">
    <p>
      <a href=${`#/record/${id}`}>${describe(record)}</a>
      ${"data" in record && record.data && html`<bdi>${clean(multilineText(record.data) ?? record.data)}</bdi>`}
      <b>${amountOf(record)}</b>
    </p>
    <${State} pending=${pending} ...${standing} />
  </div>`;
