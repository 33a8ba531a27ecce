// What the page says when it does not know the state of the network.
import { effect } from "./vendor.js";
import { node, now, problem, staking, stale, status, updatedAt, wasReset, wasReverted } from "./live.js";
import { clean, duration, number, t } from "./text.js";
import { explain, failedLoads, html } from "./ui.js";

effect(() => {
  document.documentElement.classList.toggle("stale", stale.value);
});

/** The time from which the first connection counts as slow. A browser hides why a handshake has failed. */
const slowFrom = Date.now() + 5000;

const connectingText = () => (now.value < slowFrom ? t("connecting") : `${t("connecting")} ${t("proxyAdvice")}`);

function revertText() {
  const last = status.value?.lastRevert;
  return last ? t("wasRevertedTo", { name: clean(last.checkpoint), height: number(last.height) }) : t("wasReverted");
}

export function ConnectionNotice() {
  const refusal = problem.value && explain({ message: problem.value, reason: "Refused" });
  if (!status.value) return html`<div role="status" class="notice">${refusal || connectingText()}</div>`;

  if (stale.value) {
    return html`
      <aside class="notice bad connection">
        <b role="status">${refusal || t(node.value ? "noResponse" : "reconnecting")}</b>
        <span>${t("staleData", { time: duration(now.value - updatedAt.value), name: status.value.name })}</span>
      </aside>`;
  }

  return wasReset.value && html`
    <aside class="notice connection">
      <span role="status">${wasReverted.value ? revertText() : t("wasReset")}</span>
      <button type="button" class="button" onClick=${() => (wasReset.value = false)}>${t("dismiss")}</button>
    </aside>`;
}

/** It floats above the view, because a banner may have the only room on a projector. */
export const RetryNotice = () => html`
  <div role="status">${failedLoads.value > 0 && !stale.value && html`<p class="toast bad">${t("retrying")}</p>`}</div>`;

/** A signature that just misses a block delays an epoch by one block, which must not make the page flicker. */
const minEpochDelay = 2;

export function isEpochWaiting() {
  const { awaited, epochDelay = 0, validators = [] } = staking.value ?? {};
  const isLasting = epochDelay >= minEpochDelay || validators.some((v) => v.unconfirmed);

  return Boolean(awaited) && isLasting;
}

/** Says for which validators changes of stake wait. */
export const Awaited = () => isEpochWaiting() && html`
  <div role="status" class="notice bad">
    ${t("awaited", { names: staking.value?.awaited?.map(clean).join(", ") })}
  </div>`;

export function EmptyRounds() {
  const { emptyRounds, withholding } = status.value ?? {};
  const cause = withholding && t("onlyAnnounced", { names: withholding.map(clean).join(t("comma")) });

  return emptyRounds && !stale.value && html`<p class="caution" role="status">${t("emptyRounds")} ${cause}</p>`;
}

/**
 * Shows a text or an error.
 * @param {{ value: unknown }} props
 */
export const Message = ({ value }) =>
  value instanceof Error
    ? html`<p role="alert">${explain(value)}</p>`
    : value && html`<p role="alert">${value}</p>`;
