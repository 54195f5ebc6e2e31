import { button, setText, tag } from "../../Stages/Player/markup.js";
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
    this.editButton = button("Edit these lines", () => {
      this.openEditor(this.original);
      this.field.focus();
    });
    excerpt.querySelector(".cl-head").append(this.editButton);
    channel.watchSaved(() => this.loadSavedEdit(excerpt));
    this.loadSavedEdit(excerpt);
  }

  // Shows the stored edit. It saves nothing, because another tab may have a newer text by then.
  loadSavedEdit(excerpt) {
    const savedText = this.channel.load(this.key) ?? this.original;
    if (savedText === (this.field?.text() ?? this.original)) return;
    excerpt.closest("details").open = true;
    if (!this.field) return this.openEditor(savedText);
    this.field.write(savedText);
    this.showChange();
  }

  openEditor(text) {
    const options = {
      text, label: `${this.title}: lines ${this.firstLine} and on`, firstLine: this.firstLine,
      onChange: () => this.saveChange(), onRun: () => { if (!this.judging?.isBusy) this.judgeOrStop(); },
    };
    this.field = this.channel.codeField(options);
    this.mainButton = button("Judge", () => this.judgeOrStop(), { class: "cl-primary" });
    this.restoreButton = button("", () => this.toggleOriginal());
    this.status = tag("span", { role: "status" });
    this.count = tag("span", { class: "cl-count" });
    this.meter = tag("progress", { "aria-label": "Progress", hidden: true });
    this.result = tag("div", { class: "cl-result" });
    this.source.replaceWith(
      this.field.box,
      tag("div", { class: "cl-actions" }, this.mainButton, this.restoreButton, this.meter, this.status, this.count),
      this.result);
    this.editButton.remove();
    this.showChange();
  }

  saveChange() {
    const text = this.field.text();
    this.channel.save(this.key, text === this.original ? null : text);
    this.showChange();
  }

  showChange() {
    const isChanged = this.field.text() !== this.original;
    this.field.mark("wrong", []);
    setText(this.restoreButton, isChanged ? "Restore the original" : "Bring my edit back");
    this.restoreButton.hidden = !isChanged && !this.discardedEdit;
    this.judging?.forget();
    this.judging = null;
    this.result.classList.add("cl-stale");
    this.showUpdate({ status: this.result.hasChildNodes() ? "The result below is for your previous edit." : "" });
  }

  toggleOriginal() {
    const text = this.field.text();
    if (text !== this.original) this.discardedEdit = text;
    this.field.write(text === this.original ? this.discardedEdit : this.original);
    this.saveChange();
  }

  judgeOrStop() {
    if (this.judging?.isBusy) return this.judging.stop();
    if (this.field.text() === this.original) return this.showUpdate({ status: "Change something first." });
    if (!this.judging?.canGoOn) {
      this.result.replaceChildren();
      this.shownHtml = null;
      this.result.classList.remove("cl-stale");
      this.judging = new Judging(this.channel, this.place, this.field.text(), update => this.showUpdate(update));
    }
    this.judging.goOn();
  }

  // A screen reader hears the status, but not the count, which changes all the time.
  showUpdate({ status = "", count = "", share = null, verdict = null }) {
    const { isBusy, canGoOn } = this.judging ?? {};
    if (isBusy) setText(this.mainButton, "Stop");
    else setText(this.mainButton, canGoOn ? "Keep looking" : "Judge");
    if (verdict && !isBusy) {
      const spokenHeadline = tag("span", { class: "cl-unseen" }, ` ${verdict.headline}`);
      this.status.replaceChildren(status, spokenHeadline);
    } else {
      setText(this.status, status);
    }
    setText(this.count, count);
    this.meter.hidden = !isBusy;
    if (share === null) this.meter.removeAttribute("value");
    else this.meter.value = share;
    if (!verdict || verdict.html === this.shownHtml) return;

    this.shownHtml = verdict.html;
    this.result.innerHTML = verdict.html;
    this.field.mark("wrong", verdict.lines.map(line => ({ line: line - this.firstLine + 1 })));
  }
}
