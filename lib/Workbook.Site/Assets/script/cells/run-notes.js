// Decides what a reader must know about a result.

/**
 * Whether the code of one of these cells has changed.
 * @param {number[]} numbers
 * @param {string[]} oldSources
 * @param {string[]} sources
 */
export function isAnyCellChanged(numbers, oldSources, sources) {
  return numbers.some(number => sources[number].trimEnd() !== oldSources[number].trimEnd());
}

/**
 * The sentences that say why a run in the page may differ from the published one.
 * @param {{ hasGap: boolean, withholdsData: boolean }} run
 */
export function listCaveats({ hasGap, withholdsData }) {
  const caveats = [];
  if (hasGap) caveats.push("An earlier cell could not run in this page, so the result may differ in the notebook.");
  if (withholdsData) {
    caveats.push("This page may lack a file that its code looks for. To publish one, its author lists it "
      + "under “files:” in course.yml.");
  }
  return caveats;
}
