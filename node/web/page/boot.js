// Loads the page, and tries again if a file fails. The node puts this script into index.html, so that it needs no
// request itself. Its texts are in both languages, because the other texts are files too.

const styleSheets = ["style.css", "explorer.css", "projector.css"];

/** In milliseconds. The load has failed if no file arrives for so long. A slow load must not restart forever. */
const stallTimeout = 30_000;
const retryDelay = 2000; // milliseconds

const notice = document.body.appendChild(document.createElement("p"));
notice.setAttribute("role", "status");
notice.textContent = "Loading … 正在加载…";

/** @param {string} href */
const loadStyleSheet = (href) => new Promise((onload, onerror) => {
  document.head.append(Object.assign(document.createElement("link"), { rel: "stylesheet", href, onload, onerror }));
});

/** @param {number} milliseconds */
const sleep = (milliseconds) => new Promise((resolve) => setTimeout(resolve, milliseconds));

async function loadPage() {
  await Promise.all(styleSheets.map(loadStyleSheet));
  await import("./app.js");
  notice.remove();
}

async function failWhenStalled() {
  const countFiles = () => performance.getEntriesByType("resource").length;

  while (notice.isConnected) {
    const before = countFiles();
    await sleep(stallTimeout);
    if (countFiles() === before) throw new Error("no file arrives");
  }
}

/** A node refuses a host name only if the request has an origin, as those for modules and each POST do. */
async function explainRefusal() {
  const response = await fetch("status", { method: "POST", body: "{}" }).catch(() => null);
  if (response?.status !== 403) return false;

  notice.innerText = `The node does not allow the name ${location.hostname}. ` +
    "Use its IP address, or add the name to spec.api.allowedHosts.\n" +
    `节点不允许使用名称 ${location.hostname}。请改用 IP 地址，或把该名称加入 spec.api.allowedHosts。`;
  return true;
}

/**
 * A browser does not request a failed module again, so only a reload helps. It waits until the node responds, because
 * otherwise the browser would replace the page with an error.
 */
async function reloadWhenPossible() {
  notice.innerText = "The page did not load. Trying again … If this lasts, update your browser.\n" +
    "页面加载失败，正在重试… 如果一直失败，请更新浏览器。";

  while (notice.isConnected) { // a slow load can still succeed
    const isRefused = await explainRefusal();
    await sleep(retryDelay);
    if (isRefused) continue;

    const response = await fetch(location.href, { method: "HEAD" }).catch(() => null);
    if (response?.ok && notice.isConnected) return location.reload();
  }
}

Promise.race([loadPage(), failWhenStalled()]).catch((error) => {
  console.error("cannot load the page:", error);
  return reloadWhenPossible();
});
