import { button, setText, tag } from "../Stages/markup.js";
import { Judging } from "./judging.js";

// The editor of one excerpt, and what the library says about the edit. Only the reader's press on
// Judge runs an edit. One that was kept, or that came with a file of progress, is only shown.
export class OwnEdit {
  constructor(excerpt, channel) {
    this.channel = channel;
    this.place = excerpt.dataset.place;
    this.key = excerpt.dataset.key;
    this.source = excerpt.querySelector(".cl-code");
    this.firstLine = Number(this.source.firstElementChild.dataset.line);
    this.original = [...this.source.children].map(line => line.textContent).join("\n");
    this.title = excerpt.querySelector(".cl-title").textContent;
    this.opener = button("Edit these lines", () => { this.open(this.original); this.field.focus(); });
    excerpt.querySelector(".cl-head").append(this.opener);
    const kept = channel.kept?.(this.key);
    if (kept) this.open(kept);
  }

  open(text) {
    // The field lies over an unseen copy of its text, which has the line numbers and sets the height.
    this.copy = tag("div", { class: "cl-code", "aria-hidden": "true" });
    this.field = tag("textarea", {
      "aria-label": `${this.title}: lines ${this.firstLine} and on`, spellcheck: "false", autocapitalize: "off",
      autocomplete: "off", autocorrect: "off", maxlength: 8000,
      oninput: () => this.change(), onkeydown: event => this.press(event),
    });
    this.field.value = text;
    this.main = button("Judge", () => this.act(), { class: "cl-primary" });
    this.restorer = button("", () => this.restore());
    this.status = tag("span", { role: "status" });
    this.count = tag("span", { class: "cl-count" });
    this.meter = tag("progress", { "aria-label": "Progress", hidden: true });
    this.result = tag("div", { class: "cl-result" });
    this.source.replaceWith(
      tag("div", { class: "cl-editor" }, this.copy, this.field),
      tag("div", { class: "cl-actions" }, this.main, this.restorer, this.meter, this.status, this.count), this.result);
    this.opener.remove();
    this.change();
  }

  press(event) {
    if (event.key !== "Enter" || !(event.ctrlKey || event.metaKey)) return;
    event.preventDefault();
    event.stopPropagation();
    if (!this.judging?.isBusy) this.act();
  }

  change() {
    const text = this.field.value, isChanged = text !== this.original;
    this.copy.replaceChildren(...text.split("\n").map((line, place) =>
      tag("div", { class: "cl-line", "data-line": this.firstLine + place }, tag("code", {}, line))));
    this.channel.keep?.(this.key, isChanged ? text : null);
    setText(this.restorer, isChanged ? "Restore the original" : "Bring my edit back");
    this.restorer.hidden = !isChanged && !this.putAside;
    this.judging?.forget();
    this.judging = null;
    this.result.classList.add("cl-stale");
    this.show({ status: this.result.hasChildNodes() ? "The result below is for your previous edit." : "" });
  }

  restore() {
    const text = this.field.value;
    if (text !== this.original) this.putAside = text;
    this.field.value = text === this.original ? this.putAside : this.original;
    this.change();
  }

  act() {
    if (this.judging?.isBusy) return this.judging.stop();
    if (this.field.value === this.original) return this.show({ status: "Change something first." });
    if (!this.judging?.canGoOn) {
      this.result.replaceChildren();
      this.shownHtml = null;
      this.result.classList.remove("cl-stale");
      this.judging = new Judging(this.channel, this.place, this.field.value, news => this.show(news));
    }
    this.judging.goOn();
  }

  // A screen reader hears the status, but not the count, which changes all the time.
  show({ status = "", count = "", share = null, verdict = null }) {
    const { isBusy, canGoOn } = this.judging ?? {};
    setText(this.main, isBusy ? "Stop" : canGoOn ? "Keep looking" : "Judge");
    const heard = verdict && !isBusy ? [tag("span", { class: "cl-unseen" }, ` ${verdict.headline}`)] : [];
    if (heard.length > 0) this.status.replaceChildren(status, ...heard);
    else setText(this.status, status);
    setText(this.count, count);
    this.meter.hidden = !isBusy;
    if (share === null) this.meter.removeAttribute("value");
    else this.meter.value = share;
    if (!verdict || verdict.html === this.shownHtml) return;

    this.shownHtml = verdict.html;
    this.result.innerHTML = verdict.html;
    for (const line of verdict.lines) this.copy.children[line - this.firstLine]?.classList.add("cl-error");
  }
}
