// Whether enough stake can vote for a block. The node decides who counts, as it does for posnet status.
import { head, isHalted, staking, stale, status, validators } from "./live.js";
import { EmptyRounds } from "./notice.js";
import { MissingVotes } from "./rounds.js";
import { hasText, number, t } from "./text.js";
import { quorumText } from "./timeline.js";
import { Card, StakeBar, Who, allValidators, byName, html, twoThirds } from "./ui.js";

/** @import { KnownValidator } from "./ui.js" */

/** @param {KnownValidator} v */
const isPunished = (v) => v.state === "jailed" || v.state === "banned";

/**
 * Says why a validator does not count towards the quorum. It is empty if it does.
 * @param {KnownValidator} v
 */
export function absenceOf(v) {
  const exclusion = status.value?.quorum?.excluded?.find((one) => one.name === v.name);
  if (!exclusion) return "";

  const key = `excluded.${exclusion.reason}`;
  return t(hasText(key) ? key : "offline");
}

/** @param {KnownValidator} v */
const counts = (v) => !absenceOf(v);

/**
 * Names the penalty of a validator, if it has one.
 * @param {{id?: string}} props
 */
export function PenaltyTag({ id }) {
  const v = staking.value?.validators.find((one) => one.key === id);
  return v && isPunished(v) && html`<span class="tag ${v.state}">${t(`state.${v.state}`)}</span>`;
}

/** @type {Record<string, string>} The keys of the texts for the outlooks of a quorum. */
const outlooks = { spare: "quorumSpare", tight: "quorumTight" };

/** @param {{children?: unknown}} props The children replace the list of validators. */
export function Quorum({ children }) {
  const s = status.value;
  if (stale.value) return html`<${Card} title=${t("quorum")}><p>${t("quorumUnknown")}</p><//>`;
  if (!s?.quorum) {
    return html`<${Card} title=${t("quorum")}><p>${t("quorumUnseen", { name: s?.name })}</p>${children}<//>`;
  }

  const list = validators.value
    .filter((v) => v.effectiveStake > 0)
    .sort((a, b) => Number(counts(b)) - Number(counts(a)) || b.effectiveStake - a.effectiveStake || byName(a, b));
  const excluded = list.filter((v) => !counts(v));
  const outlook = s.halt ? "quorumLost" : s.quorum.outlook && outlooks[s.quorum.outlook];

  const segments = list.map((v) => ({ key: v.key, name: v.name, weight: v.effectiveStake, off: !counts(v) }));
  const punished = allValidators.value.filter((v) => isPunished(v) && !list.some((x) => x.key === v.key));

  // A projector clips the list, so those who need attention come first.
  const voters = [...excluded, ...punished, ...list.filter(counts)];
  const link = isHalted.value && html`<a href="#/rounds/${head.value + 1}">${t("showVotes")}</a>`;
  const missing = isHalted.value && html`<${MissingVotes} excluded=${excluded.map((v) => v.name)} />`;

  return html`
    <${Card} title=${t("quorum")} action=${link}>
      <${StakeBar} segments=${segments} mark=${{ at: twoThirds(s.totalStake), label: t("twoThirds") }} />
      <p>${quorumText(s)} ${outlook && t(outlook)} ${missing}</p>
      <${EmptyRounds} />
      ${children ?? html`
        <ul class="voters">${voters.map((v) => html`<${Voter} key=${v.key} v=${v} />`)}</ul>`}
    <//>`;
}

/** @param {{v: KnownValidator}} props */
const Voter = ({ v }) => html`
  <li>
    <a href="#/validator/${v.key}"><${Who} id=${v.key} name=${v.name} /></a>
    <span class="bad"><${PenaltyTag} id=${v.key} /> ${absenceOf(v)}</span>
    <span class="numeric">${number(v.effectiveStake)}</span>
  </li>`;
