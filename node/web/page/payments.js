// The key of the wallet, and the way of its payments. All tabs at one address share both.
//
// A payment is signed once. If another record takes its nonce, it is dropped, although the client could sign it again:
// another tab may already show "Dropped", and the user would then pay twice. So it is always safe to send the stored
// record again. The tab that made a payment does that by itself, also after a reload. Other tabs only watch, until the
// user asks them to send it.
import { computed, signal } from "./vendor.js";
import { GENESIS, Network, RejectedError, createKey, keyOf } from "./client.js";
import { hasStatus } from "./failover.js";
import { historyId, historyOf, node, second, status } from "./live.js";
import { addPayment, finishPayment, storedPayments } from "./paymentlist.js";
import { stored } from "./storage.js";
import { t } from "./text.js";

/** @import { Client, Outcome, Pending, SendOptions } from "./client.js" */
/**
 * @typedef {object} Standing
 * @property {Outcome["state"] | "sending" | "pooled" | "missing" | "reverted"} state
 *   missing: the node lacks the record, and this tab does not send it. reverted: a revert has discarded it.
 * @property {string} [reason]
 * @property {string} [reasonCode]
 */
/** @typedef {Standing & { pending: Pending }} Payment */

const keyName = "posnet/key";
const shownPayments = 20; // older ones stay only until their outcome is known

function readKey() {
  try {
    return keyOf(localStorage.getItem(keyName) ?? "");
  } catch {
    return null; // none yet, or a browser that stores nothing
  }
}

export const key = signal(readKey());
addEventListener("storage", (event) => {
  if (event.key === keyName) key.value = readKey() ?? key.value;
});

/** Texts and errors by their place: the name of a form, or "wallet" for those without one. */
export const messages = signal(/** @type {Record<string, unknown>} */ ({}));
/** The places with a payment to which the node has not responded. While it hangs, another click would pay twice. */
export const waiting = signal(/** @type {Record<string, boolean>} */ ({}));

/** @type {(place: string, value: unknown) => void} */
const showMessage = (place, value) => {
  messages.value = { ...messages.value, [place]: value };
};

/**
 * An error under another form would seem to be about the same payment.
 * @type {(place: string, value: unknown) => void}
 */
export const showOnlyMessage = (place, value) => {
  messages.value = { [place]: value };
};

/** @type {(place: string, value: boolean) => void} */
const setWaiting = (place, value) => {
  waiting.value = { ...waiting.value, [place]: value };
};

/** Returns the key of the wallet, and creates it unless this or another tab has done so. */
export function ensureKey() {
  key.value ??= readKey() ?? createKey();
  try {
    localStorage.setItem(keyName, key.value.secret);
  } catch {
    showMessage("wallet", t("notStored"));
  }

  return key.value;
}

/** @param {string} [reason] why a record was dropped */
export const dropError = (reason = "") => new RejectedError(409, reason, "Rejected");

/** What this tab has seen of each record, by history and id. */
const standings = signal(/** @type {Record<string, Standing>} */ ({}));

/** @type {(pending: Pending, standing: Standing, history?: string) => void} */
function report(pending, { state, reason, reasonCode }, history = historyOf(pending)) {
  const isFinal = state === "committed" || state === "dropped";
  if (isFinal && history === historyOf(pending)) finishPayment(pending.id, { state, reason, reasonCode });

  standings.value = { ...standings.value, [`${history}/${pending.id}`]: { state, reason, reasonCode } };
}

/** @param {Payment} payment */
const isOpen = ({ state }) => !["committed", "dropped", "reverted"].includes(state);
/** @param {Payment} payment */
const predatesRevert = ({ pending }) => historyOf(pending) !== historyId.value;

/** @type {{ value: Payment[] }} A stored outcome holds only until the next revert. */
const paymentsOfNetwork = computed(() => storedPayments.value
  .filter(({ pending }) => pending.networkId === status.value?.networkId)
  .map(({ pending, outcome }) => {
    const final = historyOf(pending) === historyId.value ? outcome : undefined;
    return { pending, ...(final ?? standings.value[`${historyId.value}/${pending.id}`] ?? { state: "unknown" }) };
  }));

/** The newest first. */
export const payments = computed(() => paymentsOfNetwork.value
  .filter((p) => !predatesRevert(p) || p.state === "committed")
  .filter((p, i) => i < shownPayments || isOpen(p)));

/** @param {Pending["record"]} record */
function placeOf(record) {
  if ("receiver" in record) return record.sender === GENESIS ? "wallet" : "send";
  return record.type === "undelegate" ? record.validator : "stake";
}

