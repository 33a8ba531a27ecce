// The newest block that the guest of this browser has won. It is stored, because a student with a small balance can
// wait for the next win longer than the page keeps blocks.
import { computed, effect } from "./vendor.js";
import { lastSession } from "./guest.js";
import { blocks } from "./live.js";
import { storedPerNetwork } from "./pernetwork.js";

const saved = storedPerNetwork("win", /** @type {{ session?: string, height?: number }} */ ({}));

/** Its height, or undefined before the first win. */
export const lastWin = computed(() => (saved.value.session === lastSession.value ? saved.value.height : undefined));

effect(() => {
  const session = lastSession.value;
  const win = blocks.value.findLast((b) => b.key === session);

  if (win && win.height > (lastWin.value ?? 0)) saved.value = { session, height: win.height };
});
