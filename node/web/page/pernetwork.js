// State that belongs to one network. Networks take turns at one address, as those of a teacher's classes do.
import { computed } from "./vendor.js";
import { historyId } from "./live.js";
import { stored } from "./storage.js";

/** The values of older networks are deleted. */
const maxNetworks = 10;

/**
 * Returns a value that all tabs at this address share. A visit to another network leaves it alone. A revert voids it.
 * @template {object} T
 * @param {string} name
 * @param {T} initial
 * @returns {{ value: T }}
 */
export function storedPerNetwork(name, initial) {
  const saved = stored("localStorage", name + location.pathname, /** @type {(T & { network: string })[]} */ ([]));
  const entries = () => [saved.value].flat(); // version 0.8 stored a single entry
  const current = computed(() => entries().find((entry) => entry.network === historyId.value) ?? initial);

  return {
    get value() {
      return current.value;
    },
    set value(next) {
      const network = historyId.value ?? "";
      const [networkId] = network.split("/"); // see historyOf
      const others = entries().filter((entry) => !entry.network.startsWith(networkId));

      saved.value = [{ ...next, network }, ...others].slice(0, maxNetworks);
    },
  };
}