/**
 * Returns the payments of a place that are not final, the oldest first.
 * @param {string} place
 */
export const openPayments = (place) =>
  payments.value.filter((p) => isOpen(p) && placeOf(p.pending.record) === place).reverse();

/**
 * Returns the text for a payment that another record has overtaken.
 * @param {Standing} standing
 */
export const overtakenText = ({ reasonCode }) => (reasonCode === "NonceConflict" ? t("overtaken") : "");

const network = new Network(undefined, { timeout: Infinity });
/** @type {Set<string>} The ids of the records that network follows. */
const followed = new Set();

// A duplicated tab inherits sessionStorage. So the ids are there only between two pages of a tab.
const handedOver = stored("sessionStorage", "followedPayments", /** @type {string[]} */ ([]));
const inherited = new Set(handedOver.value);
handedOver.value = [];
addEventListener("pagehide", () => {
  const open = storedPayments.value.filter((p) => !p.outcome).map((p) => p.pending.id);
  handedOver.value = open.filter((id) => followed.has(id) || inherited.has(id));
});

/**
 * Follows a stored record to its outcome, and sends it whenever the node lacks it.
 * @param {Pending} pending
 */
export async function resume(pending) {
  followed.add(pending.id);
  report(pending, { state: "unknown" });

  const signer = key.value?.account === pending.signer ? key.value : undefined;
  const outcome = await network.resolve(pending, { key: signer, onprogress: (progress) => report(pending, progress) })
    .catch((error) => showMessage("wallet", error));

  if (outcome) report(pending, outcome);
  return outcome;
}

/**
 * Sends a record and follows it until it is final. It is stored before it leaves the browser.
 * @param {(network: Network, options: SendOptions) => Promise<Outcome>} send
 * @param {string} place of its messages
 * @param {HTMLFormElement} [form] is cleared once the record is in the list
 */
export async function pay(send, place, form) {
  /** @type {Pending | undefined} */
  let signed;

  // The place is free for the next payment long before this one ends.
  let isWaiting = true;
  const endWait = () => {
    if (isWaiting) setWaiting(place, false);
    isWaiting = false;
  };

  /** @type {SendOptions} */
  const options = {
    onpending(pending) {
      if (signed) throw new Error("the wallet signs a payment only once");

      signed = pending;
      followed.add(pending.id);
      addPayment(pending);
      report(pending, { state: "sending" });
      form?.reset();
    },
    onprogress(progress) {
      if (signed) report(signed, progress);
      endWait();
    },
  };

  showOnlyMessage(place, "");
  setWaiting(place, true);

  let outcome = await send(network, options).catch((error) => {
    if (!signed) showMessage(place, error);
  });

  endWait();
  if (signed && outcome?.id === signed.id) report(signed, outcome);
  else if (signed) outcome = await resume(signed); // the client has given up this record, and wanted to sign another

  if (outcome?.state === "dropped") showMessage(place, overtakenText(outcome) || dropError(outcome.reason));
}

/**
 * Asks the node about a payment, and sends nothing.
 * @param {Client} client
 * @param {Payment} payment
 */
async function watch(client, payment) {
  const { pending } = payment;
  const history = historyId.value ?? "";
  const isOld = predatesRevert(payment);

  const found = await client.call("record", { id: pending.id }).catch((error) => {
    if (!hasStatus(error, 404)) throw error;
  });

  if (found?.state === "committed") return report(pending, found, history);
  if (isOld) return report(pending, { state: "reverted" }, history);
  if (found?.state === "pooled") return report(pending, found);

  const account = pending.signer ? await client.call("balance", { account: pending.signer }) : undefined;
  const isNonceUsed = account && account.nonce > (pending.record.nonce ?? 0);
  if (followed.has(pending.id)) return;

  if (isNonceUsed) resume(pending); // with a used nonce, it only reads which record has won
  else report(pending, { state: "missing" });
}

let isChecking = false;

async function checkPayments() {
  const client = node.value;
  if (!client || isChecking) return;

  const checks = paymentsOfNetwork.value.filter(isOpen).map((payment) => {
    const { id } = payment.pending;

    if (predatesRevert(payment)) return watch(client, payment);
    if (followed.has(id)) return null;
    if (!inherited.has(id)) return watch(client, payment);

    resume(payment.pending);
    return null;
  });

  isChecking = true;
  await Promise.allSettled(checks); // after a failure, the next check asks again
  isChecking = false;
}

for (const trigger of [second, node]) trigger.subscribe(() => queueMicrotask(checkPayments));
