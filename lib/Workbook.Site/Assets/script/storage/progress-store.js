import { answers } from "./answers.js";
import { codeHistory } from "./code-history.js";
import { savedCode } from "./code-store.js";
import { migration } from "./migration.js";
import { isRecord, recordsIn, storedRecord } from "./stored-record.js";
/** @import { ExerciseResult, LectureProgress, Prediction, ProgressFile, ProgressState, Unchecked } from "../types.js" */

// The reader's progress besides the answers: how the reader left each prediction and stage, exercises,
// challenges, and the rules whose failure the reader has caused. Only this browser keeps it.
export const progress = (function progressStore() {
  const store = storedRecord("workbook.progress.v1", cleanState);
  const { read, update } = store;
  // Half of a surrogate pair can't be part of an address.
  /**
   * @param {unknown} value
   * @returns {value is string}
   */
  const isName = value =>
    typeof value === "string" && value.length > 0 && value.length <= 200 && !/\p{Cs}/u.test(value);
  /** @param {unknown} value */
  const isCell = value => typeof value === "string" && /^[\w-]{1,64}$/.test(value);
  /** @param {unknown} value */
  const cleanNames = value => Array.isArray(value) ? [...new Set(value.filter(isName))] : [];
  /** @param {unknown} value */
  const cleanTime = value => Number.isSafeInteger(value) && Math.abs(value) < 1e15 ? value : 0;
  /** @type {() => ProgressState} */
  const createEmptyState = () =>
    ({ version: 1, last: null, challenges: [], failures: [], lectures: Object.create(null) });

  /** @type {(state: ProgressState, name: string) => LectureProgress} */
  function getOrAddLecture(state, name) {
    state.lectures[name] ??= {
      wasRead: false, predictions: Object.create(null), places: Object.create(null),
      exercises: [], results: Object.create(null),
    };
    return state.lectures[name];
  }

  // The later of two results decides whether an exercise is among those that are done.
  /** @type {(lecture: LectureProgress, exercise: string, result: ExerciseResult) => void} */
  function addResult(lecture, exercise, result) {
    const oldResult = lecture.results[exercise];
    lecture.results[exercise] = oldResult && oldResult.at > result.at ? oldResult : result;
    lecture.exercises = lecture.exercises.filter(other => other !== exercise);
    if (lecture.results[exercise].hasPassed) lecture.exercises.push(exercise);
  }

  // Keeps the valid part of the data from the storage or a file.
  /** @type {(raw: unknown) => ProgressState} */
  function cleanState(raw) {
    const state = createEmptyState();
    if (!isRecord(raw)) return state;
    state.challenges = cleanNames(raw.challenges);
    state.failures = cleanNames(raw.failures);
    if (isRecord(raw.last)) state.last = cleanLastPlace(raw.last);
    for (const [name, source] of recordsIn(raw.lectures)) {
      if (!isName(name)) continue;
      const target = getOrAddLecture(state, name);
      target.wasRead = source.wasRead === true;
      target.exercises = cleanNames(source.exercises);
      for (const [exercise, result] of recordsIn(source.results))
        if (isName(exercise)) addResult(target, exercise, cleanResult(result));
      for (const [cell, prediction] of recordsIn(source.predictions))
        if (isCell(cell)) target.predictions[cell] = cleanPrediction(prediction);
      for (const [stage, { place, at }] of recordsIn(source.places))
        if (isName(place)) target.places[stage] = { place, at: cleanTime(at) };
    }
    return state;
  }

  /** @param {Unchecked} raw */
  function cleanLastPlace({ lecture, section, title, at }) {
    if (!isName(lecture)) return null;
    return {
      lecture,
      section: isName(section) ? section : null,
      title: isName(title) ? title : null,
      at: cleanTime(at),
    };
  }

  /** @param {Unchecked} raw */
  function cleanResult({ hasPassed, seeds, at }) {
    const isCount = Number.isSafeInteger(seeds) && seeds > 0;
    const outcome = typeof hasPassed === "boolean" ? hasPassed : null;
    return { hasPassed: outcome, seeds: isCount ? seeds : 0, at: cleanTime(at) };
  }

  /** @param {Unchecked} raw */
  function cleanPrediction(raw) {
    const pick = Number.isInteger(raw.pick) && raw.pick >= 1 && raw.pick <= 5 ? raw.pick : null;
    const text = typeof raw.text === "string" ? raw.text : "";
    const skippedAt = cleanTime(raw.skippedAt);
    return {
      pick, text, shown: raw.shown === true, at: cleanTime(raw.at),
      ...skippedAt ? { skippedAt } : {},
      ...isName(raw.version) ? { version: raw.version } : {},
    };
  }

  // Merges two records. Nothing is lost, and the later of two picks or results wins.
  /** @type {(mine: ProgressState, theirs: ProgressState) => void} */
  function merge(mine, theirs) {
    /** @type {(a: string[], b: string[]) => string[]} */
    const unionOf = (a, b) => [...new Set([...a, ...b])];
    for (const [name, source] of Object.entries(theirs.lectures)) {
      const target = getOrAddLecture(mine, name);
      target.wasRead ||= source.wasRead;
      target.places = Object.assign(Object.create(null), source.places, target.places);
      target.exercises = unionOf(target.exercises, source.exercises);
      for (const [exercise, result] of [...Object.entries(target.results), ...Object.entries(source.results)])
        addResult(target, exercise, result);
      for (const [cell, prediction] of Object.entries(source.predictions))
        target.predictions[cell] = mergePrediction(target.predictions[cell], prediction);
    }
    mine.challenges = unionOf(mine.challenges, theirs.challenges);
    mine.failures = unionOf(mine.failures, theirs.failures);
    if (!theirs.last) return;
    const isMineCurrent = mine.last && mine.last.at >= theirs.last.at;
    if (!isMineCurrent) mine.last = theirs.last;
  }

  /** @type {(a: Prediction | undefined, b: Prediction) => Prediction} */
  function mergePrediction(a, b) {
    if (!a) return b;
    const [earlier, later] = a.at <= b.at ? [a, b] : [b, a];
    const text = mergeTexts(earlier.text, later.text);
    if (earlier.version && later.version && earlier.version !== later.version) return { ...later, text };
    return { ...earlier, ...later, pick: later.pick ?? earlier.pick, text, shown: a.shown || b.shown };
  }

  /** @type {(earlier: string, later: string) => string} */
  function mergeTexts(earlier, later) {
    if (earlier.includes(later)) return earlier;
    if (later.includes(earlier)) return later;
    return `${earlier}\n${later}`;
  }

  function toFile() {
    const fileData = {
      ...read(),
      answers: answers.read(),
      code: savedCode.read(),
      history: codeHistory.read(),
      kind: "workbook progress",
    };
    return JSON.stringify(fileData, null, 1);
  }

  // Checks the data of a file. An error says in one sentence what is wrong with it.
  /** @type {(raw: unknown) => ProgressFile} */
  function fromFile(raw) {
    if (!isRecord(raw) || raw.kind !== "workbook progress")
      throw new Error("This is not a progress file: it contains other data.");
    if (raw.version !== 1) throw new Error("This file comes from another version of the site and can't be read.");
    const file = migration.ofFile(raw);
    return { ...cleanState(file), answers: file.answers, code: savedCode.clean(file.code), history: file.history };
  }

  // Whether the storage holds all progress and code, so that they outlast the page.
  const isKept = () => store.isKept() && answers.isKept() && savedCode.isKept();

  function forget() {
    store.forget();
    answers.forget();
    savedCode.forget();
  }

  const page = document.querySelector("meta[name=workbook-lecture]")?.content ?? null;
  return { page, read, update, lecture: getOrAddLecture, addResult, merge, toFile, fromFile, forget, isKept };
})();
