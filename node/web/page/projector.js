// Whether the window has the layout of projector.css.
import { signal } from "./vendor.js";

const query = matchMedia("(min-width: 72rem), (min-width: 60rem) and (orientation: landscape)");

export const isProjector = signal(query.matches);

query.addEventListener("change", () => {
  isProjector.value = query.matches;
});
