import { progress } from "./progress-store.js";

export function finishExercise(exercise) {
  progress.update(state => {
    const { exercises: done } = progress.lecture(state, progress.page);
    if (!done.includes(exercise)) done.push(exercise);
  });
}

(function exercises() {
  // An exercise is done once the reader has run its cell and its check has passed.
  addEventListener("workbook:output", ({ detail: outputs }) => {
    for (const output of outputs) {
      const cell = output.closest(".cell[data-checks]");
      const passed = output.querySelector("[data-passed=true]");
      if (cell && passed && passed.dataset.check === cell.dataset.checkName) finishExercise(cell.dataset.checks);
    }
  });

  function paintDoneMarks() {
    const done = progress.read().lectures[progress.page]?.exercises ?? [];
    for (const mark of document.querySelectorAll("[data-exercise]"))
      mark.hidden = !done.includes(mark.dataset.exercise);
  }

  addEventListener("workbook:progress", paintDoneMarks);
  paintDoneMarks();
})();
