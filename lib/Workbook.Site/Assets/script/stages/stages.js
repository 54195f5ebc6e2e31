import { answers } from "../storage/answers.js";
import { cellText } from "../storage/cell-text.js";
import { savedCode } from "../storage/code-store.js";
import { isStandalone } from "../element.js";
import { progress } from "../storage/progress-store.js";
import { chooseRunner, runner } from "../cells/runner.js";

// Connects the library's outputs to the page: storage for the reader's answers, wins and edits, and
// .NET for new runs. Stages/Channel/channel.js describes each member.
(function connectOutputs() {
  const page = progress.page ?? "index";
  window.workbookPage = {
    isOnlyForReading: isStandalone,
    remembers: challenge => progress.read().challenges.includes(challenge),
    remember: challenge => progress.update(state => state.challenges.push(challenge)),
    choiceFor: question => answers.to(page, question)?.choice,
    noteAnswer: (question, choice, isRight) => answers.note(page, question, choice, isRight),
    placeIn: stage => progress.read().lectures[page]?.places[stage]?.place,
    notePlace: (stage, place) => progress.update(state => {
      progress.lecture(state, page).places[stage] = { place, at: Date.now() };
    }),
    load: key => savedCode.read()[progress.page]?.[key],
    save: (key, text) => savedCode.putSoon(progress.page, key, text),
    watchSaved: listener => addEventListener("workbook:code", listener),
    noteFailure: rule => progress.update(state => { if (!state.failures.includes(rule)) state.failures.push(rule); }),
    watch: listener => addEventListener("workbook:progress", listener),
    ...runner.isPossible && {
      ask: async (topic, question, onProgress) =>
        cellText.namePlaces(await chooseRunner(topic, question).ask(topic, question, onProgress)),
    },
  };
  window.workbookStages?.();
})();
