// All that the render knows about running this page's cells (PagePlan.cs). The first page has no plan.
/**
 * @type {{
 *   folder: string, pack: string, runsAllCells: boolean,
 *   inputs: number[][], throwingCells: number[], testCells: number[], cellsLackingFiles: number[],
 *   labCells: number[], skeletonClasses: string[],
 * }}
 */
export const pagePlan = {
  folder: "notebooks", pack: "", runsAllCells: false,
  inputs: [], throwingCells: [], testCells: [], cellsLackingFiles: [], labCells: [], skeletonClasses: [],
  ...JSON.parse(document.querySelector("script[data-plan]")?.textContent ?? "{}"),
};
