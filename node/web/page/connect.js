// What a program needs to use the network: its addresses, and the accounts that have tokens.
import { devKey } from "./client.js";
import { status } from "./live.js";
import { number, t } from "./text.js";
import { Account, Card, Copy, html, useNode } from "./ui.js";

/** @import { Client } from "./client.js" */
/** @typedef {{ account: string, balance: number, name?: `dev${number}` }} Funded Only dev accounts have a name. */
/** @typedef {{ accounts: Funded[], omitted: number }} Funds */

/** A genesis from a snapshot can have thousands. Each shown account costs a request. */
const shownAccounts = 10;

/** A forwarded port or an Ingress changes the address, so only the browser knows it. */
export const httpAddress = new URL("./", import.meta.url).href;
export const websocketAddress = `${httpAddress.replace(/^http/, "ws")}ws`;

/**
 * Loads the first accounts of the genesis with their current balances. Dev accounts come first.
 * @param {Client} client
 * @returns {Promise<Funds>}
 */
async function loadFunds(client) {
  const { genesis } = await client.genesis();
  const all = (genesis.accounts ?? []).filter((a) => a.balance > 0).map((a) => a.account);

  const devNames = Array.from({ length: shownAccounts }, (_, i) => /** @type {const} */ (`dev${i}`));
  const names = new Map(devNames.map((name) => [devKey(name).account, name]));
  const devAccounts = [...names.keys()].filter((account) => all.includes(account));
  const shown = [...new Set([...devAccounts, ...all])].slice(0, shownAccounts);

  const accounts = await Promise.all(shown.map(async (account) => {
    const { balance } = await client.call("balance", { account });
    return { account, balance, name: names.get(account) };
  }));

  return { accounts, omitted: all.length - shown.length };
}

/**
 * The height of the status changes at most once per second, however fast the chain is.
 * @param {boolean} isNeeded
 */
export const useFunds = (isNeeded) =>
  useNode(async (client) => (isNeeded ? loadFunds(client) : undefined), isNeeded && status.value?.height).data;

/** @param {{ text: string }} props */
export const Snippet = ({ text }) => html`
  <div class="snippet"><${Copy} text=${text} label=${t("copyText", { text })}><code>${text}</code><//></div>`;

/** @param {{ funds?: Funds, isForwarded: boolean }} props */
export const Connect = ({ funds, isForwarded }) => html`
  <${Card} title=${t("connect")} lead=${isForwarded && t("whileForwarded")}>
    <${Snippet} text=${httpAddress} />
    <${Snippet} text=${websocketAddress} />
    <p><a href="#/api">${t("tryApi")}</a></p>
  <//>
  ${funds && html`<${FundedAccounts} ...${funds} />`}`;

/** @param {Funds} props */
function FundedAccounts({ accounts, omitted }) {
  const title = t("fundedAccounts");
  if (!accounts.length) {
    const advice = t(status.value?.params.faucet ? "onlyFaucet" : "noFunds");
    return html`<${Card} title=${title} lead=${advice} kind="growing" />`;
  }

  return html`
    <${Card} title=${title} lead=${accounts[0].name && t("publicKeys")} kind="growing">
      <ul class="accounts">
        ${accounts.map(({ account, balance }) => html`
          <li key=${account}><${Account} id=${account} /> <span>${number(balance)}</span></li>`)}
      </ul>
      ${omitted > 0 && html`<p>${t("moreAccounts", { n: number(omitted) })}</p>`}
    <//>`;
}
