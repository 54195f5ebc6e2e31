import { followChoice } from "../../Stages/Channel/channel.js";
import { button, setText, tag } from "../../Stages/Player/markup.js";

// One proposal. Its answer and its run stay hidden until the reader has decided.
export class ProposalQuestion {
  isDecided = false;

  constructor(root, number, channel) {
    this.root = root;
    this.number = number;
    this.channel = channel;
    this.questionKey = { id: root.dataset.question, version: root.dataset.version };
    this.title = root.querySelector(".cl-title");
    this.title.tabIndex = -1;
    // This proposal's button in the row of all proposals.
    this.step = tag("button", { type: "button" });
    this.choices = [...root.parentElement.querySelectorAll("[data-choice]")].map(template => this.makeChoice(template));
    this.feedback = tag("p", { class: "cl-text cl-said", role: "status" });
    this.actions = tag("div", { class: "cl-actions" },
      button("Try again", () => this.askAgain(), { class: "cl-again" }));

    const answer = root.querySelector(".cl-answer");
    const question = "What does this change do?";
    const choices = tag("div", { class: "cl-choices", role: "group", "aria-label": question },
      tag("strong", { "aria-hidden": "true" }, question), ...this.choices);
    root.querySelector(".cl-fold").replaceWith(choices, this.feedback, answer);
    answer.append(this.actions);
    this.offerRun(root.querySelector(".cl-code").dataset);
    followChoice(channel, this.questionKey, choice => this.showChoice(choice?.[0]));
  }

  makeChoice(template) {
    const value = template.dataset.choice;
    const choice = button("", () => this.decide(value), { value });
    choice.append(tag("span", {}, ...template.cloneNode(true).childNodes), tag("span", { class: "cl-mark" }));
    return choice;
  }

  // An output in an editor can't run cells, so it says how to do that.
  offerRun({ old, replacement }) {
    if (this.channel.isOnlyForReading) return;
    if (!this.channel.runEdit) {
      const advice = "To see it run, make this change in the notebook's “Build it”, and run that cell and its check.";
      return this.actions.before(tag("p", { class: "cl-text cl-note" }, advice));
    }
    const place = tag("div", { class: "cl-played" });
    this.actions.prepend(button("Run it", () => this.channel.runEdit(old, replacement, place)));
    this.actions.after(place);
  }

  decide(choice) {
    if (this.isDecided) return;
    this.channel.noteAnswer?.(this.questionKey, [choice], choice === this.root.dataset.answer);
    this.showChoice(choice);
  }

  askAgain() {
    this.showChoice(undefined);
    this.choices[0].focus();
  }

  showChoice(chosenValue) {
    const rightValue = this.root.dataset.answer;
    this.isDecided = this.choices.some(({ value }) => value === chosenValue);
    this.root.classList.toggle("cl-decided", this.isDecided);
    const hueOf = value => {
      if (!this.isDecided) return "";
      if (value === rightValue) return "good";
      return value === chosenValue ? "bad" : "";
    };
    for (const choice of this.choices) {
      choice.setAttribute("aria-disabled", String(this.isDecided));
      choice.setAttribute("aria-pressed", String(choice.value === chosenValue));
      choice.dataset.hue = hueOf(choice.value);
      setText(choice.lastChild, { good: "✓ correct", bad: "✗ your guess" }[choice.dataset.hue] ?? "");
    }

    const hue = hueOf(chosenValue);
    const verdict = { good: "You were right.", bad: "Not quite." }[hue] ?? "";
    setText(this.feedback, verdict);
    setText(this.step, { good: "✓", bad: "✗" }[hue] ?? String(this.number));
    this.step.dataset.hue = hue;
    this.step.title = this.questionKey.id;
    this.step.setAttribute("aria-label", `${this.number}. ${this.questionKey.id}. ${verdict}`);
  }
}
