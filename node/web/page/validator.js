// One validator: its stake, its performance and its newest blocks.
import { BlockTable } from "./blocks.js";
import { Delegators } from "./delegators.js";
import { Feed } from "./feed.js";
import { History } from "./history.js";
import { Facts, Heading, KeyFigures } from "./layout.js";
import { blocks, fairness, lastSeen, second, status } from "./live.js";
import { absenceOf } from "./quorum.js";
import { clean, number, percent, t } from "./text.js";
import { Account, Card, Hash, Who, allValidators, html, useNode } from "./ui.js";

/** @import { Peer } from "./client.js" */
/** @import { KnownValidator } from "./ui.js" */

const shownBlocks = 5;

const online = () => html`<span class="good">● ${t("online")}</span>`;
const offline = (reason = "") => html`<span class="bad">○ ${reason || t("offline")}</span>`;

/**
 * A validator outside the set is only a peer. A jailed one returns only if its node is running.
 * @param {KnownValidator} v
 * @param {Peer[]} peers
 */
function presenceOf(v, peers) {
  if (v.key === status.value?.key) return online();

  const peer = peers.find((p) => p.key === v.key);
  return peer && (peer.online ? online() : offline());
}

/** @param {{v: KnownValidator, peers?: Peer[]}} props */
export function State({ v, peers }) {
  if (v.state && v.state !== "active") {
    const [tone, sign] = v.state === "jailed" ? ["caution", "‖"] : ["bad", "✕"];
    const state = html`<span class=${tone}>${sign} ${t(`state.${v.state}`)}</span>`;
    return html`<span>${state} ${peers && presenceOf(v, peers)}</span>`;
  }
  if (v.maintenance) return t("field.maintenance");
  if (v.online === undefined) return t("state.waiting");

  const absence = absenceOf(v);
  if (!absence && v.online) return online();

  // One that counts without a connection is hidden from this node by a fault.
  const isHidden = !absence && v.effectiveStake > 0 && status.value?.faults;
  return isHidden ? t("unknown") : offline(absence);
}

/** @param {{v: KnownValidator}} props */
export const SlashLink = ({ v }) => html`<a href="#/slash/${v.key}">${t("whySlashed", { name: v.name })}</a>`;

/** @type {(value?: number, digits?: number) => string} */
const known = (value, digits) => (value === undefined ? "–" : number(value, digits));

/**
 * The node forgets the height of a validator that disconnects. The page knows only what it has seen.
 * @param {KnownValidator} v
 * @param {number} [reported]
 */
function heightOf(v, reported) {
  if (v.online !== false && reported) return number(reported);

  const last = lastSeen.get(v.key)?.height;
  return last ? html`${number(last)} <small>${t("lastKnown")}</small>` : known(v.online ? reported : undefined);
}

/**
 * Rounds down, like posnet status, so that 100% means no missed block.
 * @param {KnownValidator} v
 */
const uptimeOf = ({ uptime }) => (uptime?.blocks ? `${Math.floor((100 * uptime.signed) / uptime.blocks)}%` : "–");

/** The yield is per this many blocks. */
const yieldBlocks = 1000;

export const yieldNote = () => t("stake.yieldNote", { blocks: number(yieldBlocks) });

/**
 * Returns what a delegated token can expect. Each token of the stake has the same chance of a reward.
 * @param {KnownValidator} v
 * @param {number} total the stake of all validators
 */
function yieldOf(v, total) {
  const reward = v.state === "active" && v.online ? status.value?.params.blockReward ?? 0 : 0;
  return (yieldBlocks * reward * (1 - (v.commissionPercent ?? 0) / 100)) / total;
}

/** Returns the keys of the labels for a region and for a bandwidth, if the network has them. */
export const linkKeys = () => [
  ...(status.value?.regions?.hash ? ["region"] : []),
  ...(status.value?.bandwidth?.hash ? ["bandwidth"] : []),
];

/** @param {number | undefined} bits per second; undefined for a node without a limit */
function bandwidthOf(bits) {
  if (!bits) return "–";
  return bits < 1e9 ? `${bits / 1e6}\u00a0Mbit/s` : `${bits / 1e9}\u00a0Gbit/s`;
}

/**
 * Returns what is known of a validator, by the key of its label.
 * @param {KnownValidator} v
 * @param {Peer[]} peers
 * @returns {Record<string, unknown>}
 */
