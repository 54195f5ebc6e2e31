import { button, setText, tag } from "../../Stages/Player/markup.js";
import { followChoice, openChannel } from "../../Stages/Channel/channel.js";

// "What can happen?": the reader ticks outcomes, and then checks them. OutcomeSheet.cs writes all
// markup, with the answer to the published question in it. Any other question goes through the
// channel to Litmus/LiveOutcomes.cs.
const searchTime = 15000;
const sliceTime = 400;

// The verdicts that decide a row, and whether the reader should have ticked it.
const shouldTick = { happens: true, violation: true, forbidden: false };

class OutcomeSheet {
  // "edited": the rows belong to another question. "guessing": the verdicts are hidden. "checked".
  state = "guessing";
  // The work that the reader is waiting for.
  job = null;
  // A sentence about what went wrong, and perhaps a button that helps.
  trouble = null;
  // The runs per slice. It adapts to the speed of the reader's machine.
  slice = 2;
  // The rows that a search has added since the reader's guess. They don't count for the score.
  added = new Set();

  /** @param {HTMLElement} root */
  constructor(root, data) {
    const part = name => root.querySelector(`.oc-${name}`);
    this.root = root;
    this.systems = data.systems;
    this.channel = openChannel(root, false);
    this.boxes = [...root.querySelectorAll(".oc-program")];
    this.system = part("system");
    this.failures = part("failures");
    this.clocks = part("clocks");
    this.help = part("help");
    this.list = part("rows");
    this.summary = part("summary");
    this.meaning = part("meaning");
    this.answer = { ...data.answer, question: this.question };
    this.published = { form: this.form, answer: this.answer, rows: [...this.list.children] };

    this.add = button("Add a client", () => this.resize(1));
    this.remove = button("", () => this.resize(-1));
    this.alert = tag("p", { class: "oc-trouble", role: "alert" });
    this.score = tag("p", { class: "oc-score", role: "status" });
    this.meter = tag("progress", { "aria-label": "Progress" });
    this.news = tag("span", {});
    this.main = button("", () => this.action[1](), { class: "oc-main" });
    this.back = button("Back to the first question", () => this.restore());
    part("programs").after(tag("div", { class: "oc-clients" }, this.add, this.remove));
    part("options").after(this.alert);
    this.summary.before(this.score);
    root.append(tag("div", { class: "oc-foot" }, this.main, this.meter, this.news, this.back));

    for (const field of root.querySelectorAll(":disabled")) field.removeAttribute("disabled");
    this.offerRules(this.form.rules);
    part("programs").addEventListener("input", () => this.edit());
    part("programs").addEventListener("keydown", event => {
      if (event.key !== "Enter" || !(event.ctrlKey || event.metaKey)) return;
      // An editor would run the whole cell.
      event.stopPropagation();
      this.listOutcomes();
    });
    part("options").addEventListener("change", ({ target }) => {
      if (target === this.system) this.offerOptions();
      else this.offerRules(this.form.rules);
      this.edit();
      this.listOutcomes();
    });
    this.list.addEventListener("click", event => {
      if (this.state !== "guessing" && event.target instanceof HTMLInputElement) event.preventDefault();
    });
    this.list.addEventListener("toggle", ({ target }) => this.drawRun(target), true);
    this.resume();
    this.draw();
  }

  // Brings back the reader's answer to the published question, and the reader's own programs.
  resume() {
    followChoice(this.channel, this.asked, ticked => {
      if (!this.isPublished) return;
      for (const row of this.rows) row.querySelector("input").checked = Boolean(ticked?.includes(row.dataset.outcome));
      this.state = ticked ? "checked" : "guessing";
      this.draw();
    });
    this.channel.watchSaved?.(() => this.recall());
    this.recall();
  }

  recall() {
    const own = this.channel.load?.(this.formKey) ?? null;
    // A cell that the reader has just run asks its own question.
    if (own === this.ownText || !this.root.isConnected || this.root.closest("[data-ran]")) return;
    try {
      this.form = JSON.parse(own) ?? this.published.form;
      if (this.shownBoxes.length > 0) return this.showEdit();
    } catch {
      // A file was damaged, or the system has another name by now.
    }
    this.form = this.published.form;
    this.showEdit();
  }

