import { h } from "../Player/markup.js";
import { views } from "./pen.js";

// The views of ControlViews.cs.
// A button makes a move, or it `sets` an input: that is a pair of the input's name and a value.
views.button = ({ text, isPrimary, isSmall, move, sets }, pen) => {
  const isDisabled = pen.isOnlyForReading ? move !== pen.stage.picture.wanted : !move && !sets;
  const attributes = {
    type: "button", class: `sg-button${isPrimary ? " sg-primary" : ""}${isSmall ? " sg-minor" : ""}`,
    "aria-disabled": isDisabled && "true",
    // The pen adds these to a view with a move, but a real button needs neither.
    role: null, onkeydown: null,
  };
  if (sets) attributes.onclick = () => pen.set(sets[0], sets[1]);
  return h("button", attributes, text);
};

views.textInput = ({ input, label, value }, pen) => h("label", { class: "sg-field" }, h("b", {}, label),
  h("textarea", {
    rows: 3, spellcheck: "false", value: pen.input(input) ?? value, disabled: pen.isOnlyForReading,
    // An input method, as for Chinese, is not disturbed while it composes a word.
    oninput: event => {
      if (!event.isComposing) pen.set(input, event.target.value);
    },
    oncompositionend: event => pen.set(input, event.target.value),
  }));

views.slider = ({ input, label, value, least, choices, keepsMoves }, pen) => {
  const chosenValue = Number(pen.input(input) ?? value);
  const valueText = choices[chosenValue - least];
  return h("label", { class: "sg-field" }, h("b", {}, label), h("span", {}, valueText), h("input", {
    type: "range", min: least, max: least + choices.length - 1, value: chosenValue, "aria-valuetext": valueText,
    disabled: pen.isOnlyForReading,
    oninput: event => pen.set(input, event.target.value, Boolean(keepsMoves)),
  }));
};
