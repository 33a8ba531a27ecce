// Changes the layout of JSON without parsing it. A JavaScript number has too few digits for a time in nanoseconds.

/** Matches a string, also one that was cut off, or white space, an empty list or object, or a punctuation mark. */
const token = /"[^"\\]*(?:\\.[^"\\]*)*"?|\s+|\[\]|\{\}|[[\]{},:]/g;

/** @param {string} json */
export const compactJSON = (json) => json.replace(token, (text) => text.trim() && text);

/**
 * Returns the layout of JSON.stringify with two spaces.
 * @param {string} json It may be cut off.
 */
export function indentJSON(json) {
  let depth = 0;
  const newLine = (change = 0) => `\n${"  ".repeat((depth += change))}`;

  return compactJSON(json).replace(token, (text) => {
    if (text === "{" || text === "[") return text + newLine(1);
    if (text === "}" || text === "]") return newLine(-1) + text;
    if (text === ",") return text + newLine();
    return text === ":" ? ": " : text;
  });
}
