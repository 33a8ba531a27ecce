// The events that banners, the feed and the marks on charts show. Penalties come from the chain. Halts and faults leave
// no trace there, so the page knows only those that it has seen.
import { computed, signal } from "./vendor.js";
import { describeFault } from "./faults.js";
import { historyId, node, penalties, since, staking, status } from "./live.js";
import { clean, duration, hasText, number, t } from "./text.js";
import { twoThirds } from "./ui.js";

/** @import { ChainEvent, FaultStatus, Status } from "./client.js" */

/**
 * @typedef {object} Incident
 * @property {string} kind ban, jail, return, halt or fault
 * @property {number} height
 * @property {string} text
 * @property {string} route of the view with the reason
 * @property {string} question the text of the link to it
 * @property {boolean} isActive whether it deserves a banner
 * @property {string} [detail] changes while it lasts
 * @property {boolean} [beganEarlier] the page has missed its start, so the height is only an upper bound
 * @property {string} [key] of the validator
 * @property {string} [name]
 * @property {string} [time] of the block
 */

/** In milliseconds. A ban is forever, but its banner is not. */
const banBanner = 5 * 60_000;
const keptDisruptions = 50;
/** In milliseconds. After a longer time without a status, the page cannot tell when a fault began. */
const maxReportGap = 5000;

/**
 * Returns the link to the reason of a slash, a jail term or a ban.
 * @param {ChainEvent} event
 */
export function reasonOf({ reason, validator, name, height }) {
  const values = { name: clean(name) };

  return reason === "downtime"
    ? { route: `jail/${validator}/${height}`, question: t("whyJailed", values) }
    : { route: `slash/${validator}`, question: t("whySlashed", values) };
}

/**
 * @param {ChainEvent} event
 * @returns {Incident}
 */
function fromChain(event) {
  const { kind, height, time, validator: key } = event;
  const name = clean(event.name);
  const slash = penalties.value.find((e) => e.kind === "slash" && e.height === height && e.validator === key);
  const common = { kind, height, time, key, name, text: t(`event.${kind}`, { name }) };

  if (kind === "return") {
    return { ...common, route: `block/${height}`, question: t("showBlock"), isActive: false };
  }

  const bond = staking.value?.validators.find((v) => v.key === key);
  return {
    ...common,
    ...reasonOf(event),
    detail: slash?.amount ? t("event.slash", { n: number(slash.amount) }) : "",
    isActive: kind === "ban" ? since(time) < banBanner : bond?.state === "jailed" && bond.jailedUntil === event.due,
  };
}

/**
 * Returns the key of the text that describes the faults of a test.
 * @param {FaultStatus["links"]} links
 */
function testFault(links) {
  if (links.length === 0) return "misbehaving";
  if (links.some((l) => l.disconnected)) return "disconnected";
  return links.some((l) => l.cut) ? "cut" : "delayed";
}

/**
 * Returns the halt and the faults that a node reports.
 * @param {Status} s
 * @returns {Incident[]}
 */
function disruptionsOf(s) {
  const { height, faults, halt } = s;
  const common = { height, route: "validators", question: t("whoIsAffected"), isActive: true };

  /** @type {(text: string, secondsLeft: number) => Incident} */
  const fault = (text, secondsLeft) =>
    ({ ...common, kind: "fault", text, detail: t("timeLeft", { time: duration(1000 * secondsLeft) }) });

  const list = (faults?.active ?? []).map((f) => {
    const { kind, text } = describeFault(f.fault);

    // A countdown would make the ban for it look temporary.
    return { ...fault(text, f.secondsLeft), ...(kind === "equivocate" && { detail: "" }) };
  });
  if (faults && !faults.active) {
    list.push(fault(t(testFault(faults.links), { test: clean(faults.test) }), faults.secondsLeft));
  }
  if (halt?.reason === "cutOff") return list; // the chain may continue elsewhere

  if (halt?.reason === "noQuorum") {
    list.unshift({ ...common, kind: "halt", text: t("event.halt"), detail: quorumText(s) });
  } else if (halt) {
    const key = `halt.${halt.reason}`;
    list.unshift({ ...common, kind: "halt", text: t("quorumLost"), detail: hasText(key) ? t(key) : "" });
  }

  return list;
}

/**
 * Says how much stake can vote, and how much is needed.
 * @param {Status} s
 */
export function quorumText({ quorum, totalStake }) {
  if (!quorum) return "";

  const hasMuteValidator = quorum.excluded?.some(({ reason }) => reason !== "offline");
  const needed = number(Math.floor(twoThirds(totalStake)) + 1);
  const figures = { stake: number(quorum.stake), total: number(totalStake), needed };

  return t(hasMuteValidator ? "quorumVotes" : "quorumIs", figures);
}

/**
 * A halt stays the same one if its cause changes.
 * @param {Incident} d
 */
const identityOf = (d) => (d.kind === "halt" ? d.kind : d.text);

/** The newest first. */
const disruptions = signal(/** @type {Incident[]} */ ([]));

/**
 * The pods of a new chain start one after another. Once they have a quorum, that wait is no event.
 * @param {Incident} d
 */
const wasStart = (d) => d.kind === "halt" && d.height === 0 && !d.isActive;

/** In milliseconds. */
const reconnectTime = 5000;

/** When the node had started that the page saw first. */
let firstStart = "";

/**
 * A checkpoint or a revert restarts all nodes. The moment until they have found each other again is no halt.
 * @param {Status} s
 */
const isReconnecting = ({ startedAt = "", time = "", advancedSeconds = 0 }) =>
  startedAt !== firstStart && Date.parse(time) - 1000 * advancedSeconds - Date.parse(startedAt) < reconnectTime;

let lastReport = 0;
let reportedHistory = historyId.value;

status.subscribe((current) => {
  if (!current) return;

  if (reportedHistory !== historyId.value) disruptions.value = [];
  reportedHistory = historyId.value;

  const wasAway = Date.now() - lastReport > maxReportGap;
  lastReport = Date.now();

  firstStart ||= current.startedAt ?? "";
  const wasHalted = disruptions.value.some((d) => d.kind === "halt" && d.isActive);
  const lasting = disruptionsOf(current).filter((d) => d.kind !== "halt" || wasHalted || !isReconnecting(current));
  const reported = new Map(lasting.map((d) => [identityOf(d), d]));

  const known = disruptions.value.map((old) => {
    const update = old.isActive && reported.get(identityOf(old));
    if (!update) return { ...old, isActive: false, detail: "" };

    reported.delete(identityOf(old));
    return { ...update, height: old.height, beganEarlier: old.beganEarlier };
  });

  const fresh = [...reported.values()].map((d) => ({ ...d, beganEarlier: wasAway && d.kind === "fault" }));
  disruptions.value = [...fresh, ...known].filter((d) => !wasStart(d)).slice(0, keptDisruptions);
});

/** All events, the newest first. A slash is a part of its ban or jail term. */
export const incidents = computed(() => {
  const fromBlocks = penalties.value.filter((e) => e.kind !== "slash").map(fromChain);
  return [...fromBlocks, ...disruptions.value].sort((a, b) => b.height - a.height);
});

/** Without a connection, the page cannot know what still holds. */
export const activeIncidents = computed(() => (node.value ? incidents.value.filter((e) => e.isActive) : []));
