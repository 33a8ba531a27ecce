// The chart of each validator's share of the stake since the genesis.
import { second, status } from "./live.js";
import { Plot } from "./plot.js";
import { clean, number, percent, t } from "./text.js";
import { Card, Pending, Who, allValidators, colorOf, html, useNode } from "./ui.js";

const refreshSeconds = 3;

/** A thinner band has no room for its name. */
const minLabeledShare = 0.1;
const axis = [1, 0.75, 0.5, 0.25, 0].map((share) => percent(share, 0));

/** Without staking, it shows nothing. */
export const StakeShares = () => status.value?.params.staking && html`<${Shares} />`;

function Shares() {
  const tick = Math.floor(second.value / refreshSeconds);
  const { data, error } = useNode((client) => client.call("stakes", { limit: 100 }), tick);
  if (!data) return error && html`<${Pending} error=${error} />`;

  const { samples } = data;
  const last = samples.length - 1;
  const names = [...new Set(samples.flatMap((s) => Object.keys(s.stakes)))].sort();

  // Each band reaches from its upper edge to the bottom, and the next covers the rest of it.
  const edges = samples.map(() => 0);
  const bands = names.map((name) => {
    const shares = samples.map((s) => s.stakes[name] / s.totalStake || 0);
    const path = `M0 1${edges.map((edge) => `V${edge}h1`).join("")}V1`;
    shares.forEach((share, i) => (edges[i] += share));

    return { name: clean(name), key: allValidators.value.find((v) => v.name === name)?.key ?? "", shares, path };
  });

  const title = t("stake.shares");
  const rows = () => samples.map((s, i) => [number(s.height), ...bands.map((band) => percent(band.shares[i]))]);

  return html`
    <${Card} title=${title} lead=${t("stake.sharesLead")}>
      <ul class="legend">${bands.map(({ key, name, shares }) => html`
        <li><${Who} id=${key} name=${name} /> <small>${percent(shares[0])} → ${percent(shares[last])}</small></li>`)}
      </ul>
      <${Plot} tall from=${samples[0].height} to=${samples[last].height} values=${axis}
        label=${title} head=${[t("height"), ...bands.map((band) => band.name)]} rows=${rows}>
        <svg class="bands" viewBox="0 0 ${samples.length} 1" preserveAspectRatio="none">
          ${bands.map(({ key, name, path }) => html`<path class=${colorOf(key)} d=${path}><title>${name}</title><//>`)}
        </svg>
        <div class="band-names">${bands.map(({ key, name, shares: [first] }) => html`
          <b class=${colorOf(key)} style=${{ height: `${100 * first}%` }}>${first >= minLabeledShare && name}</b>`)}
        </div>
      <//>
    <//>`;
}
