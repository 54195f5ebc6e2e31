// Stores as many entries as the browser has room for, the smallest first, and returns the others.
// `tryStore` stores a choice of entries in place of any earlier choice, and says whether it could.
/**
 * @template Entry
 * @param {Entry[]} entries
 * @param {(entry: Entry) => number} sizeOf
 * @param {(entries: Entry[]) => boolean} tryStore
 */
export function storeWhatFits(entries, sizeOf, tryStore) {
  if (tryStore(entries)) return [];
  const smallestFirst = [...entries].sort((a, b) => sizeOf(a) - sizeOf(b));
  let fittingCount = 0;
  let refusedCount = entries.length;
  while (refusedCount - fittingCount > 1) {
    const count = Math.floor((fittingCount + refusedCount) / 2);
    if (tryStore(smallestFirst.slice(0, count))) fittingCount = count;
    else refusedCount = count;
  }
  // In Firefox, a refused attempt may have been stored in part.
  tryStore(smallestFirst.slice(0, fittingCount));
  return smallestFirst.slice(fittingCount);
}
