// Views with forms: the lottery for guests, and a wallet.
import { signal } from "./vendor.js";
import { connect, createKey, isAccount, keyOf } from "./client.js";
import { blocks, head, node, second, status } from "./live.js";
import { clean, number, percent, short, t } from "./text.js";
import { Card, Chart, Copy, Progress, StakeBar, Strip, Verdict, html, useNode } from "./ui.js";

/** Shows a text or an error. Errors are in English. */
const Message = ({ value }) => value && html`<p role="alert" lang=${value.message && "en"}>${value.message ?? value}</p>`;

// Guests take part as on the line console, but from a phone.

/** A guest's session lasts as long as its connection. */
const session = signal(null); // {client, key, balance, bpm, since}
const joinMessage = signal("");
const busy = signal(false);

async function join(balance, bpm) {
  busy.value = true;
  joinMessage.value = "";
  let client = session.value?.client;
  try {
    client ??= await connect();
    const guest = await client.call("join", { balance, bpm });
    if (!session.value) {
      client.closed.then((reason) => {
        session.value = null;
        joinMessage.value = reason || t("sessionEnded");
      });
    }
    session.value = { since: head.value, ...session.value, client, key: guest.session, balance, bpm };
  } catch (error) {
    joinMessage.value = error;
    if (!session.value) client?.close();
  } finally {
    busy.value = false;
  }
}

const submit = (event) => {
  event.preventDefault();
  const form = new FormData(event.currentTarget);
  join(session.value?.balance ?? Number(form.get("balance")), Number(form.get("bpm")));
};

const Field = ({ name, ...rest }) => html`<label>${t(name)}<input name=${name} type="number" inputmode="numeric" required ...${rest} /></label>`;

export function Join() {
  const { guests, maxGuests, maxGuestBalance } = status.value.params;
  if (!guests) return html`<div class="heading"><h1>${t("joinTitle")}</h1><p class="lead">${t("joinOff")}</p></div>`;
  const own = session.value;
  return html`
    <div class="heading"><h1>${own ? t("youAreIn") : t("joinTitle")}</h1><p class="lead">${own ? t("youAreInLead") : t("joinLead")}</p></div>
    ${own && html`<${Chances} own=${own} />`}
    <${Card} title=${own ? t("newReading") : undefined}>
      <form class="fields" onSubmit=${submit}>
        ${!own && html`<${Field} name="balance" min="1" max=${maxGuestBalance} defaultValue=${Math.min(10, maxGuestBalance)} />`}
        <${Field} name="bpm" min="0" max="1000000" defaultValue="72" />
        <button class="button primary" disabled=${busy.value}>${t(busy.value ? "entering" : own ? "send" : "enterDraw")}</button>
        ${own && html`<button type="button" class="button" onClick=${() => own.client.close()}>${t("leave")}</button>`}
      </form>
      <${Message} value=${joinMessage.value} />
      ${!own && html`<p><small>${t("guestRules", { guests: number(maxGuests), balance: number(maxGuestBalance) })}</small></p>`}
    <//>`;
}

const shownParticipants = 60;

function Chances({ own }) {
  const { data } = useNode((client) => client.call("draw", { limit: 1 }), second.value);
  const mine = data?.participants.find((p) => p.key === own.key);
  const won = blocks.value.filter((b) => b.key === own.key).length;
  const seen = blocks.value.filter((b) => b.height > own.since).length;
  const total = data?.totalWeight ?? 0;
  const list = [...(data?.participants ?? [])].sort((a, b) => (b.key === own.key) - (a.key === own.key) || !!a.host - !!b.host || b.weight - a.weight);
  const name = (p) => (p.key === own.key ? t("you") : p.host ? t("guest") : p.name);
  return html`
    <${Card}>
      <div class="figures">
        <div><span>${t("yourShare")}</span><strong>${mine ? percent(mine.weight / total) : "…"}</strong></div>
        <div><span>${t("yourWins")}</span><strong aria-live="polite">${t("of", { value: number(won), total: number(seen) })}</strong></div>
        <div><span>${t("yourBpm")}</span><strong>${number(own.bpm)}</strong></div>
      </div>
      ${data && !mine && html`<p>${t("soonIn")}</p>`}
      ${data && html`<${Chart} label=${t("nextDraw")} head=${[t("participant"), t("stake")]} rows=${() => list.slice(0, shownParticipants).map((p) => [name(p), number(p.weight)])}>
        <${StakeBar} height=${64} segments=${list.slice(0, shownParticipants).map((p) => ({ ...p, name: name(p), own: p.key === own.key }))} />
      <//>`}
      <${Strip} list=${blocks.value.slice(-24)} mine=${own.key} />
      ${blocks.value.at(-1)?.key === own.key && html`<${Verdict} good=${true}>${t("youWon", { height: number(head.value) })}<//>`}
    <//>`;
}

