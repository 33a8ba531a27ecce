// The parts that each place of the wallet shows while its payments wait.
import { stale } from "./live.js";
import { openPayments, resume, waiting } from "./payments.js";
import { number, t } from "./text.js";
import { html } from "./ui.js";
import { WaitButton } from "./waitbutton.js";

/** @import { Pending } from "./client.js" */

/** @param {Pending["record"]} record */
export const amountOf = (record) => ("amount" in record ? number(record.amount) : t("everything"));

/** @param {{ place: string, disabled?: boolean, isPrimary?: boolean, onClick?: () => void }} props */
export const PayButton = ({ place, disabled, ...rest }) => html`
  <${WaitButton} isWaiting=${waiting.value[place]} disabled=${stale.value || disabled} ...${rest} />`;

/**
 * The list of records can be out of sight. A user who sees only that the form is empty again would pay twice.
 * @param {{ place: string }} props
 */
export function Unconfirmed({ place }) {
  const open = openPayments(place);
  const missing = open.filter((p) => p.state === "missing");
  const unknown = open.filter((p) => p.state === "unknown");
  const onTheirWay = open.filter((p) => p.state === "sending" || p.state === "pooled");

  /** @type {(key: string, list: typeof open) => unknown} */
  const line = (key, list) => list.length > 0 && html`
    <div>${t(key, { amounts: list.map((p) => amountOf(p.pending.record)).join(" + ") })}</div>`;
  const sendAgain = () => missing.forEach((p) => resume(p.pending));

  return html`
    <div class="unconfirmed" role="status">
      ${line("unconfirmed", onTheirWay)}${line("unconfirmedUnknown", unknown)}${line("unconfirmedMissing", missing)}
      ${missing.length > 0 && html`
        <button type="button" class="button" onClick=${sendAgain}>${t("sendAgain")}</button>`}
    </div>`;
}
