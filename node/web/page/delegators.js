// The delegators of a validator.
import { tokensOf } from "./holdings.js";
import { second } from "./live.js";
import { number, t } from "./text.js";
import { Account, Card, Table, html, sum, useNode } from "./ui.js";

/** @import { Client } from "./client.js" */
/** @import { KnownValidator } from "./ui.js" */

/** Each costs a request. */
const maxDelegators = 30;
const refreshSeconds = 5;

/**
 * The API has no list of delegators, so this one has the accounts of the newest deposits.
 * @param {Client} client
 * @param {string} validator its key
 */
async function load(client, validator) {
  const query = { validator, newest: true, limit: 1000 };
  const { events, next, index } = await client.call("events", { ...query, kinds: ["deposit"] });
  const accounts = [...new Set(events.map((e) => e.account ?? validator))].filter((account) => account !== validator);

  const list = [];
  for (const account of accounts.slice(0, maxDelegators)) {
    const { delegations } = await client.call("delegations", { account });
    list.push({ account, tokens: sum(delegations.filter((d) => d.validator === validator), tokensOf) });
  }

  return {
    list: list.filter((d) => d.tokens > 0).sort((a, b) => b.tokens - a.tokens),
    isComplete: !next && index.complete && accounts.length <= maxDelegators,
  };
}

/** @param {{v: KnownValidator}} props */
export function Delegators({ v }) {
  const { data } = useNode((client) => load(client, v.key), v.key, Math.floor(second.value / refreshSeconds));
  if (!data || (data.isComplete && !data.list.length)) return null;

  const rows = data.list.map((d) => [html`<${Account} id=${d.account} />`, number(d.tokens)]);

  return html`
    <${Card} title=${t("delegators")} lead=${!data.isComplete && t("delegatorsMissing")}>
      <${Table} label=${t("delegators")} head=${[t("account"), t("atStake")]} classes=${["", "numeric"]} rows=${rows} />
    <//>`;
}
