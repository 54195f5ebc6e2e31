import { describeUsedProtocol } from "../checks/protocol-text.js";
import { cellText } from "../storage/cell-text.js";
import { element, writeText } from "../element.js";
import { pagePlan } from "./page-plan.js";
import { isAnyCellChanged } from "./run-notes.js";
/** @import { CellRun } from "../types.js" */

// Knows which code has made each result, and says on the result if that is not the code in sight.
export const cellResults = (function cellResults() {
  /** @type {WeakMap<Element, CellRun>} */
  const runsByOutput = new WeakMap();
  const publishedSources = cellText.publishedSources();
  // A check has its own notes (protocol.js).
  const markedCells = [...document.querySelectorAll("section.cell:not([data-judges])")];
  const protocolCells = [...document.querySelectorAll(".protocol > .cell:not([data-judges])")];
  // The inputs of all cells, as .NET has found them for the latest run. An edit may have added some.
  /** @type {number[][]} */
  let latestInputs = [];

  /** @param {Element} output */
  const findRun = output => runsByOutput.get(output?.closest("[data-ran]"));
  /** @param {PageElement} cell */
  const findOutput = cell => cell.querySelector(".output:not(.interim)");

  // The numbers of the earlier cells on which a cell depends, or on which its result has depended.
  /** @param {PageElement} cell */
  function listInputs(cell) {
    const number = cellText.number(cell);
    const run = findRun(findOutput(cell));
    return [pagePlan.inputs[number], latestInputs[number], run?.inputs].flatMap(inputs => inputs ?? []);
  }

  /** @param {PageElement} cell */
  const listDecidingCells = cell => [cellText.number(cell), ...listInputs(cell)];

  // Whether a cell has a result, and one of these cells has changed since then.
  /** @type {(cell: PageElement, numbers?: number[]) => boolean} */
  function isOutdated(cell, numbers = listDecidingCells(cell)) {
    const output = findOutput(cell);
    const oldSources = findRun(output)?.ownSources ?? publishedSources;
    return Boolean(output) && isAnyCellChanged(numbers, oldSources, cellText.sources());
  }

  /** @param {PageElement} cell */
  function createRunButton(cell) {
    const runButton = cell.querySelector(".run-bar .run");
    if (!runButton) return "";
    const button = element("button", { type: "button" }, "Run");
    button.addEventListener("click", () => {
      runButton.click();
      runButton.focus({ preventScroll: true });
    });
    return button;
  }

  // A sentence, and its button or link; null if the result needs no note.
  /** @type {(cell: PageElement) => [string, Node | string] | null} */
  function describeResult(cell) {
    if (cell.matches(".outdated")) return ["This result is from before your change. ", createRunButton(cell)];

    const run = findRun(findOutput(cell));
    for (const protocol of protocolCells) {
      const number = cellText.number(protocol);
      if (!run?.inputs.includes(number)) continue;
      const sentence = describeUsedProtocol(run.sources[number], publishedSources[number]);
      if (sentence) return [`${sentence} `, element("a", { href: `#${protocol.id}` }, "Go to the protocol")];
    }
    return null;
  }

  /** @type {(cell: PageElement, isRunning: boolean) => void} */
  function markResult(cell, isRunning) {
    cell.classList.toggle("outdated", !isRunning && isOutdated(cell));
    const words = isRunning ? null : describeResult(cell);
    const oldNote = cell.querySelector(":scope > .result-note");
    if (!words) return oldNote?.remove();

    const note = oldNote ?? element("p", { class: "result-note" });
    writeText(note, ...words);
    if (!oldNote) cell.querySelector(":scope > :not(.label, .input, .run-bar)").before(note);
  }

  return {
    findRun, listInputs, isOutdated,

    /** @type {(output: Element, run: CellRun) => void} */
    addOutput(output, run) {
      output.setAttribute("data-ran", "");
      runsByOutput.set(output, run);
    },

    /** @param {number[][]} inputs */
    learnInputs(inputs) { latestInputs = inputs; },

    // Whether the published result fits the code in sight.
    /** @param {PageElement} cell */
    isAsPublished: cell => !isAnyCellChanged(listDecidingCells(cell), publishedSources, cellText.sources()),

    // A cell's file has new content. So no result has used that cell as it is now.
    /** @param {PageElement} cell */
    outdateUsersOf(cell) {
      for (const run of markedCells.flatMap(user => findRun(findOutput(user)) ?? []))
        run.ownSources[cellText.number(cell)] = "";
    },

    /** @param {PageElement | undefined} runningCell */
    markAll(runningCell) {
      for (const cell of markedCells) markResult(cell, cell === runningCell);
    },

    // The cells after this one, up to the next heading of the second level.
    /** @param {PageElement} cell */
    listCellsBelow(cell) {
      const parts = [...document.querySelectorAll("article :is(h2:not(.output *), section.cell)")];
      const partsBelow = parts.includes(cell) ? parts.slice(parts.indexOf(cell) + 1) : [];
      const end = partsBelow.findIndex(part => part.matches("h2"));
      return end < 0 ? partsBelow : partsBelow.slice(0, end);
    },

    // Whether a cell's result is only there to be read. The reader's own work never starts by itself.
    /** @param {PageElement} cell */
    isForReading: cell => !cell.matches(".exercise, .solution *, [data-workbench], [data-judges]"),
  };
})();
