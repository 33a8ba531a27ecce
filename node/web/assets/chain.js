// Views of the chain: blocks and why they have their winners, records, accounts and validators.
import { useEffect, useRef, useState } from "./vendor.js";
import { draw, isAccount, isKeyed } from "./client.js";
import { blocks, fairness, head, node, second, since, status, validators } from "./live.js";
import { clean, duration, number, percent, short, t } from "./text.js";
import { Account, Card, Chart, Copy, Pending, Progress, StakeBar, Summary, Table, Verdict, Who, byName, colorOf, download, html, initials, useNode } from "./ui.js";

const listed = 30;

export function Blocks() {
  const [from, setFrom] = useState(0); // 0: the newest, live
  const { data } = useNode(async (client) => from && (await client.call("winners", { height: from, limit: listed })).winners, from);
  const list = from ? (data || []) : blocks.value.slice(-listed).reverse();
  const older = (list.at(-1)?.height ?? 1) - 1;
  return html`
    <div class="heading"><h1>${t("blocks")}</h1><${Search} /></div>
    <${Card}>
      <${Table} label=${t("blocks")} head=${[t("height"), t("winner"), t("records"), t("age"), t("draw")]} rows=${list.map((b) => [
        html`<a href=${`#/block/${b.height}`}>${number(b.height)}</a>`,
        html`<${Who} id=${b.key} name=${b.guest ? t("guestOf", { name: b.validator }) : b.validator} />`,
        number(b.records), duration(since(b.time)),
        html`<a href=${`#/draw/${b.height}`} aria-label=${`${t("why")} ${t("wonBy", { height: number(b.height), name: b.validator })}`}>${t("why")}</a>`,
      ])} />
      <p class="buttons">
        ${from > 0 && html`<button type="button" class="button" onClick=${() => setFrom(0)}>${t("newest")}</button>`}
        ${older > 0 && html`<button type="button" class="button" onClick=${() => setFrom(older)}>${t("older")}</button>`}
      </p>
    <//>`;
}

/** Finds a height, a record or an account by its text. */
function Search() {
  const [unknown, setUnknown] = useState(false);
  const submit = async (event) => {
    event.preventDefault();
    const id = new FormData(event.currentTarget).get("text").trim().toLowerCase();
    const isRecord = () => node.value.call("record", { id }).then(() => true, () => false); // accounts have 64 digits, too
    const view = /^\d{1,15}$/.test(id) ? "block" : !isAccount(id) ? "" : (await isRecord()) ? "record" : "account";
    setUnknown(!view);
    if (view) location.hash = `#/${view}/${id}`;
  };
  return html`
    <form class="search" role="search" onSubmit=${submit}>
      <input name="text" type="search" aria-label=${t("searchFor")} placeholder=${t("searchFor")} aria-invalid=${unknown} autocomplete="off" spellcheck=${false} />
      <button class="button">${t("search")}</button>
      ${unknown && html`<p role="alert">${t("searchUnknown")}</p>`}
    </form>`;
}

const shownRecords = 100;

