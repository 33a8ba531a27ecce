// The parts that each place of the wallet shows while its payments wait.
import { stale } from "./live.js";
import { openRecords, waiting } from "./payments.js";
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
  const amounts = openRecords(place).map(amountOf).join(" + ");

  return html`<p class="unconfirmed" role="status">${amounts && t("unconfirmed", { amounts })}</p>`;
}
