import { answers, questionOf } from "../storage/answers.js";
import { isStandalone, writeText } from "../element.js";
import { standingOf, studyDay } from "./leitner.js";
import { progress } from "../storage/progress-store.js";

(function predictions() {
  // A pick shows every reason, because the best explanation is often behind a wrong choice.
  const boxes = [...document.querySelectorAll(".prediction[data-cell]")];
  for (const box of boxes) {
    if (box.querySelector(".choices")) setUpChoices(box);
    else setUpWrittenGuess(box);
  }

  // A pick counts only for the question that the reader saw, but a written guess is never dropped.
  function readPrediction(box) {
    const { cell, version } = box.dataset;
    const stored = progress.read().lectures[progress.page]?.predictions[cell];
    const storedVersion = stored?.version ?? answers.read().lectures[progress.page]?.[cell]?.version ?? version;
    if (stored && storedVersion === version) return stored;
    return { pick: null, text: stored?.text ?? "", shown: false, at: 0 };
  }

  function savePrediction(box, change) {
    const { cell, version } = box.dataset;
    const prediction = { ...readPrediction(box), ...change, version, at: Date.now() };
    progress.update(state => { progress.lecture(state, progress.page).predictions[cell] = prediction; });
  }

  function setUpWrittenGuess(box) {
    const textarea = box.querySelector("textarea");
    function redraw() {
      if (document.activeElement !== textarea) textarea.value = readPrediction(box).text;
    }
    textarea.addEventListener("input", () => savePrediction(box, { text: textarea.value }));
    addEventListener("workbook:progress", redraw);
    redraw();
  }

  function setUpChoices(box) {
    const answer = Number(box.dataset.answer) || null;
    const radios = [...box.querySelectorAll("input[type=radio]")];
    const revealButton = box.querySelector(".reveal");
    const isDone = () => readPrediction(box).shown;
    const readPick = () => Number(radios.find(radio => radio.checked)?.value) || null;

    function commitGuess() {
      const pick = readPick();
      // Like a wrong pick, a look at the answer spoils the question for the rest of the day.
      const { skippedAt } = readPrediction(box);
      const hasLooked = Boolean(skippedAt) && studyDay(skippedAt) === studyDay();
      if (answer !== null && pick !== null)
        answers.note(progress.page, questionOf(box), [String(pick)], pick === answer && !hasLooked);
      savePrediction(box, { pick, shown: true, skippedAt: pick === null ? Date.now() : skippedAt });
      redraw();
    }

    let wasFinished = false;
    function redraw() {
      const { pick } = readPrediction(box);
      const isFinished = isDone();
      if (isFinished || wasFinished) radios.forEach(input => { input.checked = Number(input.value) === pick; });
      for (const input of radios) {
        const value = Number(input.value);
        const choice = input.closest(".choice");
        const isRight = isFinished && value === answer;
        const isWrong = isFinished && answer !== null && value === pick && pick !== answer;
        choice.classList.toggle("right", isRight);
        choice.classList.toggle("wrong", isWrong);
        const mark = choice.querySelector(".mark");
        if (isRight) writeText(mark, "✓ correct");
        else writeText(mark, isWrong ? "✗ your guess" : "");
        input.setAttribute("aria-disabled", String(isFinished));
      }
      writeText(revealButton, isFinished ? "Try again" : "Show the answer");
      revealButton.hidden = !isFinished && answer === null;
      box.classList.toggle("answered", isFinished);
      writeText(box.querySelector(".said"), isFinished ? describeGuess(pick) : "");
      wasFinished = isFinished;
    }

    function describeGuess(pick) {
      const standing = standingOf(answers.to(progress.page, questionOf(box)));
      if (pick === null && standing === "new") return "You skipped this prediction.";
      if (pick === null) return "Your earlier answer still counts.";
      if (answer === null) return "Compare your guess with what happens.";
      if (pick === answer && standing === "missed") {
        const remedy = isStandalone ? "on another day" : "in Practice, or on another day";
        return `That is the right choice, but the question counts as missed until you get it right ${remedy}.`;
      }
      if (pick === answer) return "You were right.";
      if (standing === "right" || standing === "known") return "Not quite, but your right answer still counts.";
      return box.querySelector(".reason") ? "Not quite." : "Not quite. Can you say why?";
    }

    // The arrow keys only move through the choices. Space, Enter or the button picks one.
    let isUsingArrows = false;
    box.querySelector(".choices").addEventListener("keydown", event => {
      isUsingArrows = event.key.startsWith("Arrow");
      if (event.key !== "Enter" || !event.target.matches("input")) return;
      event.preventDefault();
      if (readPick() && !isDone()) commitGuess();
    });
    for (const radio of radios) {
      radio.addEventListener("click", event => {
        if (isDone()) event.preventDefault();
        else if (!isUsingArrows) commitGuess();
        isUsingArrows = false;
      });
      radio.addEventListener("keydown", event => {
        if (event.key === " " && radio.checked && !isDone()) commitGuess();
      });
    }
    revealButton.addEventListener("click", () => {
      if (!isDone()) return commitGuess();
      savePrediction(box, { pick: null, shown: false });
    });
    addEventListener("workbook:progress", redraw);
    redraw();
  }
})();
