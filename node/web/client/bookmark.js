// The one value that a program stores to resume a loop. client/bookmark.go defines its format for all clients.

/**
 * The position of the next possible item, and the chain in which it is valid.
 * @typedef {{ height: number, index: number, reverts: number, networkId?: string }} Bookmark
 */

const format = /^([a-z]+):([1-9]\d{0,14}):(\d{1,9}):(\d{1,9}):([0-9a-f]{64})$/;

/**
 * @param {string} topic
 * @param {Bookmark} bookmark
 */
export const formatBookmark = (topic, { height, index, reverts, networkId }) =>
  [topic, height, index, reverts, networkId].join(":");

/**
 * @param {string} topic
 * @param {string} text
 * @returns {Required<Bookmark>}
 */
export function parseBookmark(topic, text) {
  const [, found, height, index, reverts, networkId] = format.exec(text) ?? [];
  if (found !== topic) throw new TypeError(`the bookmark is invalid: pass the unchanged one of a loop over ${topic}`);

  return { height: Number(height), index: Number(index), reverts: Number(reverts), networkId };
}
