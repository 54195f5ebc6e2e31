import { button, h, literal, patch, setText, tag, withBold } from "./markup.js";
import { ticksPerMs, writeScript } from "./stage-recording.js";
/** @import { Stage } from "./stage.js" */

// The sentences with their offers, the switch of a rule, and the bar of controls under the picture.
function clockText(ticks) {
  const ms = ticks / ticksPerMs;
  if (ms > 0 && ms < 0.9995) return `${(1000 * ms).toFixed(0)} µs`;
  if (ms < 1000) return `${ms.toFixed(ms > 0 && ms < 100 ? 1 : 0)} ms`;
  return ms < 120000 ? `${(ms / 1000).toFixed(2)} s` : `${(ms / 60000).toFixed(0)} min`;
}

// Shows buttons for [text, action] pairs. It keeps them while the texts stay the same, and it
// never drops the keyboard's focus.
export function showButtons(place, offers, fallback) {
  const texts = offers.map(([text]) => text).join("\n"), focused = document.activeElement;
  place.offers = offers;
  if (place.texts === texts) return;
  const hadFocus = place.contains(focused), focusedText = place.texts?.split("\n")[[...place.children].indexOf(focused)];
  place.texts = texts;
  place.replaceChildren(...offers.map(([text], at) => button(text, event => place.offers[at][1](event))));
  const same = place.children[offers.findIndex(([text]) => text === focusedText)];
  if (hadFocus) (same ?? place.firstChild ?? fallback).focus({ preventScroll: true });
}

// A bar with the bytes of a download beside it. It is hidden while there is none.
function meter() {
  const bar = tag("progress", { "aria-label": "Download" }), amount = tag("span", {});
  const root = tag("p", { class: "sg-small sg-download", hidden: "" }, bar, amount);
  root.show = download => {
    root.hidden = !download || download.share === 1;
    if (root.hidden) return;
    bar.value = download.share;
    setText(amount, download.amount);
  };
  return root;
}

export class Controls {
  // A page that presents the stage takes the keys over.
  hasKeys = true;

  /** @param {Stage} stage */
  constructor(stage) {
    this.stage = stage;
    // A toy has no time, and hides these.
    const timed = { class: "sg-timed" };
    this.outcome = tag("p", { class: "sg-outcome" });
    this.small = tag("p", { class: "sg-small sg-before" });
    this.sentence = tag("p", { class: "sg-sentence", "aria-live": "off" });
    this.meter = meter();
    this.say = tag("div", { class: "sg-say", tabindex: -1 }, this.outcome, this.small, this.sentence, this.meter);
    this.offers = tag("div", { class: "sg-offers", role: "group" });
    this.play = button("", () => this.togglePlay(), { class: "sg-play sg-timed" });
    this.slider = tag("input", {
      type: "range", min: 0, step: "any", "aria-label": "Time",
      oninput: () => stage.seek(stage.recording.toRun(+this.slider.value)),
    });
    this.marks = tag("span", { class: "sg-marks" });
    this.clock = tag("span", { class: "sg-clock sg-timed", ...literal });
    this.rules = tag("select", { "aria-label": "Rules", onchange: () => stage.switchOff(this.rules.value) },
      tag("option", { value: "" }, "All rules on"),
      ...stage.data.rules.map(([name, words]) => tag("option", { value: name }, `Off: ${words}`)));
    this.rule = tag("div", { class: "sg-rule" });
    this.moves = tag("div", { class: "sg-moves", role: "group", "aria-label": "Links and messages" });
    this.drawer = tag("div", { class: "sg-drawer" });
    this.more = tag("div", { class: "sg-more", hidden: "" }, tag("div", { class: "sg-tools" },
      button("Another seed", () => stage.begin({ ...stage.script, seed: `${BigInt(stage.script.seed) + 1n}` }), timed),
      button("Share this run", () => this.share()),
      button("Replay step by step", () => this.showReplay(), timed)), this.drawer, this.moves);
    this.opener = button("More", () => {
      if (this.more.toggleAttribute("hidden")) return stage.draw();
      stage.play(false);
      this.more.firstElementChild.scrollIntoView({ block: "nearest" });
    });
    this.bar = tag("div", { class: "sg-controls" }, this.play, button("Step", () => stage.step(1), timed),
      tag("span", { class: "sg-time sg-timed" }, this.marks, this.slider), this.clock,
      tag("span", { class: "sg-tools" }, button("Start over", () => stage.startOver()), this.rules, this.opener));
  }

  get isAtEnding() { return Boolean(this.stage.recording.ending) && this.stage.now >= this.stage.recording.end; }

  togglePlay() {
    if (this.isAtEnding) this.stage.seek(0);
    this.stage.play(!this.stage.isRunning);
  }

  // The recording or the script has changed.
  load() {
    const { recording, script } = this.stage;
    if (script !== this.script) this.drawer.replaceChildren();
    this.script = script;
    this.slider.max = recording.ending ? Math.ceil(recording.length) : recording.length;
    this.showRule();
    this.marks.replaceChildren(...script.moves.filter(([at]) => at <= recording.end)
      .map(([at]) => tag("i", { style: `left:${100 * recording.toShown(at) / recording.length}%` })));
  }

