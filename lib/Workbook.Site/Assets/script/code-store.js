import { nameToday } from "./renamed-lectures.js";
import { keepInBrowser } from "./shared-storage.js";

// The code that the reader has changed, by lecture and cell. The page hears "workbook:code" when a file or another tab changes it.
export const keptCode = (function codeStore() {
  const key = "workbook.cells.v1";
  const entries = value => typeof value === "object" && value !== null ? Object.entries(value) : [];
  const cellsOf = code => entries(code).flatMap(([page, cells]) => entries(cells).map(([cell, text]) => [nameToday(page), cell, text]));
  const tell = () => dispatchEvent(new Event("workbook:code"));

  // Where storage is forbidden or full, the code lasts as long as the page.
  let memory = null;

  // Keeps the valid part of the data from the storage or a file.
  function clean(raw) {
    const code = Object.create(null);
    for (const [page, cell, text] of cellsOf(raw)) if (typeof text === "string") (code[page] ??= Object.create(null))[cell] = text;
    return code;
  }

  function read() {
    try {
      return clean(memory ?? JSON.parse(localStorage.getItem(key)));
    } catch {
      return clean(null);
    }
  }

  // Takes a list of lecture, cell and text; null forgets a cell. Says whether the storage took it.
  function put(cells, isShown = false) {
    const code = read();
    for (const [page, cell, text] of cells) (code[page] ??= Object.create(null))[cell] = text;
    try {
      keepInBrowser(key, JSON.stringify(clean(code)));
      memory = null;
    } catch {
      memory = code;
    }
    if (!isShown) tell();
    return memory === null;
  }

  // Adds a file's code, but overwrites nothing. Returns the cells for which the reader has other code.
  function add(theirs) {
    const mine = read(), cells = cellsOf(theirs);
    put(cells.filter(([page, cell]) => mine[page]?.[cell] === undefined));
    return cells.filter(([page, cell, text]) => (mine[page]?.[cell] ?? text) !== text);
  }

  addEventListener("storage", event => { if (event.key === key) tell(); });
  // A page that comes back from the browser's history has missed those events.
  addEventListener("pageshow", event => { if (event.persisted) tell(); });
  return { read, clean, put, add, isKept: () => memory === null, forget: () => put(cellsOf(read()).map(([page, cell]) => [page, cell, null])) };
})();
