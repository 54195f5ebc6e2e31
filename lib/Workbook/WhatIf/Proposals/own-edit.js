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
    this.opener = button("Edit these lines", () => { this.open(this.original); this.field.focus(); });
    excerpt.querySelector(".cl-head").append(this.opener);
    channel.watchSaved(() => this.recall(excerpt));
    this.recall(excerpt);
  }

  // Shows the stored edit. It saves nothing, because another tab may have a newer text by then.
  recall(excerpt) {
    const kept = this.channel.load(this.key) ?? this.original;
    if (kept === (this.field?.text() ?? this.original)) return;
    excerpt.closest("details").open = true;
    if (!this.field) return this.open(kept);
    this.field.write(kept);
    this.showChange();
  }

  open(text) {
    const options = {
      text, label: `${this.title}: lines ${this.firstLine} and on`, firstLine: this.firstLine,
      onChange: () => this.change(), onRun: () => { if (!this.judging?.isBusy) this.act(); },
    };
    this.field = this.channel.codeField(options);
    this.main = button("Judge", () => this.act(), { class: "cl-primary" });
    this.restorer = button("", () => this.restore());
    this.status = tag("span", { role: "status" });
    this.count = tag("span", { class: "cl-count" });
    this.meter = tag("progress", { "aria-label": "Progress", hidden: true });
    this.result = tag("div", { class: "cl-result" });
    this.source.replaceWith(
      this.field.box,
      tag("div", { class: "cl-actions" }, this.main, this.restorer, this.meter, this.status, this.count), this.result);
    this.opener.remove();
    this.showChange();
  }

  change() {
    const text = this.field.text();
    this.channel.save(this.key, text === this.original ? null : text);
    this.showChange();
  }

  showChange() {
    const isChanged = this.field.text() !== this.original;
    this.field.mark("wrong", []);
    setText(this.restorer, isChanged ? "Restore the original" : "Bring my edit back");
    this.restorer.hidden = !isChanged && !this.putAside;
    this.judging?.forget();
    this.judging = null;
    this.result.classList.add("cl-stale");
    this.show({ status: this.result.hasChildNodes() ? "The result below is for your previous edit." : "" });
  }

  restore() {
    const text = this.field.text();
    if (text !== this.original) this.putAside = text;
    this.field.write(text === this.original ? this.putAside : this.original);
    this.change();
  }

  act() {
    if (this.judging?.isBusy) return this.judging.stop();
    if (this.field.text() === this.original) return this.show({ status: "Change something first." });
    if (!this.judging?.canGoOn) {
      this.result.replaceChildren();
      this.shownHtml = null;
      this.result.classList.remove("cl-stale");
      this.judging = new Judging(this.channel, this.place, this.field.text(), news => this.show(news));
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
    this.field.mark("wrong", verdict.lines.map(line => ({ line: line - this.firstLine + 1 })));
  }
}