  // One rule has a switch of its own: the one that is off, or was off last.
  showRule() {
    const { stage } = this, { without } = stage.newest;
    this.rules.value = without;
    this.switched = stage.data.rules.find(([name]) => name === without) ?? this.switched;
    const [name, words, harm] = this.switched ?? [];
    patch(this.rule, name ? [h("label", {}, h("input", {
      type: "checkbox", role: "switch", checked: !without,
      onchange: () => stage.canLive ? stage.switchOff(without ? "" : name) : this.showRule(),
    }), h("span", {}, h("b", {}, without ? "Rule off: " : "Rule on: "), words,
      without && h("small", {}, ` Now this can happen: ${stage.people.inText(harm)}.`))),
    ...without ? [h("p", { class: "sg-attempt" }, "A first attempt: one rule is missing.")] : []] : []);
  }

  draw({ small = "", sentence, offers = [], mood = "", download, outcome }) {
    const { stage } = this, { people } = stage;
    const write = (place, text) => patch(place, h("p", {}, withBold(people.inText(text))).children);
    const named = offer => [people.inText(offer[0]), offer[1]];
    if (stage.root.dataset.mood !== mood) stage.root.dataset.mood = mood;
    // In a verdict or a step, the first line is the headline. Otherwise it has been read out before.
    this.outcome.ariaLive = this.small.ariaLive = mood ? this.sentence.ariaLive : "off";
    setText(this.outcome, people.inText(outcome?.text ?? ""));
    this.outcome.classList.toggle("sg-correct", Boolean(outcome?.isRight));
    if (small !== this.said?.small) write(this.small, small);
    if (sentence !== this.said?.sentence) write(this.sentence, sentence);
    this.said = { small, sentence };
    this.meter.show(download);
    this.offers.ariaLabel = mood === "guess" ? this.sentence.textContent : null;
    showButtons(this.offers, offers.map(named), this.say);
    setText(this.play, this.isAtEnding ? "Again" : stage.isRunning ? "Pause" : "Play");
    setText(this.clock, this.slider.ariaValueText = clockText(stage.now));
    this.slider.value = stage.recording.toShown(stage.now);
    if (!stage.canLive || stage.guide.step) this.more.hidden = true;
    this.opener.hidden = !stage.canLive;
    this.rules.hidden = !stage.canLive || !stage.data.rules.length;
    this.opener.ariaExpanded = !this.more.hidden;
    if (!this.more.hidden) showButtons(this.moves, this.allMoves().map(stage.offer, stage).map(named), this.play);
  }

  key(event) {
    const direction = { ArrowRight: 1, ArrowLeft: -1 }[event.key];
    if (!direction || event.defaultPrevented || event.altKey || event.ctrlKey || event.metaKey) return;
    if (!this.hasKeys || event.target.matches("select, [readonly], .sg-field *") || this.stage.guide.step) return;
    event.preventDefault();
    event.stopPropagation();
    this.stage.step(direction);
  }

  // Links and messages are hard to hit with a finger, and a keyboard can't reach them at all.
  allMoves() {
    const { stage } = this, flights = stage.isPlaying ? [] : stage.recording.underWay(stage.now);
    const links = [...stage.picture.network.links.values()];
    return [...flights.flatMap(stage.movesFor, stage), ...links.map(({ move }) => move())]
      .filter(move => stage.allows(move));
  }

  // The run so far as a replay. The picture follows its steps.
  async showReplay() {
    const { stage, drawer } = this, waiting = tag("p", {}, "The run is being repeated, event by event…");
    stage.play(false);
    const download = meter();
    const hear = wait => wait?.stop ? waiting.append(" ", button("Stop", wait.stop)) : download.show(wait);
    drawer.replaceChildren(waiting, download);
    try {
      const question = stage.question(stage.script, Math.floor(stage.now));
      const [html, start] = JSON.parse(await stage.channel.ask("replay", question, hear));
      if (!waiting.isConnected) return;
      drawer.replaceChildren(document.createRange().createContextualFragment(html));
      const { replay } = drawer.querySelector(".wb-replay");
      replay.go(replay.count - 1);
      replay.onMove = time => stage.seek(Math.max(0, time - start));
    } catch (error) {
      if (!stage.canLive) return stage.fallBack();
      download.remove();
      setText(waiting, `The replay could not be made. ${error.message} `);
      if (error.offer) waiting.append(button(...error.offer(() => this.showReplay())));
    }
  }

  async share() {
    const { stage } = this, text = writeScript(stage.scriptUntil(stage.now), stage.now);
    const hash = `${stage.address}${encodeURIComponent(text)}`, hasCode = stage.isOwn && stage.channel.hasLinks;
    const link = hasCode ? await stage.channel.linkWithCode(stage.root, hash) : location.href.split(/[?#]/)[0] + hash;
    const field = (name, value) =>
      tag("label", {}, name, tag("input", { readonly: "", value, onfocus: ({ target }) => target.select() }));
    this.drawer.replaceChildren(
      ...stage.channel.hasLinks ? [field(`A link to this run${hasCode ? " and your code" : ""}`, link)] : [],
      stage.root.closest(".wb-check")
        ? field("The same run, at the end of the check", `.Play("${text.replace(/ until [^;]*/, "")}")`)
        : field("The same run in a cell", `new ${stage.type} { Script = "${text}" }`));
    this.drawer.querySelector("input").focus();
  }
}
