import { progress } from "./progress-store.js";

(function progressShown() {
  // The rings of the lectures, and the first page's share of the whole course.
  const rings = [...document.querySelectorAll(".state")];
  const lectures = rings.filter(ring => ring.closest(".sidebar")).map(element => ({
    rings: rings.filter(ring => ring.dataset.lecture === element.dataset.lecture),
    name: element.dataset.lecture,
    link: element.closest("a"),
    steps: { sections: Number(element.dataset.sections), predictions: Number(element.dataset.predictions), exercises: Number(element.dataset.exercises) },
  }));
  const dialog = document.getElementById("progress");
  if (!dialog) return;
  const sum = counts => counts.sections + counts.predictions + counts.exercises;
  const titleOf = lecture => lecture.link.children[1].textContent;

  function words(done, steps) {
    if (sum(done) === 0) return "not started";
    return [["sections", "read"], ["predictions", "made"], ["exercises", "done"]]
      .filter(([part]) => steps[part] > 0).map(([part, verb]) => `${done[part]} of ${steps[part]} ${part} ${verb}`).join(", ");
  }

  function paint() {
    const state = progress.read();
    let [done, all] = [0, 0];
    for (const lecture of lectures) {
      const counts = progress.count(state, lecture.name, lecture.steps);
      const share = sum(counts) / sum(lecture.steps);
      done += sum(counts);
      all += sum(lecture.steps);
      for (const ring of lecture.rings) {
        ring.classList.toggle("begun", share > 0);
        ring.classList.toggle("done", share === 1);
        ring.querySelector(".part").setAttribute("stroke-dasharray", `${100 * share} 200`);
        ring.querySelector(".words").textContent = `, ${words(counts, lecture.steps)}`;
        ring.title = words(counts, lecture.steps);
      }
      paintRow(lecture, counts);
    }
    const percent = all === 0 ? 0 : done === all ? 100 : Math.min(99, Math.ceil(100 * done / all));
    document.querySelectorAll(".percent").forEach(element => { element.textContent = done > 0 ? `${percent} %` : ""; });
    dialog.querySelector(".show-all").checked = state.showAll;
    paintFirstPage(state, done, percent);
  }

  function paintRow(lecture, counts) {
    const row = [...dialog.querySelectorAll("tr[data-lecture]")].find(row => row.dataset.lecture === lecture.name);
    for (const cell of row.querySelectorAll("[data-part]")) {
      const part = cell.dataset.part;
      cell.textContent = lecture.steps[part] > 0 ? `${counts[part]} of ${lecture.steps[part]}` : "–";
    }
  }

  function paintFirstPage(state, done, percent) {
    const resume = document.querySelector(".resume");
    if (!resume) return;
    const lecture = lectures.find(lecture => lecture.name === state.last?.lecture);
    resume.hidden = done === 0 && !lecture;
    resume.querySelector(".course-bar").value = percent;
    resume.querySelector(".course-said").textContent = `You have completed ${percent} % of the course.`;
    const link = resume.querySelector(".go-on");
    const { section, title } = lecture ? state.last : {};
    link.href = lecture ? lecture.link.getAttribute("href") + (section ? `#${encodeURIComponent(section)}` : "") : "#map";
    link.textContent = lecture ? `Continue where you left off: ${titleOf(lecture)}${title ? `, “${title}”` : ""}` : "Continue";
  }

  addEventListener("workbook:progress", paint);
  paint();
})();
