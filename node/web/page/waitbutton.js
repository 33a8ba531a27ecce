// The button of each control that sends a request.
import { t } from "./text.js";
import { html } from "./ui.js";

/**
 * Shows that its request waits for the node, and ignores clicks meanwhile. That includes Enter in a field of its form,
 * which a browser turns into a click. The button is not disabled, because it would lose the focus.
 * @param {object} props
 * @param {boolean} props.isWaiting
 * @param {string} [props.waitingText]
 * @param {() => void} [props.onClick] Without it, the button submits its form.
 * @param {boolean} [props.isPrimary]
 * @param {boolean} [props.disabled]
 * @param {unknown} props.children
 */
export function WaitButton({ isWaiting, waitingText = t("sending"), onClick, isPrimary, disabled, children }) {
  /** @param {Event} event */
  const click = (event) => (isWaiting ? event.preventDefault() : onClick?.());

  return html`
    <button type=${onClick ? "button" : "submit"} class=${isPrimary ? "button primary" : "button"} disabled=${disabled}
      aria-busy=${isWaiting} aria-disabled=${isWaiting} onClick=${click}>
      ${isWaiting ? waitingText : children}
    </button>`;
}