  get ownText() { return this.isPublished ? null : JSON.stringify(this.form); }

  get asked() { return { id: this.root.dataset.question, version: this.root.dataset.version }; }

  get formKey() { return `programs in ${this.root.closest(".cell")?.id}`; }

  get isPublished() { return this.question === this.published.answer.question; }

  get ticked() { return this.rows.filter(row => row.querySelector("input").checked).map(row => row.dataset.outcome); }

  get shownBoxes() { return this.boxes.filter(box => !box.hidden); }

  get rows() { return [...this.list.querySelectorAll(":scope > li")]; }

  get ruleFields() { return [...this.root.querySelectorAll("select")].filter(field => field.matches(".oc-rule")); }

  get form() {
    return {
      system: this.system.value, failures: this.failures.checked, clocks: this.clocks.checked,
      rules: this.ruleFields.map(field => field.value).filter(Boolean),
      programs: this.shownBoxes.map(box => box.querySelector("textarea").value),
    };
  }

  set form({ system, rules, failures, clocks, programs }) {
    this.system.value = system;
    this.offerOptions();
    this.offerRules([...new Set(rules)].filter(rule => this.systems[system].rules.some(([name]) => name === rule)));
    this.failures.checked = failures;
    this.clocks.checked = clocks;
    this.boxes.forEach((box, place) => {
      box.hidden = place >= programs.length;
      box.querySelector("textarea").value = programs[place] ?? "";
    });
  }

  // A line for each option, and a line for each program.
  get question() {
    const { system, rules, failures, clocks, programs } = this.form;
    const steps = text => text.split(/[\n;]/).map(step => step.trim()).filter(Boolean).join("; ");
    const lines = programs.map((text, place) => `${this.boxes[place].dataset.name}: ${steps(text)}`);
    return [system, rules.join(), Number(failures), Number(clocks), ...lines].join("\n");
  }

  // The main button is always the same element, so it keeps the keyboard.
  /** @returns {[string, () => unknown]} */
  get action() {
    if (this.job) return ["Stop", () => this.stop()];
    if (this.state === "edited") return ["List the outcomes", () => this.listOutcomes()];
    if (this.state === "guessing") return ["Check", () => this.check()];
    return this.answer.isOver ? ["Try again", () => this.tryAgain()] : ["Keep looking", () => this.search()];
  }

  offerOptions() {
    const { hasClocks, help } = this.systems[this.system.value];
    this.offerRules([]);
    this.clocks.checked = false;
    this.clocks.parentElement.hidden = !hasClocks;
    this.help.innerHTML = help;
  }

  // Each rule that is off has a menu, and one more menu offers the next. A menu that the reader
  // has just changed stays the same element, so it keeps the keyboard.
  offerRules(off) {
    const values = [...off, ""], label = this.ruleFields.at(-1).parentElement;
    while (this.ruleFields.length < values.length) label.after(label.cloneNode(true));
    this.ruleFields.forEach((field, place) => {
      if (place >= values.length) return field.parentElement.remove();
      const rules = this.systems[this.system.value].rules
        .filter(([name]) => name === values[place] || !off.includes(name));
      field.replaceChildren(field.firstElementChild, ...rules.map(([name, words]) => new Option(words, name)));
      field.value = values[place];
    });
  }

  // A removed box keeps its text.
  resize(change) {
    const box = this.boxes[this.shownBoxes.length + Math.min(change, 0)];
    box.hidden = change < 0;
    this.edit();
    (box.hidden ? this.add : box.querySelector("textarea")).focus();
  }

  edit() {
    this.channel.save?.(this.formKey, this.ownText);
    this.showEdit();
  }

  showEdit() {
    if (this.state !== "edited" && this.question === this.answer.question) return this.draw();
    this.stop();
    this.state = this.question === this.answer.question ? "guessing" : "edited";
    this.draw();
  }

