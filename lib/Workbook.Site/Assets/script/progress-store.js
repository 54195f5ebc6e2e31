import { answers } from "./answers.js";
import { codeHistory } from "./code-history.js";
import { savedCode } from "./code-store.js";
import { currentLectureName } from "./renamed-lectures.js";
import { isRecord, recordsIn, storedRecord } from "./stored-record.js";

// The reader's progress besides the answers: how the reader left each prediction and stage, exercises,
// challenges, and the rules whose failure the reader has caused. Only this browser keeps it.
export const progress = (function progressStore() {
  const store = storedRecord("workbook.progress.v1", clean), { read, update } = store;
  const longestText = 20_000;
  // Half of a surrogate pair can't be part of an address.
  const isName = value => typeof value === "string" && value.length > 0 && value.length <= 200 && !/\p{Cs}/u.test(value);
  const isCell = value => typeof value === "string" && /^[\w-]{1,64}$/.test(value);
  const names = value => Array.isArray(value) ? [...new Set(value.filter(isName))] : [];
  const time = value => Number.isSafeInteger(value) && Math.abs(value) < 1e15 ? value : 0;
  const fresh = () => ({ version: 1, showAll: false, last: null, challenges: [], failures: [], lectures: Object.create(null) });

  function lecture(state, name) {
    return state.lectures[name] ??= { wasRead: false, predictions: Object.create(null), places: Object.create(null), exercises: [] };
  }

  // Keeps the valid part of the data from the storage or a file.
  function clean(raw) {
    const state = fresh();
    if (!isRecord(raw)) return state;
    state.showAll = raw.showAll === true;
    state.challenges = names(raw.challenges);
    state.failures = names(raw.failures);
    const { lecture: name, section, title, at } = isRecord(raw.last) ? raw.last : {};
    if (isName(name)) state.last = { lecture: currentLectureName(name), section: isName(section) ? section : null, title: isName(title) ? title : null, at: time(at) };
    for (const [name, from] of recordsIn(raw.lectures)) {
      if (!isName(name)) continue;
      const to = lecture(state, currentLectureName(name));
      // Version 1.0 counted the sections that were read. Such a lecture stays begun.
      to.wasRead ||= from.wasRead === true || names(from.sections).length > 0;
      to.exercises = names([...to.exercises, ...names(from.exercises)]);
      for (const [cell, prediction] of recordsIn(from.predictions)) if (isCell(cell)) to.predictions[cell] = cleanPrediction(prediction);
      for (const [stage, { place, at }] of recordsIn(from.places)) if (isName(place)) to.places[stage] = { place, at: time(at) };
    }
    return state;
  }

  function cleanPrediction(raw) {
    const pick = Number.isInteger(raw.pick) && raw.pick >= 1 && raw.pick <= 5 ? raw.pick : null;
    return { pick, text: typeof raw.text === "string" ? raw.text.slice(0, longestText) : "", shown: raw.shown === true, at: time(raw.at) };
  }

  // Merges two records. Nothing is lost, and the later of two picks wins.
  function merge(mine, theirs) {
    const both = (a, b) => [...new Set([...a, ...b])];
    for (const [name, from] of Object.entries(theirs.lectures)) {
      const to = lecture(mine, name);
      to.wasRead ||= from.wasRead;
      to.places = Object.assign(Object.create(null), from.places, to.places);
      to.exercises = both(to.exercises, from.exercises);
      for (const [cell, prediction] of Object.entries(from.predictions)) to.predictions[cell] = mergePrediction(to.predictions[cell], prediction);
    }
    mine.challenges = both(mine.challenges, theirs.challenges);
    mine.failures = both(mine.failures, theirs.failures);
    if (theirs.last && !(mine.last?.at >= theirs.last.at)) mine.last = theirs.last;
  }

  function mergePrediction(a, b) {
    if (!a) return b;
    const [earlier, later] = a.at <= b.at ? [a, b] : [b, a];
    const text = earlier.text.includes(later.text) ? earlier.text : later.text.includes(earlier.text) ? later.text : `${earlier.text}\n${later.text}`;
    return { pick: later.pick ?? earlier.pick, text: text.slice(0, longestText), shown: a.shown || b.shown, at: later.at };
  }

  const toFile = () => JSON.stringify({ ...read(), answers: answers.read(), code: savedCode.read(), history: codeHistory.read(), kind: "workbook progress" }, null, 1);

  // Checks the data of a file. An error says in one sentence what is wrong with it.
  function fromFile(raw) {
    if (!isRecord(raw) || raw.kind !== "workbook progress") throw new Error("This is not a progress file: it contains other data.");
    if (raw.version !== 1) throw new Error("This file comes from another version of the site and can't be read.");
    return { ...clean(raw), answers: raw.answers, code: savedCode.clean(raw.code), history: raw.history };
  }

  // Whether the storage holds all progress and code, so that they outlast the page.
  const isKept = () => store.isKept() && answers.isKept() && savedCode.isKept();

  function forget() {
    store.forget();
    answers.forget();
    savedCode.forget();
  }

  const page = document.querySelector("meta[name=workbook-lecture]")?.content ?? null;
  return { page, read, update, lecture, merge, toFile, fromFile, forget, isKept };
})();
