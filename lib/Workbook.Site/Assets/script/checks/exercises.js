import { progress } from "../storage/progress-store.js";
import { cellResults } from "../cells/results.js";
import { cellText } from "../storage/cell-text.js";
import { cellRuns } from "../cells/running.js";
import { writeText } from "../element.js";

// Keeps an exercise's latest result. It is done as long as that is a pass. Null is neither.
/** @type {(exercise: string, hasPassed: boolean | null, seeds?: number) => void} */
export function recordResult(exercise, hasPassed, seeds = 0) {
  progress.update(state => {
    const lecture = progress.lecture(state, progress.page);
    // The earlier result may come from a clock that was ahead.
    const at = Math.max(Date.now(), (lecture.results[exercise]?.at ?? 0) + 1);
    progress.addResult(lecture, exercise, { hasPassed, seeds, at });
  });
}

// An exercise's stored result. Its number of seeds is 0 if that is unknown, or if it has none.
/** @param {string | undefined} exercise */
export function readResult(exercise = "") {
  const lecture = progress.read().lectures[progress.page];
  const result = lecture?.results[exercise];
  const seeds = result?.seeds ? ` with ${result.seeds} ${result.seeds === 1 ? "seed" : "seeds"}` : "";
  return { isDone: lecture?.exercises.includes(exercise) ?? false, hasFailed: result?.hasPassed === false, seeds };
}

// Whether an output shows that the reader's own code has passed all of its cell's check.
/** @param {Element} output */
export function passesExercise(output) {
  const verdict = output.querySelector("[data-passed=true]:not([data-stand-in])");
  if (!verdict || verdict.dataset.check !== output.closest(".cell").dataset.checkName) return false;
  return !cellRuns?.isBorrowed(output);
}

// Whether an output shows that the reader's own code fails. One test is enough, and so is an error.
/** @param {Element} output */
function failsExercise(output) {
  const hasFailure = output.matches(".failure") || Boolean(output.querySelector("[data-passed=false]"));
  return hasFailure && Boolean(cellRuns?.sourcesOf(output)) && !cellRuns?.isBorrowed(output);
}

(function exercises() {
  // A protocol's check is left out, because its switch breaks the code on purpose (protocol.js).
  const checkSelector = ".cell[data-checks]:not([data-judges])";

  /** @type {(exercise: string, output: Element) => void} */
  function recordOutput(exercise, output) {
    if (failsExercise(output)) recordResult(exercise, false);
    // A pass with the library's help earns no tick, but an earlier failure is no longer the latest
    // result.
    const hasHelp = output.querySelector("[data-passed=true][data-stand-in]") && !cellRuns?.isBorrowed(output);
    if (hasHelp && readResult(exercise).hasFailed) recordResult(exercise, null);
    if (!passesExercise(output)) return;
    recordResult(exercise, true, Number(output.querySelector("[data-passed]").dataset.seeds ?? 0));
  }

  addEventListener("workbook:output", ({ detail: outputs }) => {
    for (const output of outputs) {
      const exercise = output.closest(checkSelector)?.dataset.checks;
      if (exercise) recordOutput(exercise, output);
    }
  });

  // When the code of a result comes back, that result counts again. Another tab may have stored a
  // later one.
  document.addEventListener("workbook:edited", ({ target: editedCell }) => {
    for (const cell of document.querySelectorAll(checkSelector)) {
      const outputs = cell.querySelectorAll(":scope > [data-ran]");
      if (outputs.length === 0 || cellRuns?.isRunning(cell) || cellResults.isOutdated(cell)) continue;
      if (cell !== editedCell && !cellResults.listInputs(cell).includes(cellText.number(editedCell))) continue;
      for (const output of outputs) recordOutput(/** @type {string} */ (cell.dataset.checks), output);
    }
  });

  // A part that was stopped after a failed test has failed, too.
  document.addEventListener("workbook:ran", ({ target: cell }) => {
    const { checks } = cell.dataset;
    if (checks && cell.querySelector(".interim .tt-row[data-state=failed]")) recordResult(checks, false);
  });

  function paintDoneMarks() {
    for (const mark of document.querySelectorAll("[data-exercise]")) {
      const { isDone, seeds } = readResult(mark.dataset.exercise);
      mark.hidden = !isDone;
      writeText(mark, `✓ Done${seeds}`);
    }
  }

  addEventListener("workbook:progress", paintDoneMarks);
  paintDoneMarks();
})();