  restore() {
    this.form = this.published.form;
    this.channel.save?.(this.formKey, null);
    this.listOutcomes();
    this.main.focus();
  }

  tryAgain() {
    for (const row of this.rows) row.querySelector("input").checked = false;
    this.state = "guessing";
    this.draw();
  }

  async listOutcomes() {
    const { question, published } = this;
    this.stop();
    const answer = question === published.answer.question ? published.answer
      : await this.work("Listing the outcomes…", () => this.listOutcomes(), ask => ask("outcomes", `0\n\n${question}`));
    if (!answer) return;
    const { ticked } = this;
    this.list.replaceChildren(...answer === published.answer ? published.rows : rowsOf(answer));
    for (const row of this.rows) row.querySelector("input").checked = ticked.includes(row.dataset.outcome);
    for (const run of this.list.querySelectorAll("details")) run.open = false;
    this.answer = { ...answer, question };
    this.state = "guessing";
    this.trouble = null;
    this.draw();
  }

  check() {
    this.state = "checked";
    if (this.answer.runs || this.answer.isOver) this.draw();
    else this.search();
    if (this.isPublished) this.channel.noteAnswer?.(this.asked, this.ticked, !this.list.querySelector("[data-mark=wrong]"));
  }

  // The library has no clock, so this side decides how many runs a slice has, and when to stop.
  search() {
    return this.work("Looking…", () => this.search(), async (ask, job) => {
      const { question } = this.answer;
      for (let spent = 0; spent < searchTime && !this.answer.isOver;) {
        const began = performance.now();
        const answer = await ask("outcomes", `${this.slice}\n${this.answer.progress}\n${question}`);
        if (!answer) return;
        // The wait for a download is no part of the search.
        const took = performance.now() - Math.max(began, job.downloaded);
        spent += took;
        this.slice = Math.ceil(this.slice * Math.min(3, sliceTime / Math.max(took, 1)));
        this.answer = { ...answer, question };
        this.update(rowsOf(answer));
        if (question === this.published.answer.question)
          Object.assign(this.published, { answer: this.answer, rows: this.rows });
        Object.assign(job, { share: spent / searchTime, words: `Looking… ${answer.runs.toLocaleString("en")} runs` });
        this.draw();
      }
    });
  }

  // Keeps the ticks, and any run that the reader is looking at.
  update(fresh) {
    const known = new Map(this.rows.map(row => [row.dataset.outcome, row]));
    for (const row of fresh) {
      const old = known.get(row.dataset.outcome);
      if (!old) this.added.add(this.list.appendChild(row));
      else if (!old.querySelector("details[open]") && !(row.dataset.run && row.dataset.run === old.dataset.run)) {
        old.lastElementChild.replaceWith(row.lastElementChild);
        Object.assign(old.dataset, row.dataset);
      }
    }
  }

  // Does a job that asks the library. Its `ask` gives nothing once the reader has stopped the job.
  async work(words, again, steps) {
    const job = this.job =
      { words: this.hasAnswered ? words : this.channel.starting, share: null, downloaded: 0, stop: null };
    const hear = wait => {
      if (wait.stop) return this.job === job ? job.stop = wait.stop : wait.stop();
      Object.assign(job, { download: wait.share === 1 ? null : wait, downloaded: performance.now() });
      this.draw();
    };
    this.trouble = null;
    this.draw();
    try {
      return await steps(async (topic, question) => {
        const answer = JSON.parse(await this.ask(topic, question, hear));
        return this.job === job ? answer : null;
      }, job);
    } catch (error) {
      if (this.job === job) this.trouble = [error.message, error.offer && button(...error.offer(again))];
    } finally {
      if (this.job === job) this.job = null;
      this.draw();
    }
  }

  async ask(topic, question, hear) {
    if (this.channel.whyNot) await this.channel.reach();
    if (this.channel.whyNot) throw new Error(`Only the first question has an answer, because ${this.channel.whyNot}`);
    const answer = await this.channel.ask(topic, question, hear);
    this.hasAnswered = true;
    return answer;
  }

