// What the projector shows while a class arrives: how to join, how many have, and what happens next.
import { head, status } from "./live.js";
import { number, t } from "./text.js";
import { Card, html } from "./ui.js";

/** More symbols than these would need a fourth row on the smallest projector. */
const maxSymbols = 60;

/** @param {{ invitation: unknown, children: unknown }} props The children say when the next block comes. */
export const Welcome = ({ invitation, children }) => html`
  <div class="board welcome">
    <div>${invitation}</div>
    <div class="middle large-rule"><${Joined} /><div class="first">${children}</div></div>
  </div>`;

function Joined() {
  const others = Math.max(0, (status.value?.poolSubscribers ?? 0) - 1);
  const symbols = Array.from({ length: Math.min(others, maxSymbols) }, () => html`<i />`);

  return html`
    <${Card} kind="joined">
      <h1><strong>${number(others)}</strong> ${t(others === 1 ? "oneDeviceJoined" : "devicesJoined")}</h1>
      <div class="devices" aria-hidden="true">${symbols}</div>
      <p>${head.value === 0 && t("noBlocks")} ${status.value?.params.faucet && t("tapForRecord")}</p>
    <//>`;
}

/** @param {{ isLarge: boolean, onClick: () => void }} props */
export function ResizeButton({ isLarge, onClick }) {
  const label = t(isLarge ? "shrinkCode" : "enlargeCode");

  // The id passes the focus to the button of the other layout.
  return html`
    <button type="button" id="resize" class="button" title=${label} aria-label=${label} onClick=${onClick}>
      ${isLarge ? "−" : "+"}
    </button>`;
}
