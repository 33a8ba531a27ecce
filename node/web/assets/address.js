/**
 * Returns the URL of a node's websocket, from a port, HOST:PORT, or the URL of its page or websocket.
 * @param {string | URL} address
 */
export function websocketURL(address) {
  const text = String(address).trim().replace(/^:?(\d+)$/, "127.0.0.1:$1");

  let url;
  try {
    url = new URL(text.includes("://") ? text : `http://${text}`);
  } catch {
    // The error would quote the address, which can contain a password.
  }
  if (!url || !/^(http|ws)s?:$/.test(url.protocol)) {
    throw new TypeError("the address of a node must be HOST:PORT, or a URL with http, https, ws or wss");
  }

  url.protocol = url.protocol.replace("http", "ws");
  url.pathname = `${url.pathname.replace(/\/(ws|[^/]*\.(html|js))?$/, "")}/ws`;
  url.hash = "";
  return url;
}
