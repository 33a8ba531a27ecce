// The time axis of a round. A failed round waits for seconds, and then all votes arrive within milliseconds. To show
// both, the axis shortens long pauses. All other time has one scale.

/** In milliseconds. Shorter pauses are always drawn to scale. */
const minPause = 25;
const maxPauses = 3;

/** Parts of the width. The margin keeps the marks off both sides of a pause. */
const pauseWidth = 0.22;
const pauseMargin = 0.03;

/**
 * Returns the shortest gap that counts as a pause: one that would take over half of an axis without longer ones.
 * @param {number[]} gaps
 */
function shortestPause(gaps) {
  const ascending = [...gaps].sort((a, b) => a - b);

  let shorter = 0;
  for (const [i, gap] of ascending.entries()) {
    if (i >= gaps.length - maxPauses && gap > Math.max(minPause, shorter)) return gap;
    shorter += gap;
  }

  return Infinity;
}

/**
 * Returns an axis for some moments. Positions are parts of the width, from 0 to 1.
 * @param {number[]} moments in milliseconds
 */
export function timeScale(moments) {
  const times = [...new Set(moments)].sort((a, b) => a - b);
  const gaps = times.slice(1).map((time, i) => time - times[i]);

  const limit = shortestPause(gaps);
  const count = gaps.filter((gap) => gap >= limit).length;
  const busyTime = gaps.reduce((total, gap) => total + (gap < limit ? gap : 0), 0);

  // Less than a millisecond between pauses does not get all the room.
  const busyWidth = (1 - count * pauseWidth) * Math.min(1, count ? busyTime : 1);
  const width = (1 - busyWidth) / count;

  const positions = new Map([[times[0], 0]]);
  const pauses = [];
  let at = 0;
  for (const [i, gap] of gaps.entries()) {
    const isPause = gap >= limit;
    if (isPause) pauses.push({ from: at + pauseMargin, to: at + width - pauseMargin, ms: gap, until: times[i + 1] });

    at += isPause ? width : (busyWidth * gap) / busyTime;
    positions.set(times[i + 1], at);
  }

  /** @param {number} moment one of those that the axis is for */
  const position = (moment) => positions.get(moment) ?? 0;

  return { times, pauses, position };
}