export function Block({ id }) {
  const height = Number(id);
  const { data, error } = useNode(async (client) => {
    const proved = await client.verifyBlock(height);
    const items = proved.header.records <= 1000 ? (await client.call("block", { height, ids: true })).items : [];
    return { ...proved, items };
  }, height);
  const title = t("block", { height: number(height) });
  if (data?.header.height !== height) return html`<${Heading} height=${height} title=${title} here /><${Pending} error=${error} />`;
  const { header, set, stake, items } = data;
  const signed = (v) => stake.signers.includes(v.key);
  const signers = [...set].sort((a, b) => signed(b) - signed(a) || b.stake - a.stake);
  const values = { share: percent(stake.signed / stake.total, 0) };
  const guest = header.winner !== header.proposer;
  return html`
    <${Heading} height=${height} title=${title} facts=${[t("round", { round: number(header.round) }), countRecords(header.records)]} here />
    <div class="columns">
      <div>
        <${Card} title=${t("whoProposed")} action=${html`<a class="button" href=${`#/draw/${height}`}>${t("why")}</a>`}>
          <p><${Who} id=${header.proposer} strong /> ${guest && t("forGuest", { name: short(header.winner) })}</p>
        <//>
        <${Card} title=${t("records")}>
          ${items.length ? html`<${Records} items=${items.slice(0, shownRecords)} />` : html`<p>${t(header.records ? "manyRecords" : "noRecords", { n: number(header.records) })}</p>`}
          ${items.length > shownRecords && html`<p>${t("firstRecords", { n: number(shownRecords), all: number(header.records) })}</p>`}
        <//>
      </div>
      <div>
        <${Card} title=${t("whoSigned")}>
          <${Chart} label=${t("signedBy", values)} head=${[t("validator"), t("stake"), t("signed")]} rows=${() => signers.map((v) => [clean(v.name), number(v.stake), t(signed(v) ? "yes" : "no")])}>
            <${StakeBar} segments=${signers.map((v) => ({ key: v.key, name: v.name, weight: v.stake, off: !signed(v) }))} mark=${{ at: (2 * stake.total) / 3, label: t("twoThirds") }} />
          <//>
          <${Verdict} good=${true}>${t("signedBy", values)}<//>
        <//>
        <${Card} title=${t("details")}>
          <${Facts} list=${[
            [t("time"), new Date(header.time).toLocaleString(document.documentElement.lang)],
            [t("hash"), html`<${Copy} text=${data.hash} />`],
            [t("parent"), header.height > 1 ? html`<a href=${`#/block/${height - 1}`}><code>${short(header.prev)}</code></a>` : t("genesis")],
            [t("stateDigest"), html`<${Copy} text=${header.state} />`],
          ]} />
        <//>
      </div>
    </div>`;
}

const Facts = ({ list }) => html`<dl>${list.map(([name, value]) => html`<div key=${name}><dt>${name}</dt><dd>${value}</dd></div>`)}</dl>`;

const Records = ({ items }) => html`
  <ul class="records">${items.map((r) => html`
    <li key=${r.id}><span><${Summary} record=${r} /></span><b>${r.amount === undefined ? "" : number(r.amount)}</b><a href=${`#/record/${r.id}`}><code>${short(r.id)}</code></a></li>`)}
  </ul>`;

export { Progress };

