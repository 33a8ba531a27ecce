// Names and colors of guests. They follow from the session key, so every screen shows the same.
// The terminal has the rule of the names in ../names.go.
import { t } from "./text.js";

const animals = t("guestNames").split(" ");
const colors = 10; // the classes g0 to g9 of style.css

/** @type {(session: string, index: number) => number} */
const wordOf = (session, index) => parseInt(session.slice(4 * index, 4 * index + 4), 16) || 0;

/**
 * Returns a name such as "Otter 42". In about one of 100 classes of 28, two guests share both name and color.
 * @param {string} session
 */
export const guestName = (session) =>
  `${animals[wordOf(session, 0) % animals.length]} ${10 + (wordOf(session, 1) % 90)}`;

/**
 * Returns the class that colors a guest.
 * @param {string} session
 */
export const guestColor = (session) => `g${wordOf(session, 2) % colors}`;
