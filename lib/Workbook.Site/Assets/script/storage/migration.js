import { nextBox, studyDay } from "../study/leitner.js";
import { courseKey, readStored, saveInBrowser, workKeyNames } from "./shared-storage.js";
import { isRecord, recordsIn } from "./stored-record.js";
/** @import { LectureQuestions, StoredWork, Unchecked } from "../types.js" */

// Brings a reader's work into today's form, so that no other script knows an earlier one. Each step
// leaves today's form as it is, and damaged parts to the stores. Each earlier form has a sample in
// tests/frozen.
export const migration = (function migration() {
  // Work is kept under its lecture's name.
  const newLectureNames = new Map([
    ["07-what-clients-see", "07-linearizability"],
    ["23-consistency-models", "extra-limits"],
    ["2020-aurora", "extra-aurora"],
    ["2020-certificate-transparency", "extra-certificate-transparency"],
    ["2020-craq", "extra-craq"],
  ]);
  const keys = workKeyNames.map(courseKey);
  const pageName = document.querySelector("meta[name=workbook-lecture]")?.content;

  // Some steps need a lecture's questions. A page has those of its own lecture, and the others come
  // with the course's tasks (mastery.js).
  const pageTasks = document.querySelector("script[data-tasks]");
  /** @type {LectureQuestions[]} */
  let knownLectures = pageTasks ? [JSON.parse(pageTasks.textContent)] : [];

  /** @type {(value: unknown) => Unchecked} */
  const asRecord = value => isRecord(value) ? value : {};
  /** @type {(value: unknown, name: string) => Unchecked} */
  const memberOf = (value, name) => asRecord(Object.hasOwn(asRecord(value), name) && asRecord(value)[name]);
  /** @param {unknown} version */
  const isHash = version => typeof version === "string" && /^[\da-f]{8}$/.test(version);

  // Keeps all that either side has. Where they differ, the later record wins, or else the second.
  /** @type {(first: unknown, second: unknown) => unknown} */
  function merge(first, second) {
    if (Array.isArray(first) && Array.isArray(second)) return [...first, ...second];
    if (!isRecord(first) || !isRecord(second)) return second ?? first;
    if (Number(first.at) > Number(second.at)) return merge(second, first);
    // An answer's choices are one value.
    if ("choice" in second) return second;

    const members = new Map(Object.entries(first));
    for (const [name, value] of Object.entries(second)) members.set(name, merge(members.get(name), value));
    return Object.fromEntries(members);
  }

  /** @param {StoredWork} work */
  function renameLectures({ progress, answers, code, history }) {
    const tables = [memberOf(progress, "lectures"), memberOf(answers, "lectures"), asRecord(code), asRecord(history)];
    const lastPlace = memberOf(progress, "last");
    for (const [oldName, newName] of newLectureNames) {
      if (lastPlace.lecture === oldName) lastPlace.lecture = newName;
      for (const table of tables.filter(candidate => oldName in candidate)) {
        table[newName] = merge(table[oldName], table[newName]);
        delete table[oldName];
      }
    }
  }

  // A list of the sections that were read means that the lecture is begun.
  /** @param {StoredWork} work */
  function replaceSections({ progress }) {
    for (const [, lecture] of recordsIn(memberOf(progress, "lectures"))) {
      if (Array.isArray(lecture.sections) && lecture.sections.length > 0) lecture.wasRead = true;
      delete lecture.sections;
    }
  }

  // Where a version is a hash of the question's words, "Safe" may be one of two answers. If the
  // question has another kind of version now, nothing shows a change, so the answer still counts.
  /** @param {StoredWork} work */
  function replaceHashes({ answers }) {
    for (const [name, answersById] of recordsIn(memberOf(answers, "lectures"))) {
      const questions = knownLectures.find(lecture => lecture.name === name)?.questions;
      for (const [id, answer] of recordsIn(answersById)) {
        if (!isHash(answer.version) || !Array.isArray(answer.choice)) continue;
        answer.choice = answer.choice.map(text => ["Slower", "Harmless"].includes(text) ? "Safe" : text);
        const question = questions?.find(candidate => candidate.id === id);
        if (question && !isHash(question.version)) answer.version = question.version;
      }
    }
  }

  // A version such as "2 of 3" has only the right choice and the number of choices. Nothing shows a
  // change of the words, so the answer counts for those that the question has now.
  /** @param {StoredWork} work */
  function addWordsToVersions({ answers }) {
    // A single file lists no tasks, and no list has the open-ended predictions.
    const pageQuestions = [...document.querySelectorAll(".prediction[data-question]")]
      .map(({ dataset }) => ({ id: `${dataset.question}`, version: `${dataset.version}` }));
    for (const { name, questions } of [...knownLectures, { name: `${pageName}`, questions: pageQuestions }]) {
      for (const { id, version } of questions) {
        const answer = memberOf(memberOf(memberOf(answers, "lectures"), name), id);
        if (version.startsWith(`${answer.version}, `)) answer.version = version;
      }
    }
  }

  // A prediction's pick may come without an answer that says whether it was right.
  /** @param {StoredWork} work */
  function judgePicks(work) {
    for (const { name, questions } of knownLectures) {
      const predictions = memberOf(memberOf(memberOf(work.progress, "lectures"), name), "predictions");
      const answersById = memberOf(memberOf(work.answers, "lectures"), name);
      for (const { id, version, rightPick } of questions) {
        const { pick, at, version: pickedVersion = version } = memberOf(predictions, id);
        if (!Number.isInteger(pick) || pickedVersion !== version || Object.hasOwn(answersById, id)) continue;

        const time = Number.isSafeInteger(at) ? at : 0;
        const boxPlace = nextBox(undefined, pick === rightPick, studyDay(time));
        const answer = { version, choice: [String(pick)], ...boxPlace, at: time };
        work.answers = merge(work.answers, { lectures: { [name]: { [id]: answer } } });
      }
    }
  }

  /** @param {StoredWork} work */
  function migrate(work) {
    renameLectures(work);
    replaceSections(work);
    replaceHashes(work);
    addWordsToVersions(work);
    judgePicks(work);
    return work;
  }

  // A written guess may have a key of its own, which names its place on this page.
  function moveGuesses() {
    const key = courseKey("workbook.progress.v1");
    for (const [index, box] of document.querySelectorAll(".prediction[data-cell]").entries()) {
      const oldKey = courseKey(`workbook.answer.${location.pathname.split("/").pop()}.${index}`);
      const text = localStorage.getItem(oldKey);
      if (text?.trim()) {
        const predictions = { [`${box.dataset.cell}`]: { pick: null, text, shown: false, at: 0 } };
        saveInBrowser(key, JSON.stringify(merge({ lectures: { [pageName]: { predictions } } }, readStored(key))));
      }
      if (text !== null) localStorage.removeItem(oldKey);
    }
  }

  function migrateStorage() {
    const [progress, answers, code, history] = keys.map(readStored);
    const oldTexts = [progress, answers, code, history].map(part => JSON.stringify(part));
    const work = migrate({ progress, answers, code, history });
    const texts = [work.progress, work.answers, work.code, work.history].map(part => JSON.stringify(part));
    const changes = keys.map((key, index) => [key, texts[index]]).filter(([, text], index) => text !== oldTexts[index]);

    // This is no change of the reader's. Through `saveInBrowser`, it would count as the latest one,
    // and replace newer work that Firefox keeps for another page.
    for (const [key, text] of changes) localStorage.setItem(key, text);
    // To the rest of the page, this looks like a change from another tab.
    for (const [key] of changes) dispatchEvent(new StorageEvent("storage", { key }));
  }

  function tryMigrateStorage() {
    try {
      migrateStorage();
      moveGuesses();
    } catch {
      // Forbidden storage holds no work, and a full one keeps it for the next attempt.
    }
  }

  // Earlier work can also come from another tab, or from Firefox's frame. This listener captures,
  // so that it runs before those of the stores.
  addEventListener("storage", ({ key }) => { if (keys.includes(`${key}`)) tryMigrateStorage(); }, { capture: true });
  tryMigrateStorage();

  return {
    // Takes the JSON of a progress file, and returns it in today's form.
    /** @param {Unchecked} file */
    ofFile({ answers, code, history, ...progress }) {
      const work = migrate({ progress, answers, code, history });
      return { ...progress, answers: work.answers, code, history };
    },

    /** @param {LectureQuestions[]} lectures */
    learnQuestions(lectures) {
      knownLectures = lectures;
      tryMigrateStorage();
    },
  };
})();
