// The button that makes an idle network build blocks. Only the network's authority may mine, so the page sends records.
import { signal } from "./vendor.js";
import { Network } from "./client.js";
import { head, historyId, isHalted, node, stale, status } from "./live.js";
import { Message } from "./notice.js";
import { dropError, ensureKey } from "./payments.js";
import { t } from "./text.js";
import { html } from "./ui.js";
import { minDraws } from "./winners.js";

/** @import { Signer } from "./client.js" */
/** @import { Funded } from "./connect.js" */
/** @typedef {{ records: number, payer: "faucet" | Signer }} Plan The records that one block needs, and who pays. */

/** One click is enough for a verdict on the lottery. */
export const blocksPerClick = minDraws;

/** For a rule that needs more, one click would send over 1,000 records. */
const maxRecordsPerBlock = 20;
/** In milliseconds. The eye could not follow faster blocks. */
const minBlockTime = 70;

/** The heights between which the page is making blocks, or null. */
export const making = signal(/** @type {{ from: number, to: number, network: Network } | null} */ (null));
const failure = signal(/** @type {unknown} */ (""));

/**
 * Returns how the page can cause blocks, or null if it cannot.
 *
 * It prefers the faucet, which leaves the dev accounts to the user's programs. Otherwise the last dev account pays
 * itself, so that no balance changes.
 * @param {{ code: string, name?: string, limit?: number }[]} conditions the alternatives of the builder rule
 * @param {Funded[]} accounts
 * @returns {Plan | null}
 */
export function planBlocks(conditions, accounts) {
  // In "(a || b) && c", a alone is not enough.
  if (conditions.some(({ code }) => /&&|[!?]/.test(code))) return null;

  const bySize = conditions.find(({ name, limit = 0 }) => name === "pool.size" && limit <= maxRecordsPerBlock);
  const byAge = conditions.find(({ name }) => name === "pool.age");
  if (!bySize && !byAge) return null;

  const records = Math.max(1, bySize?.limit ?? 1);
  if (status.value?.params.faucet) return { records, payer: "faucet" };

  const payer = accounts.filter(({ name, balance }) => name && balance >= records).at(-1)?.name;
  return payer ? { records, payer } : null;
}

/**
 * Sends the records for one block, and returns its height. It waits for only one of them: if the pool was not empty,
 * the others may be too few for a further block.
 * @param {Network} network
 * @param {Plan} plan
 */
async function makeBlock(network, { records, payer }) {
  const send = () => (payer === "faucet" ? network.mint(ensureKey(), 1) : network.transfer(payer, payer, 1));
  const pause = new Promise((resolve) => setTimeout(resolve, minBlockTime));

  const outcome = await Promise.race(Array.from({ length: records }, send));
  if (outcome.state !== "committed") throw dropError(outcome.reason);

  await pause;
  return outcome.height;
}

/** @param {Plan} plan */
async function makeBlocks(plan) {
  const network = new Network(undefined, { timeout: Infinity });
  const run = { from: head.value, to: head.value + blocksPerClick, network };
  const isCurrent = () => making.value === run;

  failure.value = "";
  making.value = run;
  try {
    let height = run.from;
    while (isCurrent() && height < run.to) height = await makeBlock(network, plan);
  } catch (error) {
    if (isCurrent()) failure.value = error;
  }

  if (isCurrent()) stop();
}

function stop() {
  making.value?.network.close();
  making.value = null;
}

// A revert must leave the chain at its checkpoint. It begins with a lost connection.
node.subscribe((client) => {
  if (client || !making.value) return;

  stop();
  failure.value = t("blocksInterrupted");
});
historyId.subscribe(() => (failure.value = ""));

/**
 * The first block moves the button to another card. Its id takes the focus along.
 * Stop is at the other end of the row, so that an impatient second click does not hit it.
 * @param {{ plan: Plan | null }} props
 */
export function MakeBlocks({ plan }) {
  if (making.value) {
    const made = Math.min(head.value - making.value.from, blocksPerClick);

    return html`
      <div class="maker">
        <small>${t("blocksMade", { value: made, total: blocksPerClick })}</small>
        <button type="button" id="maker" class="button" onClick=${stop}>${t("stopBlocks")}</button>
      </div>`;
  }
  if (!plan || isHalted.value) return null;

  const values = { n: plan.records * blocksPerClick, name: plan.payer };
  return html`
    <div class="maker">
      <button type="button" id="maker" class="button accent" disabled=${stale.value} onClick=${() => makeBlocks(plan)}>
        ${t("makeBlocks", { n: blocksPerClick })}
      </button>
      <small>${t(plan.payer === "faucet" ? "paidByFaucet" : "paidByAccount", values)}</small>
    </div>
    <${Message} value=${failure.value} />`;
}
