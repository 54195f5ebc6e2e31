// Finds room for envelopes and their labels. A box has its middle, its width and its height.
/** @typedef {{ x: number, y: number, width: number, height: number }} Box */

// An envelope tries this many places on its way.
const envelopeStopCount = 40;
// In square pixels: about the corner of a machine.
const maxHiddenArea = 330;

/** @param {Box} box @param {Box[]} others */
export function areaCovered(box, others) {
  const overlapWith = (other, axis, size) => {
    const overlap = (box[size] + other[size]) / 2 - Math.abs(box[axis] - other[axis]);
    return Math.max(0, Math.min(box[size], other[size], overlap));
  };
  return others.reduce((area, other) => area + overlapWith(other, "x", "width") * overlapWith(other, "y", "height"), 0);
}

// The free place on an envelope's way that is closest to its true share of that way. If the way is
// full, the envelope lies beside it.
/** @param {(share: number) => number[]} pointAt @param {number} share @param {Box[]} taken */
export function placeEnvelope(pointAt, share, taken) {
  const boxAt = (point, down = 0) => ({ x: point[0], y: point[1] + down, width: 23, height: 17 });
  for (let attempt = 0; attempt <= 2 * envelopeStopCount; attempt++) {
    const triedShare = share + zigzagOffsetAt(attempt) / envelopeStopCount;
    const isOnWay = triedShare >= 0 && triedShare <= 1;
    if (!isOnWay) continue;

    const box = boxAt(pointAt(triedShare));
    if (!areaCovered(box, taken)) return box;
  }
  for (let attempt = 1; ; attempt++) {
    const box = boxAt(pointAt(share), 6 * zigzagOffsetAt(attempt));
    if (!areaCovered(box, taken)) return box;
  }
}

// 0, 1, -1, 2, -2 and so on.
const zigzagOffsetAt = attempt => attempt % 2 ? (attempt + 1) / 2 : -attempt / 2;

// A label stays inside the picture, and never covers an envelope or another label. It takes the side
// on which it hides the least of the picture's things. Without a free side, it gets no place.
// Nobody has laid out a check's picture by hand. So a strict label also tries the corners, and
// waits while it would hide much.
/** @param {string} text @param {Box} envelope @param {(Box & { text?: string })[]} taken @param {Box[]} things */
export function placeLabel(text, { x, y }, taken, things, pictureWidth, isStrict = false) {
  const width = 7.2 * text.length + 8;
  const keepInside = centerX => Math.max(width / 2, Math.min(pictureWidth - width / 2, centerX));
  const corners = isStrict ? [19, -19].flatMap(down => [[width / 2 - 10, down], [10 - width / 2, down]]) : [];
  const sides = [[0, 19], [0, -19], [width / 2 + 13, 0], [-width / 2 - 13, 0], ...corners]
    .map(([right, down]) => ({ x: keepInside(x + right), y: y + down, width, height: 15, text }));
  const [bestSide] = sides.filter(side => !areaCovered(side, taken))
    .sort((side, other) => areaCovered(side, things) - areaCovered(other, things));
  if (!bestSide) return undefined;

  const hiddenArea = areaCovered(bestSide, things);
  if (isStrict && hiddenArea > maxHiddenArea) return undefined;

  // A text that is there already is repeated only where it has room.
  const equalLabels = taken.filter(other => other.text === text);
  const isCrowded = areaCovered(sides[0], equalLabels) > 0 || hiddenArea > 0;
  return equalLabels.length > 0 && isCrowded ? undefined : bestSide;
}
