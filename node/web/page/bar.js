// A bar with a line at its expected length, and optionally a bracket for the range of luck.
import { html } from "./ui.js";

/** @param {{ color: string, scale: number, value: number, expected: number, low?: number, high?: number }} props */
export function Bar({ color, scale, value, expected, low = 0, high }) {
  /** @param {number} n */
  const x = (n) => `${(100 * n) / scale}%`;

  return html`
    <svg width="100%" aria-hidden="true" class=${color}>
      <rect class="track" y="40%" width="100%" height="40%" rx="5" />
      <rect y="40%" width=${x(value)} height="40%" rx="5" />
      ${high !== undefined && html`
        <g class="interval">
          <line x1=${x(low)} x2=${x(high)} y1="18%" y2="18%" />
          ${[low, high].map((end) => html`<line x1=${x(end)} x2=${x(end)} y1="15%" y2="32%" />`)}
        </g>`}
      <line class="expected" x1=${x(expected)} x2=${x(expected)} y1="7%" y2="93%" />
    </svg>`;
}