// A key in this browser, and what was sent with it.

const stored = "posnet/key";
const kept = 20; // records followed at a time
const gift = 1000; // tokens of one request, if the faucet gives so many

function read() {
  try {
    return keyOf(localStorage.getItem(stored));
  } catch {
    return null; // none yet, or a browser that stores nothing
  }
}

const key = signal(read());
const walletMessage = signal("");
const sent = signal([]); // {id, record, state, height, reason}, the newest first

function create() {
  key.value = createKey();
  try {
    localStorage.setItem(stored, key.value.secret);
  } catch {
    walletMessage.value = t("notStored");
  }
}

const update = (id, change) => (sent.value = sent.value.map((r) => (r.id === id ? { ...r, ...change } : r)));

/** Sends a record and follows it until it is final. */
async function follow(record, sending) {
  walletMessage.value = "";
  try {
    const id = await sending;
    sent.value = [{ id, record, state: "pooled" }, ...sent.value.filter((r) => r.id !== id)].slice(0, kept);
    node.value.committed(id).then(
      ({ height }) => update(id, { state: "committed", height }),
      (error) => update(id, { state: "dropped", reason: error.message }));
  } catch (error) {
    walletMessage.value = error;
  }
}

function getTokens() {
  if (!key.value) create();
  const { account } = key.value;
  const amount = Math.min(gift, status.value.params.faucetMax);
  location.hash = "#/wallet";
  return follow({ sender: t("faucet"), amount, mint: true }, node.value.mint(account, amount));
}

export const GetTokens = () =>
  status.value?.params.faucet && html`<button type="button" class="button primary" disabled=${!node.value} onClick=${getTokens}>${t("getTokens")}</button>`;

function send(event) {
  event.preventDefault();
  const form = event.currentTarget;
  const [receiver, amount] = [form.receiver.value.trim().toLowerCase(), Number(form.amount.value)];
  if (!isAccount(receiver)) {
    walletMessage.value = t("noAccount");
    return;
  }
  const record = { sender: key.value.account, receiver, amount };
  follow(record, node.value.transfer(key.value, receiver, amount)).then(() => walletMessage.value || form.reset());
}

export function Wallet() {
  const account = key.value?.account;
  const { data } = useNode(async (client) => account && client.call("balance", { account }), account, second.value);
  if (!account) {
    return html`
      <div class="heading"><h1>${t("wallet")}</h1><p class="lead">${t("walletLead")}</p></div>
      <${Card}><p><button type="button" class="button primary" onClick=${create}>${t("createKey")}</button></p><//>`;
  }
  return html`
    <div class="heading"><p class="facts"><span>${t("yourAccount")}</span><span><${Copy} text=${account} /></span></p><h1>${data ? t("tokens", { n: number(data.balance) }) : "…"}</h1></div>
    <div class="columns">
      <div>
        <${Card} title=${t("sendTokens")}>
          <form class="fields" onSubmit=${send}>
            <label class="long">${t("receiver")}<input name="receiver" required autocomplete="off" spellcheck=${false} placeholder=${t("accountHint")} /></label>
            <label>${t("amount")}<input name="amount" type="number" inputmode="numeric" min="1" max=${data?.balance || 1} required /></label>
            <button class="button primary" disabled=${!node.value || !data?.balance}>${t("send")}</button>
          </form>
          <${Message} value=${walletMessage.value} />
        <//>
        ${sent.value.length > 0 && html`<${Card} title=${t("sentRecords")}>${sent.value.map((r) => html`<${Sent} key=${r.id} r=${r} />`)}<//>`}
      </div>
      <div><${Secret} /></div>
    </div>`;
}

const Sent = ({ r }) => html`
  <div class="sent">
    <p><a href=${`#/record/${r.id}`}>${r.record.mint ? t("fromFaucet") : html`→ ${short(r.record.receiver)}`}</a> <b>${number(r.record.amount)}</b></p>
    ${r.state === "dropped" ? html`<p class="bad">✕ ${t("dropped")} ${clean(r.reason)}</p>` : html`<${Progress} state=${r.state} />`}
  </div>`;

const Secret = () => html`
  <${Card} title=${t("yourKey")} lead=${t("yourKeyLead")}>
    <p><${Copy} text=${key.value.secret} label=${t("copySecret")}>${t("copySecret")}<//></p>
  <//>`;
