import { answers, questionOf } from "./answers.js";
import { fragmentId, writeText } from "./element.js";
import { progress } from "./progress-store.js";
import { courseKey } from "./shared-storage.js";

(function predictions() {
  // The reader picks or writes a guess, and the result is uncovered. One click or key uncovers it
  // without a guess.
  const covers = window.workbookCovers;
  const boxes = [...document.querySelectorAll(".prediction[data-cell]")];
  const paints = new Map();
  const linked = new Set();
  takeOver(boxes);
  for (const box of boxes) prepare(box);

  function keptOf(cell) {
    return progress.read().lectures[progress.page]?.predictions[cell] ?? { pick: null, text: "", shown: false, at: 0 };
  }

  function keepFor(cell, change) {
    const prediction = { ...keptOf(cell), ...change, at: Date.now() };
    progress.update(state => { progress.lecture(state, progress.page).predictions[cell] = prediction; });
  }

  function prepare(box) {
    const cell = box.dataset.cell;
    const answer = Number(box.dataset.answer) || null;
    const picks = [...box.querySelectorAll("input[type=radio]")];
    const text = box.querySelector("textarea");
    const reveal = box.querySelector(".reveal");
    const until = box.querySelector(".until");
    const kept = () => keptOf(cell), keep = change => keepFor(cell, change);
    const isDone = () => kept().shown || (!reveal && kept().pick !== null);
    const picked = () => Number(picks.find(pick => pick.checked)?.value) || null;

    function commit() {
      const pick = picked();
      if (answer !== null && pick !== null) answers.note(progress.page, questionOf(box), [String(pick)], pick === answer);
      keep({ pick, shown: true });
      uncover(cell);
    }

    let wasDone = false;
    function paint() {
      const { pick, text: guess } = kept();
      const done = isDone();
      if (done || wasDone) picks.forEach(input => { input.checked = Number(input.value) === pick; });
      if (text && document.activeElement !== text) text.value = guess;
      for (const input of picks) {
        const [value, choice] = [Number(input.value), input.closest(".choice")];
        const isRight = done && value === answer;
        const isWrong = done && answer !== null && value === pick && pick !== answer;
        choice.classList.toggle("right", isRight);
        choice.classList.toggle("wrong", isWrong);
        writeText(choice.querySelector(".mark"), isRight ? "✓ correct" : isWrong ? "✗ your guess" : "");
        if (reveal) input.setAttribute("aria-disabled", String(done));
      }
      if (reveal) {
        writeText(reveal, done ? "Hide the answer and try again" : "Show what happens");
        reveal.hidden = !done && covers.isOpen(cell);
        until.hidden = covers.isOpen(cell);
      }
      if (done) covers.tell(cell);
      else covers.untell(cell);
      writeText(box.querySelector(".said"), done ? said(pick, guess) : "");
      wasDone = done;
    }

    function said(pick, guess) {
      if (answer !== null && pick !== null) return pick === answer ? "You were right." : box.querySelector(".reason") ? "Not quite." : "Not quite. Can you say why?";
      return pick !== null || guess.trim() !== "" ? "Compare your guess with what happens." : "You skipped this prediction.";
    }

    // The arrow keys only move through the choices. Space, Enter or the button picks one.
    let isWalking = false;
    box.querySelector(".choices")?.addEventListener("keydown", event => {
      isWalking = event.key.startsWith("Arrow");
      if (event.key !== "Enter" || !event.target.matches("input")) return;
      event.preventDefault();
      if (picked() && !isDone()) commit();
    });
    for (const pick of picks) {
      pick.addEventListener("click", event => {
        if (reveal && isDone()) event.preventDefault();
        else if (!isWalking) commit();
        isWalking = false;
      });
      pick.addEventListener("keydown", event => { if (event.key === " " && pick.checked && !isDone()) commit(); });
    }
    reveal?.addEventListener("click", () => {
      if (!isDone()) return commit();
      linked.delete(cell);
      keep({ pick: null, shown: false });
    });
    text?.addEventListener("input", () => keep({ text: text.value }));
    paints.set(cell, paint);
    paint();
  }

  function uncover(cell) {
    covers.open(cell);
    paints.get(cell)?.();
    // Content that was drawn while hidden now measures its width again.
    dispatchEvent(new Event("resize"));
    document.querySelectorAll(`.covered[data-of="${cell}"] .js-plotly-plot`).forEach(plot => window.Plotly?.Plots.resize(plot));
  }

  // A link into covered content uncovers it. So does a link to a step of a covered replay.
  function follow() {
    const id = fragmentId(location.hash);
    if (!id) return;
    const target = document.getElementById(id) ?? [...document.querySelectorAll(".covered [id]")].find(element => id.startsWith(element.id + "-"));
    const cell = target?.closest(".covered")?.dataset.of;
    if (!cell || covers.isOpen(cell)) return;
    linked.add(cell);
    uncover(cell);
  }
  addEventListener("hashchange", follow);
  follow();

  addEventListener("workbook:progress", () => {
    const state = progress.read();
    covers.showAll(state.showAll);
    for (const [cell, paint] of paints) {
      if (state.lectures[progress.page]?.predictions[cell]?.shown || linked.has(cell)) covers.open(cell);
      else covers.close(cell);
      paint();
    }
  });

  // A pick is forgotten when its question has changed.
  for (const box of boxes) {
    const { cell } = box.dataset, old = answers.read().lectures[progress.page]?.[cell];
    if (old && !answers.to(progress.page, questionOf(box)) && keptOf(cell).pick !== null) keepFor(cell, { pick: null, shown: false });
  }

  // Older pages kept a guess under its place on the page.
  function takeOver(boxes) {
    try {
      boxes.forEach((box, index) => {
        const old = courseKey(`workbook.answer.${location.pathname.split("/").pop()}.${index}`);
        const text = localStorage.getItem(old);
        if (text === null) return;
        if (text.trim()) progress.update(state => {
          const all = progress.lecture(state, progress.page).predictions;
          all[box.dataset.cell] ??= { pick: null, text, shown: false, at: 0 };
        });
        if (progress.isKept()) localStorage.removeItem(old);
      });
    } catch { /* nothing is kept where the browser forbids it */ }
  }
})();
