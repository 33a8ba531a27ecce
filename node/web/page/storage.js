// State that survives a reload.
import { signal } from "./vendor.js";

/**
 * Returns a value that is stored as JSON. It works without storage, too, until the page is closed.
 * @template T
 * @param {"localStorage" | "sessionStorage"} area of all tabs, or of this one
 * @param {string} name
 * @param {T} initial
 * @returns {{ value: T }}
 */
export function stored(area, name, initial) {
  const key = `posnet/${name}`;
  const read = () => {
    try {
      return JSON.parse(window[area].getItem(key) ?? "null") ?? initial;
    } catch {
      return initial;
    }
  };

  const state = signal(read());
  addEventListener("storage", (event) => {
    if (event.key === key) state.value = read();
  });
  addEventListener("pageshow", (event) => {
    if (event.persisted) state.value = read(); // a page in the browser's cache gets no events
  });

  return {
    get value() {
      return state.value;
    },
    set value(next) {
      try {
        window[area].setItem(key, JSON.stringify(next));
      } catch {
        // The browser stores nothing.
      }
      state.value = next;
    },
  };
}
