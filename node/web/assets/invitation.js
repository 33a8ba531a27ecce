// How phones get to this page.
import { useState } from "./vendor.js";
import { second } from "./live.js";
import { t } from "./text.js";
import { Card, html, useNode } from "./ui.js";

const refreshSeconds = 10; // the computer may join another network

/** @returns {Promise<{ links: { url: string, qr: string }[], loopbackOnly: boolean }>} */
async function load() {
  const page = location.origin + location.pathname + location.search;
  const response = await fetch(`invitation.json?page=${encodeURIComponent(page)}`);

  return response.json();
}

/** @param {{ optional?: boolean }} props if optional, the card is left out when there is no address */
export function Invitation({ optional }) {
  const { data } = useNode(load, Math.floor(second.value / refreshSeconds));
  const [choice, choose] = useState(0);
  const link = data?.links[choice % data.links.length];
  if (!data || (optional && !link)) return null;

  return html`
    <div class="invitation">
      <${Card} title=${t("invitation")}>
        ${link && html`
          <img src=${`data:image/png;base64,${link.qr}`} alt=${t("qrCode")} />
          <strong>${link.url.replace(/^http:\/\/|\/?(\?.*)?$/g, "")}</strong>`}
        ${data.links.length > 1 && html`
          <button type="button" class="button" onClick=${() => choose(choice + 1)}>${t("otherAddress")}</button>`}
        ${!link && html`<p>${t(data.loopbackOnly ? "loopbackOnly" : "noAddress")}</p>`}
        ${data.loopbackOnly && html`<code>posnet up --host 0.0.0.0</code>`}
      <//>
    </div>`;
}
