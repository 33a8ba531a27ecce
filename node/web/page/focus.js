// Keeps the focus of the keyboard when its element vanishes, moves or is disabled. A browser would drop it, and the
// reader would start again at the top of the page.

/** @type {HTMLElement[]} The element with the focus, and then its ancestors. */
let focused = [];

/** @param {HTMLElement} element */
const isUsable = (element) => element.isConnected && !element.matches(":disabled");

/** A control that reappears elsewhere has the same id. Otherwise its card takes the focus, or else the view. */
function restore() {
  const [element, ...ancestors] = focused;
  const isDropped = element && (document.activeElement === document.body || !isUsable(element));
  if (!isDropped) return;

  const twin = element.id ? document.getElementById(element.id) : null;
  const card = ancestors.find((e) => e.isConnected && e.matches(".card"));
  const next = [element, twin, card, document.querySelector("main")].find((e) => e && isUsable(e));

  if (card && next === card) card.tabIndex = -1;
  next?.focus({ preventScroll: true });
}

/** Forgets an element that the reader has left. Some browsers also report a removal, which restore handles first. */
function forgetIfLeft() {
  setTimeout(() => {
    if (document.activeElement === document.body) focused = [];
  });
}

export function keepFocus() {
  addEventListener("focusin", (event) => (focused = event.composedPath().filter((e) => e instanceof HTMLElement)));
  addEventListener("focusout", forgetIfLeft);

  const changes = { subtree: true, childList: true, attributeFilter: ["disabled"] };
  new MutationObserver(restore).observe(document.body, changes);
}
