import { cellEditor } from "./cell-editor.js";
import { cellText } from "./cell-text.js";
import { element, openFolds } from "./element.js";

// Shows a cell's errors: marks on its lines, and messages in its bar, each with a button that leads
// to its line. An error has a `line`, `words`, and perhaps `isDoubt`.
export const cellProblems = (function cellProblems() {
  const most = 3, states = new Map();

  // `listed` and `marked` come from a run, and an edit clears them. `complaints` come from the
  // compiler's check of the text, and stay until its next check.
  function stateOf(cell) {
    if (!states.has(cell)) states.set(cell, { listed: [], marked: [], complaints: [], caretLine: 0, painted: "" });
    return states.get(cell);
  }

  function change(cell, changes) {
    const state = Object.assign(stateOf(cell), changes), { listed, complaints, caretLine } = state;
    const all = listed.length > 0 ? listed : complaints;
    // The error in the caret's line is always among those that are shown.
    const atCaret = all.slice(most).find(({ line }) => line === caretLine);
    const shown = atCaret ? [...all.slice(0, most - 1), atCaret] : all.slice(0, most);
    const painted = JSON.stringify([all.length > most, shown.map(({ line, words }) => [line, words])]);
    // A screen reader would read the same list again.
    if (painted === state.painted) return;
    state.painted = painted;
    cell.querySelector(".problems")?.replaceChildren(
      ...shown.map(({ line, words, isDoubt }) => element("span", isDoubt ? { class: "doubt" } : {}, link(cell, line, `Line ${line}`), ` ${words}`)),
      ...all.length > most ? ["More errors follow. F8 goes to the next one."] : []);
  }

  function link(cell, line, words) {
    const button = element("button", { type: "button" }, words);
    button.addEventListener("click", () => {
      cell.dispatchEvent(new Event("workbook:reveal", { bubbles: true }));
      const field = focus(cell), lines = field.text().split("\n");
      const start = lines.slice(0, line - 1).reduce((sum, text) => sum + text.length + 1, 0);
      field.select(Math.min(start + (lines[line - 1] ?? "").search(/\S|$/), field.text().length));
      field.showCaret();
      field.ready.then(field.showCaret);
    });
    return button;
  }

  function focus(cell) {
    openFolds(cellText.code(cell));
    const field = cellEditor.open(cell);
    field.focus();
    return field;
  }

  function clear(cell) {
    cellEditor.fieldOf(cell)?.mark("wrong", []);
    change(cell, { listed: [], marked: [] });
  }

  document.addEventListener("workbook:edited", ({ target: cell, detail }) => {
    clear(cell);
    cellEditor.fieldOf(cell)?.mark("shown", []);
    if (detail.by !== "typing") change(cell, { complaints: [] });
  });

  return {
    link, focus, clear,

    // Shows the cell's editor. The promise is fulfilled when it has loaded.
    open: cell => cellEditor.open(cell).ready,

    list: (cell, listed) => change(cell, { listed }),
    complain: (cell, complaints) => change(cell, { complaints }),
    moveCaret: (cell, caretLine) => change(cell, { caretLine }),

    // Marks one more line as wrong. The words, if any, appear at its end.
    mark(cell, line, words) {
      const { marked } = stateOf(cell);
      marked.push({ line, words });
      cellEditor.open(cell).mark("wrong", [...marked]);
    },

    // Tints these lines, and scrolls the editor to the last one. The page and the focus stay.
    show(cell, lines) {
      const shown = [lines ?? []].flat().map(line => ({ line }));
      (shown.length > 0 ? cellEditor.open(cell) : cellEditor.fieldOf(cell))?.mark("shown", shown);
    },
  };
})();
