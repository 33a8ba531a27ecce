// Makes one gesture act once, on all controls of the page.
//
// The page reacts between the two clicks of a double click, and between two presses of Enter. The second one would
// repeat the action, undo it, or hit a control that has just appeared. Selecting text and the steppers of number fields
// need no click event, and still work.
//
// Only paging counts each click, because readers skim a list that way. Its controls have the attribute data-paging.

/** In milliseconds: the default of most systems. */
const doubleClickTime = 500;
/** In pixels. A finger does not hit the same point twice. */
const doubleClickDistance = 16;
/** The keys that click the control with the focus. */
const clickingKeys = ["Enter", " "];

/**
 * @typedef {object} Gesture
 * @property {MouseEvent | KeyboardEvent} event the click of a pointer, or the key that has caused a click
 * @property {boolean} isPaging
 */

/** @type {Gesture | undefined} The last one that has acted. */
let accepted;
/**
 * The press that has not caused a click yet. A label passes its click on to its field. That is a second event, but no
 * second press.
 * @type {PointerEvent | KeyboardEvent | undefined}
 */
let press;

/** @param {Event} event */
function drop(event) {
  event.preventDefault();
  event.stopImmediatePropagation();
}

/**
 * The count in event.detail is not enough, because a phone can report each tap as the first.
 * @param {Gesture["event"]} next
 * @param {Gesture["event"]} first
 */
function repeats(next, first) {
  if (next.timeStamp - first.timeStamp >= doubleClickTime) return false;
  if (next instanceof KeyboardEvent || first instanceof KeyboardEvent) return next.type === first.type;

  return Math.hypot(next.clientX - first.clientX, next.clientY - first.clientY) <= doubleClickDistance;
}

/** @param {MouseEvent} click */
function filterClick(click) {
  if (!press || !click.isTrusted) return;

  const event = press instanceof KeyboardEvent ? press : click;
  const isPaging = click.target instanceof Element && Boolean(click.target.closest("[data-paging]"));
  const isSkimming = isPaging && accepted?.isPaging;
  press = undefined;

  if (accepted && repeats(event, accepted.event) && !isSkimming) drop(click);
  else accepted = { event, isPaging };
}

/** @param {KeyboardEvent} event */
function filterKey(event) {
  // After typing or Tab, the next press means something else.
  if (clickingKeys.includes(event.key)) press = event;
  else accepted = undefined;

  // eslint-disable-next-line baseline/use-baseline -- a browser without repeat only lacks this filter
  const isHeldEnter = event.key === "Enter" && event.repeat;
  if (isHeldEnter && !(event.target instanceof HTMLTextAreaElement)) drop(event);
}

export function dropRepeatedGestures() {
  addEventListener("pointerdown", (event) => (press = event), true);
  addEventListener("click", filterClick, true);
  addEventListener("keydown", filterKey, true);
}