  stop() {
    this.job?.stop?.();
    this.job = null;
    this.draw();
  }

  // A published run comes with its picture. Any other is drawn when the reader opens it.
  async drawRun(fold) {
    const place = fold.open && fold.querySelector(".oc-run[data-undrawn]");
    if (!place) return;
    place.removeAttribute("data-undrawn");
    const hear = wait => wait.amount && setText(place, `Drawing the run… ${wait.amount}`);
    setText(place, "Drawing the run…");
    try {
      place.innerHTML = await this.ask("outcome run", `${fold.closest("li").dataset.run}\n${this.answer.question}`, hear);
      dispatchEvent(new CustomEvent("workbook:output", { detail: [] }));
    } catch (error) {
      place.setAttribute("data-undrawn", "");
      place.replaceChildren(`The run could not be drawn. ${error.message} `,
        button(...error.offer?.(() => this.drawRun(fold)) ?? ["Try again", () => this.drawRun(fold)]));
    }
  }

  draw() {
    const { job, shownBoxes, state } = this;
    this.root.dataset.state = state;
    const fields = shownBoxes.map(box => box.querySelector("textarea"));
    const lines = Math.max(2, ...fields.map(field => field.value.split("\n").length));
    for (const field of fields) field.rows = lines;
    this.add.hidden = shownBoxes.length === this.boxes.length;
    this.remove.hidden = shownBoxes.length === 1;
    setText(this.remove, `Remove ${shownBoxes.at(-1).dataset.name}`);
    if (this.trouble !== this.shownTrouble) this.alert.replaceChildren(...this.trouble?.filter(Boolean) ?? []);
    this.shownTrouble = this.trouble;

    this.mark();
    setText(this.summary, this.answer.summary);
    setText(this.meaning, this.answer.model);
    setText(this.main, this.action[0]);
    this.main.classList.toggle("oc-filled", !job && state !== "checked");
    this.back.hidden = this.isPublished;
    this.meter.hidden = !job;
    const share = job?.download ? job.download.share : job?.share;
    if (share) this.meter.value = share;
    else this.meter.removeAttribute("value");
    setText(this.news, job?.download?.amount ?? job?.words ?? "");
  }

  mark() {
    const isChecked = this.state === "checked";
    if (!isChecked) this.added.clear();
    const marks = this.rows.filter(row => !this.added.has(row)).map(row => {
      const tick = row.querySelector("input"), truth = shouldTick[row.dataset.verdict];
      const mark = !isChecked ? "" : truth === undefined ? "open" : truth === tick.checked ? "right" : "wrong";
      const words = { open: "undecided", right: "✓ right", wrong: truth ? "✗ missed" : "✗ wrong" };
      // A disabled box would be too pale to show the reader's tick.
      tick.disabled = false;
      tick.setAttribute("aria-disabled", String(this.state !== "guessing"));
      row.dataset.mark = mark;
      setText(row.querySelector(".oc-mark"), words[mark] ?? "");
      return mark;
    });
    const count = mark => marks.filter(other => other === mark).length, open = count("open");
    setText(this.score, !isChecked || this.job || open === marks.length ? ""
      : `You were right about ${count("right")} of ${marks.length - open} ${open ? "decided " : ""}`
        + `${marks.length - open === 1 ? "outcome" : "outcomes"}.`);
  }
}

const rowsOf = answer => [...Object.assign(tag("ul", {}), { innerHTML: answer.rows }).querySelectorAll("li")];

export function openOutcomeSheets() {
  // The site's own script must come first, because it offers the channel.
  if (document.readyState === "loading") return addEventListener("DOMContentLoaded", openOutcomeSheets);
  for (const data of document.querySelectorAll(".wb-outcomes > script")) {
    const root = data.parentElement;
    data.remove();
    Object.assign(root, { sheet: new OutcomeSheet(root, JSON.parse(data.textContent)) });
  }
}
