import { courseKey, saveInBrowser } from "./shared-storage.js";

export const isRecord = value => typeof value === "object" && value !== null && !Array.isArray(value);

// The names and values of those members that are records themselves.
export const recordsIn = value => Object.entries(isRecord(value) ? value : {}).filter(([, member]) => isRecord(member));

// A part of the reader's progress, under one key of the browser's storage. `clean` keeps the valid
// part of any value. The page hears "workbook:progress" after each change, also of another tab.
export function storedRecord(name, clean) {
  const key = courseKey(name);
  // A full or forbidden storage has refused these changes. They are applied to whatever it holds by
  // now, so they never undo another tab's work. A change must therefore be safe to repeat.
  let unstored = [];
  const tell = () => dispatchEvent(new Event("workbook:progress"));

  function read() {
    let stored = null;
    try {
      stored = JSON.parse(localStorage.getItem(key));
    } catch {
      // Forbidden or damaged storage holds nothing.
    }
    const state = clean(stored);
    for (const change of unstored) change(state);
    return state;
  }

  function store() {
    try {
      saveInBrowser(key, JSON.stringify(read()));
      unstored = [];
    } catch {
      // The next change tries again. Earlier versions of code are not given up for progress.
    }
  }

  function update(change) {
    unstored.push(change);
    store();
    tell();
  }

  addEventListener("pagehide", () => { if (unstored.length > 0) store(); });
  addEventListener("storage", event => { if (event.key === key) tell(); });
  // A page that comes back from the browser's history has missed those events.
  addEventListener("pageshow", event => { if (event.persisted) tell(); });
  return { read, update, isKept: () => unstored.length === 0, forget: () => update(state => Object.assign(state, clean(null))) };
}
