import { answers } from "./answers.js";
import { element } from "./element.js";
import { daysUntilDue, shuffled, studyDay } from "./leitner.js";
import { mastery } from "./mastery.js";

export const inDays = days => days === 1 ? "tomorrow" : `in ${days} days`;

// Tells the page's other scripts about new pictures, figures and formulas.
export function announceOutputs(place) {
  place.dispatchEvent(new Event("workbook:added", { bubbles: true }));
  dispatchEvent(new CustomEvent("workbook:output", { detail: [...place.querySelectorAll(".output")] }));
}

// One question on the page Practice. `turn` is what a round keeps of it: { lecture, id, version,
// order, choice, isChecked, counts }. `question` comes from practice-questions.js.
export class PracticeCard {
  constructor(turn, question, number, isExam = false) {
    this.isExam = isExam;
    this.turn = turn;
    this.question = question;
    if (!question.keepsOrder) this.shuffleChoices();
    this.inputs = question.choices.map(({ value }) => Object.assign(element("input", {}),
      { type: question.isMultiple ? "checkbox" : "radio", name: "choice", value, checked: turn.choice.includes(value) }));
    this.labels = question.choices.map(({ words }, place) => element("label", { class: "choice" },
      this.inputs[place], element("b", { class: "letter" }, this.letter(place)), words, element("span", { class: "mark" })));
    this.heading = element("h3", { tabindex: "-1" }, isExam ? `${number}. ` : "",
      mastery.links.get(turn.lecture).title, element("span", {}, question.section));
    this.result = element("div", { class: "result", "aria-live": "polite" });
    this.actions = element("p", { class: "actions" });
    this.root = element("form", { class: "practice-card", "data-id": turn.id, "data-of": turn.lecture }, this.heading, ...question.asked,
      element("fieldset", { class: "choices" }, element("legend", { class: "visually-hidden" }, `Your answer to question ${number}`), ...this.labels),
      this.result, this.actions);
    this.root.onsubmit = event => event.preventDefault();
    for (const input of this.inputs) {
      // A disabled box would be too pale to show the reader's choice.
      input.onclick = event => { if (turn.isChecked) event.preventDefault(); };
      input.onchange = () => { turn.choice = this.inputs.filter(each => each.checked).map(each => each.value); };
    }
  }

  // The turn keeps the order, so a printed exam still fits the page after a reload.
  shuffleChoices() {
    const { turn, question: { choices } } = this;
    turn.order ??= shuffled(choices.map(({ value }) => value));
    choices.sort((a, b) => turn.order.indexOf(a.value) - turn.order.indexOf(b.value));
  }

  letter(place) { return place < 26 ? String.fromCharCode(65 + place) : String(place + 1); }

  get isAnswered() { return this.turn.choice.length > 0; }

  get isRight() {
    const isMistake = ({ value, isRight }) => this.turn.choice.includes(value) ? isRight === false : this.question.isMultiple && isRight;
    return this.isAnswered && !this.question.choices.some(isMistake);
  }

  get standing() { return !this.turn.counts ? "new" : this.isRight ? "right" : "missed"; }

  // A blank in an exam is no miss, because the reader may have answered on paper.
  check(hasGivenUp = false) {
    const { turn } = this;
    Object.assign(turn, { isChecked: true, counts: this.isAnswered || hasGivenUp });
    if (turn.counts) answers.note(turn.lecture, turn, turn.choice, this.isRight, { isPractice: true });
    this.reveal();
  }

  // The card must be in the page by now, because pictures measure their room.
  reveal() {
    const { question, turn } = this;
    question.choices.forEach(({ value, reason, isRight }, place) => {
      const label = this.labels[place], isChosen = turn.choice.includes(value);
      const [look, words] = isRight && question.isMultiple && !isChosen ? ["wrong", "✗ missed"]
        : isRight ? ["right", "✓ correct"]
        : !isChosen ? ["", ""]
        : isRight === false ? ["wrong", "✗ your answer"] : ["", "✓ also fine"];
      label.className = `choice ${look}`;
      label.querySelector(".mark").textContent = words;
      label.append(reason ?? "");
      this.inputs[place].setAttribute("aria-disabled", "true");
    });
    this.result.replaceChildren(element("p", { class: "said" }, this.verdict), ...question.explanation);
    this.actions.append(element("a", { href: question.href }, "Read this section"));
    // Twenty open runs would bury an exam's mistakes.
    const isFolded = this.isExam && this.standing !== "missed" && !question.isMultiple && question.run[0].hasChildNodes();
    const run = isFolded ? [element("details", {}, element("summary", {}, "See the run"), ...question.run)] : question.run;
    announceOutputs(this.root.insertBefore(element("div", { class: "shown-run" }, ...run), this.actions));
  }

  get verdict() {
    if (!this.turn.counts) return "You gave no answer.";
    const answer = answers.to(this.turn.lecture, this.turn), days = answer ? daysUntilDue(answer, studyDay()) : 0;
    return `${this.isRight ? "Right. " : this.isAnswered ? "Not quite. " : ""}This question comes back ${days > 0 ? inDays(days) : "in your next round"}.`;
  }

  // Its entry among the answers at the end of a printed exam.
  get key() {
    const { choices, explanation, isMultiple } = this.question;
    const letters = wanted => choices.flatMap(({ isRight }, place) => isRight === wanted ? this.letter(place) : []).join(", ");
    const reason = isMultiple ? null : choices.find(({ isRight }) => isRight).reason;
    return element("li", {}, element("b", {}, letters(true)), letters(undefined) && ` (${letters(undefined)} is fine, too)`, ". ",
      [reason, ...explanation].map(node => node?.textContent).join(" "));
  }
}
