import { downloadNotices } from "./download-views.js";
import { downloads } from "./downloads.js";
import { element, siteFolder } from "./element.js";
import { daysUntilDue, dueQuestions, newQuestions, shuffled, standingOf, studyDay } from "./leitner.js";
import { mastery } from "./mastery.js";
import { offline } from "./offline.js";
import { announceOutputs, inDays, PracticeCard } from "./practice-card.js";
import { loadQuestion } from "./practice-questions.js";
import { courseKey } from "./shared-storage.js";

// The page Practice (PracticeDocument.razor). A round asks one question at a time. An exam shows
// all at once, and its answers come at the end.
(async function practice() {
  const roundLength = 10, examLength = 20, key = courseKey("workbook.round.v1");
  const page = document.querySelector(".practice"), place = page.querySelector(".round"), examChoice = page.querySelector(".exam-choice");
  const lectures = () => mastery.lectures().filter(lecture => lecture.pack), begun = () => lectures().filter(lecture => lecture.isBegun);
  const begunQuestions = () => begun().flatMap(lecture => lecture.questions);
  const due = () => dueQuestions(begunQuestions(), studyDay());
  const action = (text, onclick, kind = "") => Object.assign(element("button", { type: "button", class: kind }, text), { onclick });
  const actions = (...content) => element("p", { class: "actions" }, ...content);
  const heading = text => element("h2", { tabindex: "-1" }, text), sentence = text => element("p", {}, text);
  const dots = standings => element("span", { class: "dots", "aria-hidden": "true" },
    ...standings.map(standing => element("i", { class: standing }, { missed: "✗", new: "" }[standing] ?? "✓")));
  const score = () => `You got ${cards.filter(card => card.isRight).length} of ${cards.length} right`;
  const isTouched = turn => turn.isChecked || turn.choice.length > 0;
  let round = null, cards = [];

  // Each tab has a round of its own, which outlasts a reload and a visit to a lecture.
  function keep() {
    try { sessionStorage.setItem(key, JSON.stringify(round)); } catch { /* the answers themselves are kept elsewhere */ }
  }

  function keptRound() {
    try {
      const kept = JSON.parse(sessionStorage.getItem(key)), all = lectures().flatMap(lecture => lecture.questions);
      // The site may have changed since.
      const turns = kept.turns.flatMap(turn => all.filter(question => ["lecture", "id", "version"].every(part => question[part] === turn[part]))
        .map(({ pack }) => ({ ...turn, pack, choice: [...turn.choice] })));
      const isOpen = kept.isExam ? turns.some(turn => !turn.isChecked || kept.day === studyDay())
        : kept.day === studyDay() && turns.some(isTouched) && turns.some(turn => !turn.isPast);
      return isOpen ? { ...kept, turns } : null;
    } catch {
      return null;
    }
  }

  const roundOf = (questions, isExam) => ({ isExam, day: studyDay(), turns: questions.map(question => ({ ...question, choice: [] })) });
  const nextRound = () => roundOf(due().slice(0, roundLength), false);

  // The lectures take turns, so a long one does not crowd out the others.
  function examOf(chosen) {
    const ranked = shuffled(chosen).flatMap(lecture => shuffled(lecture.questions).map((question, rank) => ({ question, rank })));
    return roundOf(shuffled(ranked.sort((a, b) => a.rank - b.rank).slice(0, examLength).map(({ question }) => question)), true);
  }

  // Offline, a lecture that has changed may be missing. A round goes on without it.
  async function load({ turns, isExam }) {
    const all = turns.map(async turn => [turn, await loadQuestion(turn)]);
    const some = (await Promise.allSettled(all)).flatMap(result => result.status === "fulfilled" ? [result.value] : []);
    return some.length > 0 && !isExam ? some : Promise.all(all);
  }

  // All questions are loaded first, so that the next one appears at once.
  async function begin(next, takesFocus = true) {
    round = next;
    show(heading("Loading the questions…"));
    if (takesFocus) focus("h2");
    const loaded = await downloadNotices.insist("the questions", () => load(next));
    if (round !== next) return;
    cards = loaded.map(([turn, question], index) => new PracticeCard(turn, question, index + 1, round.isExam));
    round.turns = cards.map(card => card.turn);
    page.classList.toggle("exam", round.isExam);
    keep();
    if (round.isExam) showExam();
    else showNext();
    if (takesFocus) focus("h2");
  }

  function show(...content) {
    place.replaceChildren(...content);
    announceOutputs(place);
  }

  function focus(selector) {
    (place.querySelector(selector) ?? place.querySelector("h2")).focus({ preventScroll: true });
    scrollTo({ top: 0, behavior: "instant" });
  }

  function showNext() {
    const card = cards.find(each => !each.turn.isPast);
    if (!card) return showEnd();
    const { turn } = card, label = () => !turn.isChecked ? "Check" : card === cards.at(-1) ? "Finish" : "Next question";
    const main = element("button", { class: "primary" }, label()), marks = () => dots(cards.map(each => each.standing));
    const why = !turn.answer ? "new" : turn.answer.box === 0 ? "you missed this one" : "do you still know it?";
    show(element("header", {}, heading(`Question ${cards.indexOf(card) + 1} of ${cards.length} · ${why}`), marks()), card.root);
    const giveUp = action("I don't know", () => {
      turn.choice = [];
      card.root.reset();
      check();
    });
    card.actions.append(main, turn.isChecked ? "" : giveUp);
    if (turn.isChecked) card.reveal();
    // A double click or a held key must not skip the answer.
    card.actions.onclick = event => { if (event.detail > 1) event.preventDefault(); };
    card.root.onkeydown = event => { if (event.repeat && event.key === "Enter") event.preventDefault(); };
    card.root.addEventListener("submit", () => turn.isChecked ? goOn() : card.isAnswered ? check() : remind());

    function remind() {
      card.result.replaceChildren(sentence("Choose an answer first."));
      card.result.scrollIntoView({ block: "nearest" });
    }

    function check() {
      giveUp.remove();
      card.check(!card.isAnswered);
      keep();
      main.textContent = label();
      place.querySelector(".dots").replaceWith(marks());
      main.focus({ preventScroll: true });
      card.result.firstChild.scrollIntoView({ block: "center" });
    }

    function goOn() {
      turn.isPast = true;
      keep();
      showNext();
      focus("h3");
    }
  }

  function showEnd() {
    if (begun().length === 0) {
      return show(heading("Begin with a lecture"),
        sentence("This page brings back the questions that you have answered in the lectures, ten at a time. The ones that you missed come first."),
        actions(element("a", { class: "begin", href: [...mastery.links.values()][0].href }, "Begin the course")));
    }
    const onward = due().length > 0 ? action("Another round", () => begin(nextRound()), "primary")
      : element("a", { href: "index.html#map" }, "Choose your next lecture");
    const untried = newQuestions(begunQuestions()).slice(0, roundLength);
    const more = untried.length > 0 ? action("Try new questions from your lectures", () => begin(roundOf(untried, false))) : "";
    show(heading(cards.length > 0 ? score() : "Nothing is due today"), dots(cards.map(card => card.standing)),
      sentence(describeWait()), actions(onward, more));
  }

  function describeWait() {
    const left = due().length;
    if (left > 0) return `${left} ${left === 1 ? "question is" : "questions are"} waiting.`;
    const waits = begunQuestions().filter(({ answer }) => answer).map(({ answer }) => daysUntilDue(answer, studyDay()));
    if (waits.length > 0) return `The next question comes back ${inDays(Math.min(...waits))}.`;
    return "A question comes back here once you have answered it below a lecture's opening.";
  }

  function showExam() {
    const title = heading(`Before an exam: ${cards.length} ${cards.length === 1 ? "question" : "questions"}`);
    const answerKey = element("section", { class: "answer-key" }, element("h2", {}, "The answers"), element("ol", {}, ...cards.map(card => card.key)));
    const leave = action("Leave the exam", () => {
      if (cards.every(card => card.turn.isChecked || !card.isAnswered) || confirm("Leave without checking your answers?")) begin(nextRound());
    });
    const handIn = action("Check my answers", () => {
      finish(card => card.check());
      focus("h2");
    }, "primary");
    function finish(open) {
      for (const card of cards) card.result.removeAttribute("aria-live");
      cards.forEach(open);
      round.day = studyDay();
      keep();
      title.textContent = score();
      title.after(dots(cards.map(card => card.standing)));
      handIn.replaceWith(action("Back to practice", () => begin(nextRound())));
      answerKey.remove();
    }
    show(title, actions(action("Print", () => dispatchEvent(new Event("workbook:print"))), leave), ...cards.map(card => card.root), actions(handIn), answerKey);
    if (cards[0].turn.isChecked) finish(card => card.reveal());
  }

  function showLectures() {
    const list = page.querySelector(".mastery ul");
    list.replaceChildren(...begun().map(({ title, href, counted, known, right, missed }) => {
      const counts = { "to try again": missed, known, "right once": right - known, "not tried yet": counted.length - right - missed };
      return element("li", {}, element("a", { href }, title), dots(counted.map(({ answer }) => standingOf(answer))),
        Object.entries(counts).filter(([, count]) => count > 0).map(([words, count]) => `${count} ${words}`).join(" · "));
    }));
    list.parentElement.hidden = !list.hasChildNodes();
  }

  function offerExam() {
    const boxes = lectures().map(({ title, isBegun }) => {
      const box = Object.assign(element("input", { type: "checkbox" }), { checked: isBegun });
      examChoice.querySelector("fieldset").append(element("label", {}, box, title));
      return box;
    });
    examChoice.hidden = false;
    examChoice.querySelector(".all").onclick = () => boxes.forEach(box => { box.checked = true; });
    examChoice.onsubmit = event => {
      event.preventDefault();
      const chosen = lectures().filter((_, index) => boxes[index].checked);
      examChoice.querySelector("[role=alert]").textContent = chosen.length > 0 ? "" : "Choose at least one lecture.";
      if (chosen.length > 0) begin(examOf(chosen));
    };
  }

  // Tomorrow's round may come from any lecture that the reader has begun.
  async function storeForOffline() {
    const scripts = await downloads.load(begun().map(lecture => lecture.pack)), html = scripts.map(script => script.html).join();
    const plotly = /class="(wb-|output )figure"/.test(html) && document.querySelector("script[data-address]")?.dataset.address;
    const files = offline.namedIn(`${html} ${plotly}`).filter(url => url.startsWith(siteFolder));
    if (await offline.keep("practice-files", files) && scripts.length > 0)
      page.querySelector(".mastery").append(element("p", { class: "is-stored" }, "These questions are stored on your device, so they also work offline."));
  }

  history.scrollRestoration = "manual";
  await downloadNotices.insist("the questions", mastery.load);
  showLectures();
  offerExam();
  place.addEventListener("change", keep);
  // Another tab or a file may change what is due before the reader has begun this round.
  const dueNow = () => begun().map(lecture => `${lecture.name} ${lecture.due}`).join();
  let dueBefore = dueNow();
  addEventListener("workbook:progress", () => {
    showLectures();
    if (dueNow() !== dueBefore && !round.isExam && !round.turns.some(isTouched)) begin(nextRound(), false);
    dueBefore = dueNow();
  });
  document.addEventListener("visibilitychange", () => {
    if (!round.isExam && round.day !== studyDay()) begin(nextRound(), false);
  });
  await begin(keptRound() ?? nextRound(), false);
  if (offline.isOn && !navigator.connection?.saveData) await storeForOffline().catch(() => { /* the next visit tries again */ });
})();