export function Record({ id }) {
  const [problem, setProblem] = useState(null);
  const [final, setFinal] = useState("");
  const { data, error } = useNode(async (client) => {
    const record = await client.call("record", { id });
    if (record.state !== "pooled") setFinal(id);
    return record;
  }, id, final !== id && second.value);
  if (data?.id !== id) return html`<${Pending} error=${error} />`;
  const save = () => node.value.proofFile(id).then((text) => download(`proof-${id.slice(0, 8)}.json`, text), setProblem);
  const { record, state } = data;
  return html`
    <div class="heading"><p class="facts"><span>${t("record")}</span><span><${Copy} text=${id} /></span></p>
      <h1>${record ? html`<${Summary} record=${record} />` : t("record")} ${record?.amount !== undefined && html`<b class="amount">${number(record.amount)}</b>`}</h1>
    </div>
    <${Card}>
      ${state === "dropped" ? html`<${Verdict} good=${false}>${t("dropped")} ${data.reason}<//>` : html`<${Progress} state=${state} />`}
      ${state === "pooled" && data.reason && html`<p>${data.reason}</p>`}
      ${state === "committed" && html`
        <p>${t("finalIn")} <a href=${`#/block/${data.height}`}>${t("block", { height: number(data.height) })}</a></p>
        <p><button type="button" class="button" onClick=${save}>${t("downloadProof")}</button></p>
        <p><small>${t("proofHelp")} <code>posnet proof --check proof-${id.slice(0, 8)}.json</code></small></p>`}
    <//>
    ${problem && html`<${Pending} error=${problem} />`}`;
}

export function AccountView({ id }) {
  const { data, error } = useNode((client) => client.call("balance", { account: id }), id, second.value);
  if (!data) return html`<${Pending} error=${error} />`;
  return html`
    <div class="heading"><p class="facts"><span>${t("account")}</span><span><${Copy} text=${id} /></span></p>
      <h1>${t("tokens", { n: number(data.balance) })}</h1>
    </div>
    <${Card}><${Facts} list=${[
      [t("nextNonce"), isKeyed(id) ? number(data.nonce) : t("noNonce")],
      [t("pendingNonce"), number(data.pendingNonce - data.nonce)],
      [t("asOf"), html`<a href=${`#/block/${data.head}`}>${t("block", { height: number(data.head) })}</a>`],
    ]} /><//>`;
}

export function Validators() {
  const list = [...validators.value].sort((a, b) => b.stake - a.stake || byName(a, b));
  const total = list.reduce((n, v) => n + v.effectiveStake, 0);
  const expected = new Map(fairness.value?.participants.map((p) => [p.key, p.expected]));
  const { data } = useNode((client) => client.call("peers"), second.value);
  const peers = new Map(data?.peers.map((p) => [p.key, p]));
  const version = (v) => (v.key === status.value.key ? status.value : peers.get(v.key))?.version;
  return html`
    <div class="heading"><h1>${t("validators")}</h1></div>
    <${Card}>
      <${Table} stacked label=${t("validators")} head=${[t("validator"), t("state"), t("stake"), t("expected"), t("won"), t("missed"), t("height"), t("version")]} rows=${list.map((v) => [
        html`<${Who} id=${v.key} name=${v.name} />`,
        html`<span class=${v.online ? "good" : "bad"}>${v.online ? "●" : "○"} ${t(v.online ? "online" : "offline")}</span>`,
        html`<span>${number(v.stake)} <small>${percent(v.effectiveStake / total, 0)}</small></span>`,
        number(expected.get(v.key) ?? 0, 1), number(v.won), number(v.missed), number(v.height),
        clean(version(v)) || "–",
      ])} />
    <//>
    <div class="columns"><${Connections} list=${list} peers=${peers} /><${Evidence} /></div>`;
}

/** Which validator is connected to which, as each reports it. */
function Connections({ list, peers }) {
  const self = status.value.key;
  const connected = (a, b) =>
    a.key === self ? peers.get(b.key)?.online : a.online ? peers.get(a.key)?.connected?.includes(b.name) : undefined;
  const sign = (a, b) => {
    if (a === b) return "";
    const [kind, mark, text] = { true: ["good", "●", "connected"], false: ["bad", "○", "notConnected"] }[connected(a, b)] ?? ["", "·", "unknown"];
    return html`<span class=${kind} title=${t(text)}><span aria-hidden="true">${mark}</span><span class="sr">${t(text)}</span></span>`;
  };
  if (list.length < 2) return null;
  return html`
    <${Card} title=${t("connections")} lead=${t("connectionsLead")}>
      <div class="scroll" tabindex="0" role="region" aria-label=${t("connections")}><table class="matrix">
        <thead><tr><td></td>${list.map((v) => html`<th scope="col" title=${v.name}>${initials(v.name)}</th>`)}</tr></thead>
        <tbody>${list.map((a) => html`<tr><th scope="row"><${Who} id=${a.key} name=${a.name} /></th>${list.map((b) => html`<td>${sign(a, b)}</td>`)}</tr>`)}</tbody>
      </table></div>
    <//>`;
}

/** Contradicting votes, in sentences. */
function Evidence() {
  const count = status.value.evidence;
  const { data } = useNode((client) => client.call("evidence"), count);
  return html`
    <${Card} title=${t("evidence")} lead=${t("evidenceLead")}>
      ${count === 0 && html`<${Verdict} good=${true}>${t("noEvidence")}<//>`}
      ${data?.evidence.map((e) => html`
        <${Verdict} good=${false} key=${`${e.validator}${e.height}${e.round}`}>${t("votedTwice", { name: clean(e.name), height: number(e.height), round: number(e.round) })}<//>`)}
      ${data?.proposals?.map((e) => html`
        <${Verdict} good=${false} key=${`${e.validator}${e.height}${e.round}`}>
          ${t("proposedTwice", { name: clean(e.name), height: number(e.height), round: number(e.round) })}
        <//>`)}
    <//>`;
}

// The draw of a block, repeated in the browser.

export function Draw({ id }) {
  const height = Number(id);
  const { data, error } = useNode((client) => client.verifyDraw(height), height);
  if (data?.header.height !== height) return html`<${Heading} height=${height} title=${t("block", { height: number(height) })} /><${Pending} error=${error} />`;
  const { header, participants, order } = data;
  const named = new Map(participants.map((p) => [p.key, { ...p, name: p.host ? t("guest") : clean(p.name) }]));
  const winner = named.get(header.winner);
  const name = winner.host ? t("guestOf", { name: named.get(winner.host).name }) : winner.name;
  const last = order.at(-1);
  return html`
    <${Heading} height=${height} title=${t("whyWon", { name, height: number(height) })} lead=${t("whyWonLead")}
      facts=${[t("round", { round: number(header.round) }), countRecords(header.records)]} />
    <${Steps} data=${data} last=${last} named=${named} name=${name} />
    <${Card}>
      ${order.slice(0, -1).map((place) => html`<${Missed} key=${place.round} place=${place} named=${named} />`)}
      <${Places} place=${last} named=${named} />
      <${Verdict} good=${true}>${t("recomputed", { share: percent(data.stake.signed / data.stake.total, 0) })}<//>
      ${participants.some((p) => p.host) && html`<p><small>${t("guestWeights")}</small></p>`}
    <//>
    <${WhatIf} key=${height} data=${data} named=${named} />`;
}

const countRecords = (n) => t(n === 1 ? "oneRecord" : "nRecords", { n: number(n) });

/** The title with links to the neighbors; here: of the block's own view. */
function Heading({ height, title, lead, facts = [], here }) {
  const view = here ? "block" : "draw";
  return html`
    <div class="heading">
      <p class="facts">
        ${!here && html`<a href=${`#/block/${height}`}>${t("block", { height: number(height) })}</a>`}${facts.map((f) => html`<span>${f}</span>`)}
        <span class="steps">
          ${height > 1 && html`<a href=${`#/${view}/${height - 1}`} aria-label=${t("previous")}>←</a>`}
          ${height < head.value && html`<a href=${`#/${view}/${height + 1}`} aria-label=${t("next")}>→</a>`}
        </span>
      </p>
      <h1>${title}</h1>
      ${lead && html`<p class="lead">${lead}</p>`}
    </div>`;
}

const Step = ({ n, title, lead, children }) => html`
  <section class="card step"><h2><span aria-hidden="true">${n}</span>${title}</h2><p>${lead}</p>${children}</section>`;

function Steps({ data, last, named, name }) {
  const { header, seed } = data;
  const [from, to] = range(last);
  return html`
    <div class="three">
      <${Step} n="1" title=${t("seed")} lead=${header.height > 1 ? t("seedLead", { height: number(header.height - 1) }) : t("seedGenesis")}>
        <p><${Copy} text=${seed} /></p>
      <//>
      <${Step} n="2" title=${t("sample", { last: number(last.total - 1n) })} lead=${t("sampleLead")}>
        <p class="big">${number(last.number)}</p>
      <//>
      <${Step} n="3" title=${t("stakesInLine")} lead=${t("stakesInLineLead", { name, from: number(from), to: number(to) })}>
        <p><${Who} id=${last.key} name=${name} strong /> <small>${t("of", { value: number(named.get(last.key).weight), total: number(last.total) })}</small></p>
      <//>
    </div>`;
}

/** The first and last number that fall on the participant who was drawn. */
function range({ key, left }) {
  let from = 0n;
  for (const p of left) {
    if (p.key === key) return [from, from + BigInt(p.weight) - 1n];
    from += BigInt(p.weight);
  }
}

function Places({ place, named }) {
  const list = place.left.map((p) => named.get(p.key) ?? p);
  const label = t("needleOn", { number: number(place.number), name: named.get(place.key)?.name });
  const rows = () => list.map((p) => {
    const [from, to] = range({ key: p.key, left: place.left });
    return [p.name, number(p.weight), `${number(from)} – ${number(to)}`];
  });
  return html`
    <${Chart} label=${label} rows=${rows} head=${[t("participant"), t("stake"), t("numbers")]}>
      <${StakeBar} height=${64} segments=${list} needle=${{ at: Number(place.number) + 0.5, label: number(place.number) }} />
    <//>`;
}

const Missed = ({ place, named }) => html`
  <div class="earlier">
    <p>${t("earlierRound", { round: number(place.round), name: named.get(place.key).name })}</p>
    <${Places} place=${place} named=${named} />
  </div>`;

const draws = 10_000;
const drawsPerFrame = 125;

/** The same draw with other stakes, and many of them. */
function WhatIf({ data, named }) {
  const [stakes, setStakes] = useState(() => data.participants.map((p) => ({ key: p.key, weight: p.weight })));
  const [result, setResult] = useState(null);
  const frame = useRef(0);
  useEffect(() => () => cancelAnimationFrame(frame.current), []);
  const total = stakes.reduce((n, p) => n + p.weight, 0);
  const most = Math.max(...data.participants.map((p) => p.weight)) * 2;

  const change = (key, weight) => {
    cancelAnimationFrame(frame.current);
    setResult(null);
    setStakes(stakes.map((p) => (p.key === key ? { key, weight } : p)));
  };
  const run = () => {
    cancelAnimationFrame(frame.current);
    const won = new Map(stakes.map((p) => [p.key, 0]));
    const taking = stakes.filter((p) => p.weight > 0);
    let done = 0;
    const step = () => {
      for (let i = 0; i < drawsPerFrame; i++) {
        const [{ key }] = draw(data.seed, data.header.height + 1 + done++, taking);
        won.set(key, won.get(key) + 1);
      }
      setResult({ done, won });
      if (done < draws) frame.current = requestAnimationFrame(step);
    };
    step();
  };
  const [again] = total ? draw(data.seed, data.header.height, stakes.filter((p) => p.weight > 0)) : [];
  const shown = stakes.slice(0, 12);
  return html`
    <${Card} title=${t("whatIf")} lead=${t("whatIfLead")} action=${html`<button type="button" class="button" disabled=${!total} onClick=${run}>${t("drawMany", { n: number(draws) })}</button>`}>
      ${shown.map((p) => html`
        <div class="whatif" key=${p.key}>
          <${Who} id=${p.key} name=${named.get(p.key).name} />
          <input type="range" min="0" max=${most} value=${p.weight} aria-label=${t("stakeOfName", { name: named.get(p.key).name })} onInput=${(e) => change(p.key, Number(e.currentTarget.value))} />
          <output>${number(p.weight)}</output>
          <${Share} id=${p.key} won=${result && result.won.get(p.key) / result.done} expected=${total ? p.weight / total : 0} />
        </div>`)}
      <p aria-live="polite">${result
        ? t("drawnMany", { n: number(result.done) })
        : again && t("drawAgain", { number: number(again.number), total: number(again.total), name: named.get(again.key).name })}</p>
    <//>`;
}

const Share = ({ id, won, expected }) => html`
  <span class="share">
    <svg width="100%" height="20" aria-hidden="true" class=${colorOf(id)}>
      <rect class="track" y="5" width="100%" height="10" rx="5" />
      <rect y="5" width=${`${100 * (won ?? expected)}%`} height="10" rx="5" class=${won === null ? "faint" : ""} />
      <line class="expected" x1=${`${100 * expected}%`} x2=${`${100 * expected}%`} y1="0" y2="20" />
    </svg>
    <span>${percent(won ?? expected)}</span>
  </span>`;
