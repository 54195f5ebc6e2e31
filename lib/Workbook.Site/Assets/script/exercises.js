import { progress } from "./progress-store.js";

(function exercises() {
  // Only the reader can say whether an exercise is done, because the page's own run shows just the
  // starter code.
  const boxes = [...document.querySelectorAll("input[data-exercise]")];
  const paint = () => {
    const done = progress.read().lectures[progress.page]?.exercises ?? [];
    for (const box of boxes) box.checked = done.includes(box.dataset.exercise);
  };
  for (const box of boxes)
    box.addEventListener("change", () => progress.update(state => {
      const lecture = progress.lecture(state, progress.page);
      lecture.exercises = lecture.exercises.filter(id => id !== box.dataset.exercise);
      if (box.checked) lecture.exercises.push(box.dataset.exercise);
    }));
  addEventListener("workbook:progress", paint);
  paint();
})();
