// How far luck can take the number of draws from what the stake promises.

/** In standard deviations, and in draws. Counts that are further from the mean are too rare to change a range. */
const reach = 8;

/**
 * Returns the counts between which a fair lottery stays with at least the given probability. They are quantiles of the
 * binomial distribution, and do not depend on the result. If the share has changed, the range is slightly too wide.
 * @param {{heights: number, expected: number}} participant
 * @param {number} confidence
 */
export function rangeOfLuck({ heights, expected }, confidence) {
  const share = expected / heights || 0;
  if (share >= 1) return { low: heights, high: heights };

  const width = reach * (1 + Math.sqrt(expected * (1 - share)));
  const first = Math.max(0, Math.floor(expected - width));
  const last = Math.min(heights, expected + width);

  // The probabilities are relative to that of the first count, because the true ones underflow on a long chain.
  const sums = [];
  let total = 0;
  let weight = 1;
  for (let count = first; count <= last; count++) {
    total += weight;
    sums.push(total);
    weight *= ((heights - count) / (count + 1)) * (share / (1 - share));
  }

  const tail = (total * (1 - confidence)) / 2;
  return { low: first + sums.findIndex((s) => s > tail), high: first + sums.findIndex((s) => s >= total - tail) };
}
