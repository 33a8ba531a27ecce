// How phones get to this page.
import { computed, useState } from "./vendor.js";
import { fetchJSON, second } from "./live.js";
import { t } from "./text.js";
import { Card, html, useNode } from "./ui.js";

const refreshSeconds = 10; // the computer may join another network
const refreshes = computed(() => Math.floor(second.value / refreshSeconds));

/** @returns {Promise<{ links: { url: string, qr: string }[], loopbackOnly: boolean, inCluster?: boolean }>} */
function load() {
  const page = location.origin + location.pathname + location.search;
  return fetchJSON(`invitation.json?page=${encodeURIComponent(page)}`);
}

/**
 * Returns what a person has to type. A line may break between the parts.
 * @param {string} url
 */
const partsOf = (url) => url.replace(/^http:\/\/|\/?(\?.*)?$/g, "").split(/(?=:\d)/);

/** Returns the addresses of this page, and the one that the user has chosen. */
export function useInvitation() {
  const { data, error } = useNode(load, refreshes.value);
  const [choice, choose] = useState(0);

  return {
    data,
    isLoading: !data && !error,
    link: data?.links[choice % data.links.length],
    chooseNext: () => choose(choice + 1),
  };
}

/**
 * @param {{ invitation: ReturnType<typeof useInvitation>, optional?: boolean, action?: unknown }} props
 *   If optional, the card is left out when there is no address.
 */
export function Invitation({ invitation: { data, link, chooseNext }, optional, action }) {
  if (!data || (optional && !link)) return null;

  return html`
    <div class="invitation">
      <${Card} title=${t("invitation")} kind=${link && "growing"} action=${action}>
        ${link && html`
          <img src=${`data:image/png;base64,${link.qr}`} alt=${t("qrCode")} />
          <strong>${partsOf(link.url).map((part) => html`<wbr />${part}`)}</strong>`}
        ${data.links.length > 1 && html`
          <button type="button" class="button" onClick=${chooseNext}>${t("otherAddress")}</button>`}
        ${!link && html`<p>${t(data.loopbackOnly ? "loopbackOnly" : "noAddress")}</p>`}
        ${data.loopbackOnly && html`<code>--host 0.0.0.0</code>`}
      <//>
    </div>`;
}
