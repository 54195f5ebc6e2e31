// Finds room for envelopes and their labels. A box has its middle, its width and its height.
/** @typedef {{ x: number, y: number, width: number, height: number }} Box */

// An envelope tries this many places on its way.
const stops = 40;
// In square pixels: about the corner of a machine.
const mostHidden = 330;

/** @param {Box} box @param {Box[]} others */
export function areaCovered(box, others) {
  const shared = (other, axis, size) => Math.max(0,
    Math.min(box[size], other[size], (box[size] + other[size]) / 2 - Math.abs(box[axis] - other[axis])));
  return others.reduce((area, other) => area + shared(other, "x", "width") * shared(other, "y", "height"), 0);
}

// The free place on an envelope's way that is closest to its true share of that way. If the way is
// full, the envelope lies beside it.
/** @param {(share: number) => number[]} pointAt @param {number} share @param {Box[]} taken */
export function placeEnvelope(pointAt, share, taken) {
  const boxAt = (point, down = 0) => ({ x: point[0], y: point[1] + down, width: 23, height: 17 });
  for (let turn = 0; turn <= 2 * stops; turn++) {
    const tried = share + swing(turn) / stops, box = tried >= 0 && tried <= 1 && boxAt(pointAt(tried));
    if (box && !areaCovered(box, taken)) return box;
  }
  for (let turn = 1; ; turn++) {
    const box = boxAt(pointAt(share), 6 * swing(turn));
    if (!areaCovered(box, taken)) return box;
  }
}

// 0, 1, -1, 2, -2 and so on.
const swing = turn => turn % 2 ? (turn + 1) / 2 : -turn / 2;

// A label stays inside the picture, and never covers an envelope or another label. It takes the side
// on which it hides the least of the picture's things. Without a free side, it gets no place.
// Nobody has laid out a check's picture by hand. So a strict label also tries the corners, and
// waits while it would hide much.
/** @param {string} text @param {Box} envelope @param {(Box & { text?: string })[]} taken @param {Box[]} things */
export function placeLabel(text, { x, y }, taken, things, pictureWidth, isStrict = false) {
  const width = 7.2 * text.length + 8;
  const inside = wanted => Math.max(width / 2, Math.min(pictureWidth - width / 2, wanted));
  const corners = isStrict ? [19, -19].flatMap(down => [[width / 2 - 10, down], [10 - width / 2, down]]) : [];
  const sides = [[0, 19], [0, -19], [width / 2 + 13, 0], [-width / 2 - 13, 0], ...corners]
    .map(([right, down]) => ({ x: inside(x + right), y: y + down, width, height: 15, text }));
  const [best] = sides.filter(side => !areaCovered(side, taken))
    .sort((one, other) => areaCovered(one, things) - areaCovered(other, things));
  if (isStrict && best && areaCovered(best, things) > mostHidden) return undefined;
  // A text that is there already is repeated only where it has room.
  const same = taken.filter(other => other.text === text);
  return best && same.length && (areaCovered(sides[0], same) || areaCovered(best, things)) ? undefined : best;
}
