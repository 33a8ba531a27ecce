// Makes one gesture act once, on all controls of the page.
//
// The page reacts between the two clicks of a double click. The second one would repeat the action, undo it, or hit a
// control that has just appeared. Selecting text and the steppers of number fields need no click event, and still work.

/** In milliseconds: the default of most systems. */
const doubleClickTime = 500;
/** In pixels. A finger does not hit the same point twice. */
const doubleClickDistance = 16;

/** @type {MouseEvent | undefined} The last click that has acted. */
let accepted;
/** A label passes its click on to its field. That is a second event, but no second press. */
let isNewPress = false;

/** @param {Event} event */
function drop(event) {
  event.preventDefault();
  event.stopImmediatePropagation();
}

/**
 * The count in event.detail is not enough, because a phone can report each tap as the first.
 * @param {MouseEvent} click
 * @param {MouseEvent} first
 */
function repeats(click, first) {
  const distance = Math.hypot(click.clientX - first.clientX, click.clientY - first.clientY);
  return click.timeStamp - first.timeStamp < doubleClickTime && distance <= doubleClickDistance;
}

/** @param {MouseEvent} click */
function filterClick(click) {
  const isByPointer = click.detail > 0; // not by a key or a script
  if (!isByPointer || !isNewPress) return;

  isNewPress = false;
  if (accepted && repeats(click, accepted)) drop(click);
  else accepted = click;
}

/** @param {KeyboardEvent} event */
function filterKey(event) {
  // eslint-disable-next-line baseline/use-baseline -- a browser without repeat only lacks this filter
  const isHeldEnter = event.key === "Enter" && event.repeat;
  if (isHeldEnter && !(event.target instanceof HTMLTextAreaElement)) drop(event);
}

export function dropRepeatedGestures() {
  addEventListener("pointerdown", () => (isNewPress = true), true);
  addEventListener("click", filterClick, true);
  addEventListener("keydown", filterKey, true);
}
