// What a newcomer sees before the first block: what will happen, and how to make it happen.
import { Snippet } from "./connect.js";
import { isHalted, status } from "./live.js";
import { MakeBlocks, blocksPerClick, making } from "./makeblocks.js";
import { clean, t } from "./text.js";
import { Card, html } from "./ui.js";

/** @import { Plan } from "./makeblocks.js" */
/** @typedef {{ plan: Plan | null, inCluster: boolean, isLoading: boolean }} Props */

/** @param {Props} props */
export const Start = (props) => html`
  <${Card} title=${t("startTitle")} lead=${t(status.value?.validators === 1 ? "startAlone" : "startLead")} kind="start">
    <${FirstStep} ...${props} />
  <//>`;

/** @param {Props} props */
function FirstStep({ plan, inCluster, isLoading }) {
  const rule = status.value?.rule.trim();
  const awaited = status.value?.awaited;

  if (isHalted.value && !making.value) return html`<p>${t("startHalted")}</p>`;
  if (awaited && !making.value) return html`<p>${t("startAwaited", { names: awaited.map(clean).join(", ") })}</p>`;
  if (plan || making.value) return html`<${MakeBlocks} plan=${plan} />`;
  if (rule === "true") return html`<p>${t("startsByItself")}</p>`;
  if (isLoading) return null;

  const command = `${inCluster ? "kubectl " : ""}posnet mine ${blocksPerClick} --network ${status.value?.network}`;
  const why = t(rule === "manual" ? "startManual" : "startByCommand");
  const where = t(inCluster ? "runInNamespace" : "runInProject");

  return html`<p>${why} ${where}</p><${Snippet} text=${command} />`;
}