export function describe(v, peers) {
  const total = allValidators.value.reduce((n, other) => n + other.effectiveStake, 0);
  const stats = fairness.value?.participants.find((p) => p.key === v.key);
  const peer = peers.find((p) => p.key === v.key);
  const isSelf = v.key === status.value?.key;
  const report = isSelf ? status.value : peer;

  return {
    "stake": html`${number(v.effectiveStake)} <small>(${percent(v.effectiveStake / total, 0)})</small>`,
    "expected": known(stats?.expected, 1),
    "won": known(v.won ?? stats?.won),
    "missed": known(v.missed ?? stats?.missed),
    "height": heightOf(v, v.height ?? report?.height),
    "version": clean(report?.version) || "–",
    "region": clean(isSelf ? status.value?.regions?.own : peer?.region ?? v.region) || "–",
    "bandwidth": bandwidthOf(isSelf ? status.value?.bandwidth?.uplink?.bitsPerSecond : (peer ?? v).bitsPerSecond),
    "account": html`<${Account} id=${v.key} />`,
    "stake.power": percent(v.effectiveStake / total),
    "stake.yield": percent(yieldOf(v, total)),
    "stake.next": known(v.nextStake ?? v.stake),
    "stake.own": known(v.ownStake),
    "stake.delegated": known(v.delegatedStake),
    "stake.pending": known(v.pendingStake),
    "stake.rewards": known(v.rewards),
    "stake.uptime": uptimeOf(v),
    "stake.slashed": v.slashed ? html`<a class="bad" href="#/slash/${v.key}">${number(v.slashed)}</a>` : "0",
    "field.commissionPercent": `${v.commissionPercent}%`,
  };
}

/**
 * Returns the validators with a key or a name. A new key can take the name of a banned one.
 * @param {string} id
 */
export const findValidators = (id) =>
  allValidators.value.filter((v) => v.key === id || v.name === id).sort((a, b) => b.effectiveStake - a.effectiveStake);

/** @param {{id: string}} props */
export const NoValidator = ({ id }) =>
  html`<${Heading} title=${t("searchNothing")} lead=${t("noSuchValidator", { name: clean(id) })} />`;

const draws = ["won", "expected", "missed"];
const stakingFigures = ["stake.power", "stake.yield", "field.commissionPercent", "stake.uptime"];
const bondFacts = ["stake.own", "stake.delegated", "stake.pending", "stake.rewards", "stake.slashed"];

/** @param {{id: string}} props */
export function ValidatorView({ id }) {
  const { data } = useNode((client) => client.call("peers"), second.value);
  const [v] = findValidators(id);
  if (!v) return html`<${NoValidator} id=${id} />`;

  const peers = data?.peers ?? [];
  const values = describe(v, peers);
  const won = blocks.value.filter((b) => b.key === v.key).slice(-shownBlocks).reverse();
  const figures = v.state ? stakingFigures : ["stake", ...draws];
  const stakeDetails = [...(v.state ? [...draws, "stake"] : []), "stake.next"];
  const details = [...linkKeys(), ...stakeDetails, "height", "version", "account"];

  /** @param {string[]} keys */
  const pick = (keys) => keys.map((key) => [t(key), values[key]]);

  return html`
    <${Heading} facts=${[t("validator"), html`<${Hash} text=${v.key} />`]} title=${html`<${Who} id=${v.key} />`}
      lead=${html`<${State} v=${v} peers=${peers} /> ${v.evidence && html`· <${SlashLink} v=${v} />`}`} />
    ${v.state === "jailed" && html`
      <${Card}><p class="verdict caution">${t("jailedFor", { height: known(v.jailedUntil) })}</p><//>`}
    ${v.kept && html`<${Card}><p>${t("keptVoting")}</p><//>`}
    <${KeyFigures} list=${pick(figures)} />
    ${v.state && html`<p class="note">${yieldNote()}</p>`}
    <div class="halves"><${Feed} validator=${v.key} />${v.state && html`<${Delegators} v=${v} />`}</div>
    <div class="halves">
      ${v.state && html`<${Card} title=${t("stake")}><${Facts} list=${pick(bondFacts)} /><//>`}
      <${Card} title=${t("details")}><${Facts} list=${pick(details)} /><//>
    </div>
    ${won.length > 0 && html`<${Card} title=${t("latestWins")}><${BlockTable} list=${won} /><//>`}
    <${History} account=${v.key} />`;
}
