import { currentLectureName } from "./renamed-lectures.js";
import { courseKey, saveInBrowser } from "./shared-storage.js";

// What the browser keeps about a cell besides its code, by lecture and cell:
//
//   versions  the earlier texts, newest first. Each has a time `at`, a `text`, and a `why`.
//   starter   the published code from which the reader began.
//   filed     the text that the reader last saved to a file.
//   at        the time of the last change to this record.
//
// The page hears "workbook:history" after each change.
export const codeHistory = (function codeHistory() {
  const key = courseKey("workbook.history.v1");
  // The budget counts characters. The smallest storage, Safari's, holds about 2.5 million.
  const mostVersions = 20, safeVersions = 3, budget = 800_000;
  const entries = value => typeof value === "object" && value !== null ? Object.entries(value) : [];
  const textOr = value => typeof value === "string" ? value : null;
  // A time in the future would outrank all that the reader writes from now on.
  const timeOf = (value, now = Date.now()) => Number.isFinite(value?.at) ? Math.max(0, Math.min(value.at, now)) : 0;
  const recordsOf = all => Object.values(all).flatMap(cells => Object.values(cells));
  const fresh = () => ({ at: 0, starter: null, filed: null, versions: [] });
  const weigh = texts => texts.reduce((sum, text) => sum + (text?.length ?? 0), 0);
  const ofVersions = record => weigh(record.versions.map(version => version.text));
  const size = record => ofVersions(record) + weigh([record.starter, record.filed]);
  const recordIn = (all, page, cell) => (all[page] ??= Object.create(null))[cell] ??= fresh();

  // Where storage is forbidden or full, `unstored` holds the rest as long as the page lasts.
  let unstored = null, known = null;

  // Adds the valid part of the data from the storage or a file.
  function merge(all, raw) {
    for (const [page, cells] of entries(raw)) {
      for (const [cell, from] of entries(cells)) {
        const to = recordIn(all, currentLectureName(page), cell), isLater = timeOf(from) > to.at;
        for (const name of ["starter", "filed"]) if (isLater || to[name] === null) to[name] = textOr(from?.[name]) ?? to[name];
        to.at = Math.max(to.at, timeOf(from));
        addVersions(to, entries(from?.versions).map(([, version]) => version));
      }
    }
    return all;
  }

  function addVersions(record, versions) {
    const now = Date.now(), valid = versions.filter(version => textOr(version?.text)?.trim())
      .map(version => ({ at: timeOf(version, now), text: version.text, why: textOr(version.why)?.slice(0, 60) ?? "" }));
    const all = [...valid, ...record.versions].sort((one, other) => other.at - one.at), seen = new Set();
    record.versions = all.filter(({ text }) => !seen.has(text) && seen.add(text)).slice(0, 3 * mostVersions);
    while (record.versions.length > mostVersions) thin(record);
  }

  // Drops the version that would be missed least: it has few lines that the next one lacks, and its
  // neighbors are close for its age. So the versions of last week don't all yield to today's.
  function thin({ versions }) {
    const worth = versions.map(({ at, text }, place) => {
      if (place < safeVersions) return Infinity;
      const [newer, older] = [versions[place - 1], versions[place + 1]], age = versions[0].at - at + 1;
      return (1 + countExtraLines(text, newer.text)) * (older ? (newer.at - older.at + 1) / age : 2);
    });
    versions.splice(worth.lastIndexOf(Math.min(...worth)), 1);
  }

  // Shrinks the largest records first. Versions go before the other texts.
  function trim(all, room) {
    const records = recordsOf(all), total = () => records.reduce((sum, record) => sum + size(record), 0);
    const largest = measure => records.reduce((best, record) => measure(record) > measure(best) ? record : best);
    // A huge text, such as a pasted book, would otherwise push out all that came before it.
    const huge = budget / 8, isHuge = ({ text }) => text.length > huge;
    while (total() > room) {
      const crowded = records.find(record => record.versions.some(isHuge));
      const copied = records.find(record => record.filed?.length > huge);
      if (copied) copied.filed = null;
      else if (crowded) crowded.versions.splice(crowded.versions.findLastIndex(isHuge), 1);
      else if (largest(ofVersions).versions.length > 0) thin(largest(ofVersions));
      else Object.assign(largest(size), { starter: null, filed: null });
    }
    for (const cells of Object.values(all))
      for (const [cell, record] of Object.entries(cells)) if (size(record) === 0) delete cells[cell];
    return total();
  }

  function load() {
    let stored = null;
    try {
      stored = JSON.parse(localStorage.getItem(key));
    } catch {
      // Forbidden or damaged storage holds nothing.
    }
    return merge(merge(Object.create(null), stored), unstored);
  }

  function isStored(text) {
    try {
      saveInBrowser(key, text);
      return true;
    } catch {
      return false;
    }
  }

  // Stores as much as fits.
  function store(all) {
    let used = trim(all, budget);
    unstored = null;
    while (!isStored(JSON.stringify(all))) {
      unstored ??= structuredClone(all);
      if (used === 0) break;
      used = trim(all, 0.8 * used);
    }
    changed();
  }

  function changed() {
    known = null;
    dispatchEvent(new Event("workbook:history"));
  }

  // Takes a list of lecture, cell and change. A change may have `versions` to add, and a new
  // `starter` or `filed`.
  function update(changes) {
    if (changes.length === 0) return;
    const all = load(), at = Date.now();
    for (const [page, cell, { versions = [], ...texts }] of changes) {
      const record = Object.assign(recordIn(all, page, cell), texts, { at });
      // The clock may have been set back.
      const newest = record.versions[0]?.at ?? 0;
      addVersions(record, versions.map(version => ({ ...version, at: Math.max(version.at ?? at, newest) })).reverse());
    }
    store(all);
  }

  // Adds the history from a file, into half of the free room. So it pushes out none of the reader's own.
  function add(raw) {
    const all = load(), leastSize = 100;
    let room = recordsOf(all).reduce((left, record) => left - Math.max(size(record), leastSize), budget) / 2;
    for (const [page, cells] of entries(merge(Object.create(null), raw))) {
      for (const [cell, record] of entries(cells)) {
        const own = (all[page]?.[cell] ?? fresh()).versions.map(({ text }) => text);
        record.versions = record.versions.filter(({ text }) => !own.includes(text)).slice(0, mostVersions - own.length);
        const needed = Math.max(size(record) + weigh([page, cell]), leastSize);
        if (needed > room) continue;
        room -= needed;
        merge(all, { [page]: { [cell]: record } });
      }
    }
    store(all);
  }

  addEventListener("storage", event => { if (event.key === key || event.key === null) changed(); });
  addEventListener("pageshow", event => { if (event.persisted) changed(); });
  const read = () => known ??= load();
  return {
    read, update, add,
    of: (page, cell) => read()[page]?.[cell] ?? fresh(),

    // Gives the versions of one cell to another.
    move(page, from, to) {
      const all = load(), { versions } = recordIn(all, page, from);
      addVersions(Object.assign(recordIn(all, page, to), { at: Date.now() }), versions);
      delete all[page][from];
      store(all);
    },

    // Current code matters more than old code. So `attempt` gets all the room that the history
    // takes, and the history gets what is left. Returns what `attempt` returns.
    makeRoomFor(attempt) {
      const all = load();
      if (recordsOf(all).length === 0) return false;
      isStored("{}");
      const result = attempt();
      store(all);
      return result;
    },

    forget: () => store(Object.create(null)),
  };
})();

// The number of lines in a text that another text lacks. Blank lines and lone brackets don't count.
export function countExtraLines(text, other) {
  const linesOf = code => code.split("\n").map(line => line.trim()), known = new Set(linesOf(other));
  return linesOf(text).filter(line => line.length > 2 && !known.has(line)).length;
}
