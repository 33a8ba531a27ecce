// Whether enough stake is online for a block.
import { isQuorum } from "./client.js";
import { head, isHalted, staking, stale, status, validators } from "./live.js";
import { MissingVotes } from "./rounds.js";
import { number, t } from "./text.js";
import { quorumText } from "./timeline.js";
import { Card, StakeBar, Who, allValidators, byName, html, twoThirds } from "./ui.js";

/** @import { KnownValidator } from "./ui.js" */

/** @param {KnownValidator} v */
const isPunished = (v) => v.state === "jailed" || v.state === "banned";

/**
 * Says why a validator does not count towards the quorum. It is empty if it does.
 * @param {KnownValidator} v
 */
function absenceOf(v) {
  if (v.online === false) return t("offline");

  const absence = status.value?.absent?.find((one) => one.name === v.name);
  if (!absence) return "";
  return absence.reason === "behind" ? t("staysBehind") : t("sendsNoVotes");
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

/** @param {{children?: unknown}} props The children replace the list of validators. */
export function Quorum({ children }) {
  if (stale.value) return html`<${Card} title=${t("quorum")}><p>${t("quorumUnknown")}</p><//>`;

  const list = validators.value
    .filter((v) => v.effectiveStake > 0)
    .sort((a, b) => Number(counts(b)) - Number(counts(a)) || b.effectiveStake - a.effectiveStake || byName(a, b));
  const total = list.reduce((n, v) => n + v.effectiveStake, 0);
  const online = list.filter(counts);
  const stake = online.reduce((n, v) => n + v.effectiveStake, 0);

  /** @param {number} n */
  const isEnough = (n) => isQuorum({ signed: n, total });
  const proposers = online.filter((v) => v.drawFrom <= head.value + 1);
  const hasSpare = proposers.length !== 1 && isEnough(stake - Math.max(0, ...online.map((v) => v.effectiveStake)));
  const outlook = !isEnough(stake) || status.value?.halt ? "quorumLost" : hasSpare ? "quorumSpare" : "quorumTight";

  const segments = list.map((v) => ({ key: v.key, name: v.name, weight: v.effectiveStake, off: !counts(v) }));
  const punished = allValidators.value.filter((v) => isPunished(v) && !list.some((x) => x.key === v.key));

  // A projector clips the list, so those who need attention come first.
  const voters = [...list.filter((v) => !counts(v)), ...punished, ...online];
  const link = isHalted.value && html`<a href="#/rounds/${head.value + 1}">${t("showVotes")}</a>`;

  return html`
    <${Card} title=${t("quorum")} action=${link}>
      <${StakeBar} segments=${segments} mark=${{ at: twoThirds(total), label: t("twoThirds") }} />
      <p>${quorumText(stake, total)} ${t(outlook)} ${isHalted.value && html`<${MissingVotes} />`}</p>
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
