import { tag } from "../Stages/markup.js";

// A field for a few lines of code, where the site's editor is not at hand. It has the options and
// the methods of that editor's field (code-field.js in Workbook.Site) that own-edit.js needs.
export class PlainLines {
  constructor({ text, label, firstLine, onChange, onRun }) {
    this.firstLine = firstLine;
    // The area lies over an unseen copy of its text, which has the line numbers and sets the height.
    this.copy = tag("div", { class: "cl-code", "aria-hidden": "true" });
    this.area = tag("textarea", {
      "aria-label": label, spellcheck: "false", autocapitalize: "off", autocomplete: "off", autocorrect: "off",
      oninput: () => {
        this.paint();
        onChange();
      },
      onkeydown: event => {
        if (event.key !== "Enter" || !(event.ctrlKey || event.metaKey)) return;
        event.preventDefault();
        event.stopPropagation();
        onRun();
      },
    });
    this.box = tag("div", { class: "cl-editor" }, this.copy, this.area);
    this.write(text);
  }

  text() { return this.area.value; }

  focus() { this.area.focus(); }

  write(text) {
    this.area.value = text;
    this.paint();
  }

  mark(kind, lines) {
    [...this.copy.children].forEach((row, place) =>
      row.classList.toggle(`cl-${kind}`, lines.some(({ line }) => line === place + 1)));
  }

  paint() {
    this.copy.replaceChildren(...this.text().split("\n").map((line, place) =>
      tag("div", { class: "cl-line", "data-line": this.firstLine + place }, tag("code", {}, line))));
  }
}
