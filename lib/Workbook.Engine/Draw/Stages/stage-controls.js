import { button, setText, tag } from "./stage-picture.js";
import { ticksPerMs, writeScript } from "./stage-tape.js";
/** @import { Stage } from "./stage.js" */

// Everything between the picture and the challenges: sentences, offers, and the row of controls.
function clockText(ticks) {
  const ms = ticks / ticksPerMs;
  if (ms > 0 && ms < 0.9995) return `${(1000 * ms).toFixed(0)} µs`;
  if (ms < 1000) return `${ms.toFixed(ms > 0 && ms < 100 ? 1 : 0)} ms`;
  return ms < 120000 ? `${(ms / 1000).toFixed(2)} s` : `${(ms / 60000).toFixed(0)} min`;
}

// Shows buttons for [text, action] pairs. It keeps them while the texts stay the same, and it
// never drops the keyboard's focus.
export function showButtons(place, offers, fallback) {
  const texts = offers.map(([text]) => text).join("\n"), hadFocus = place.contains(document.activeElement);
  place.offers = offers;
  if (place.texts === texts) return;
  place.texts = texts;
  place.replaceChildren(...offers.map(([text], at) => button(text, () => place.offers[at][1]())));
  if (hadFocus) (place.firstChild ?? fallback).focus({ preventScroll: true });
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
  /** @param {Stage} stage */
  constructor(stage) {
    this.stage = stage;
    this.small = tag("p", { class: "sg-small" });
    this.sentence = tag("p", { class: "sg-sentence", "aria-live": "off" });
    this.meter = meter();
    this.offers = tag("div", { class: "sg-offers" });
    this.play = button("", () => stage.play(!stage.isRunning), { class: "sg-play" });
    this.slider = tag("input", {
      type: "range", min: 0, step: "any", "aria-label": "Time",
      oninput: () => stage.seek(stage.tape.toRun(+this.slider.value)),
    });
    this.marks = tag("span", { class: "sg-marks" });
    this.clock = tag("span", { class: "sg-clock" });
    this.rules = tag("select", { "aria-label": "Rules", onchange: () => stage.switchOff(this.rules.value) },
      tag("option", { value: "" }, "All rules on"),
      ...stage.data.rules.map(([name]) => tag("option", { value: name }, `Without ${name}`)));
    this.harm = tag("p", { class: "sg-small sg-harm" });
    this.moves = tag("div", { class: "sg-moves", role: "group", "aria-label": "Cables and messages" });
    this.drawer = tag("div", { class: "sg-drawer" });
    this.more = tag("div", { class: "sg-more", hidden: "" }, tag("div", { class: "sg-tools" },
      button("Another seed", () => stage.begin({ ...stage.script, seed: `${BigInt(stage.script.seed) + 1n}` })),
      button("Share this run", () => this.share()),
      button("Replay", () => this.showCloseUp())), this.drawer, this.moves);
    this.opener = button("More", () => {
      if (!this.more.toggleAttribute("hidden")) stage.play(false);
      else stage.draw();
    });
    this.parts = [
      tag("div", { class: "sg-words" }, this.small, this.sentence, this.meter, this.offers),
      tag("div", { class: "sg-controls" }, this.play, button("Step", () => stage.step(1)),
        tag("span", { class: "sg-time" }, this.marks, this.slider), this.clock,
        tag("span", { class: "sg-tools" }, button("Start over", () => stage.startOver()),
          this.rules, this.opener)),
      this.harm, this.more,
    ];
  }

  // The tape or the script has changed.
  load() {
    const { tape, script, data } = this.stage, off = data.rules.find(([name]) => name === script.without);
    if (script !== this.script) this.drawer.replaceChildren();
    this.script = script;
    this.slider.max = tape.length;
    this.rules.value = script.without;
    setText(this.harm, off ? `${off[0]} is off. Now this can happen: ${off[1]}.` : "");
    this.marks.replaceChildren(...script.moves.filter(([at]) => at <= tape.end)
      .map(([at]) => tag("i", { style: `left:${100 * tape.toShown(at) / tape.length}%` })));
  }

  draw({ small = "", sentence, offers = [], mood = "", download }) {
    const { stage } = this;
    if (stage.root.dataset.mood !== mood) stage.root.dataset.mood = mood;
    // In a verdict, the first line is the headline. Otherwise it has been read out before.
    this.small.ariaLive = mood ? this.sentence.ariaLive : "off";
    setText(this.small, small);
    setText(this.sentence, sentence);
    this.meter.show(download);
    showButtons(this.offers, offers, this.play);
    setText(this.play, stage.isRunning ? "Pause" : "Play");
    setText(this.clock, this.slider.ariaValueText = clockText(stage.now));
    this.slider.value = stage.tape.toShown(stage.now);
    if (!stage.canLive) this.more.hidden = true;
    this.rules.hidden = this.opener.hidden = !stage.canLive;
    this.opener.ariaExpanded = !this.more.hidden;
    if (!this.more.hidden) showButtons(this.moves, this.allMoves().map(move => stage.offer(move)), this.play);
  }

  key(event) {
    const direction = { ArrowRight: 1, ArrowLeft: -1 }[event.key];
    if (!direction || event.defaultPrevented || event.altKey || event.ctrlKey || event.metaKey) return;
    if (event.target.matches("select, [readonly]")) return;
    event.preventDefault();
    event.stopPropagation();
    this.stage.step(direction);
  }

  // Cables and messages are hard to hit with a finger, and a keyboard can't reach them at all.
  allMoves() {
    const { stage } = this, flights = stage.isPlaying ? [] : stage.tape.underWay(stage.now);
    return [...flights.flatMap(stage.movesFor, stage), ...[...stage.picture.cables.values()].map(({ move }) => move())];
  }

  // The run so far as a replay. The picture follows its steps.
  async showCloseUp() {
    const { stage, drawer } = this, waiting = tag("p", {}, "The run is being repeated, event by event…");
    stage.play(false);
    const download = meter();
    const hear = wait => wait?.stop ? waiting.append(" ", button("Stop", wait.stop)) : download.show(wait);
    drawer.replaceChildren(waiting, download);
    try {
      const question = stage.question(stage.script, Math.floor(stage.now));
      const [html, start] = JSON.parse(await stage.channel.ask("close-up", question, hear));
      if (!waiting.isConnected) return;
      drawer.replaceChildren(document.createRange().createContextualFragment(html));
      const { replay } = drawer.querySelector(".wb-replay");
      replay.go(replay.count - 1);
      replay.onMove = time => stage.seek(Math.max(0, time - start));
    } catch (error) {
      if (!stage.canLive) return stage.fallBack();
      download.remove();
      setText(waiting, `The replay could not be made. ${error.message} `);
      if (error.offer) waiting.append(button(...error.offer(() => this.showCloseUp())));
    }
  }

  share() {
    const { stage } = this, text = writeScript(stage.scriptUntil(stage.now), stage.now);
    const link = `${location.href.split("#")[0]}${stage.address}${encodeURIComponent(text)}`;
    const field = (name, value) =>
      tag("label", {}, name, tag("input", { readonly: "", value, onfocus: ({ target }) => target.select() }));
    this.drawer.replaceChildren(
      ...stage.channel.hasLinks ? [field("A link to this run", link)] : [],
      field("The same run in a cell", `new ${stage.type} { Script = "${text}" }`));
    this.drawer.querySelector("input").focus();
  }
}
