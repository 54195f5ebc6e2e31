import { showButtons } from "./stage-controls.js";
import { button, setText, tag } from "./stage-picture.js";
/** @import { Stage } from "./stage.js" */
/** @import { Ticks } from "./stage-data.js" */

// "Can you…": the challenges, which of them the reader has met, and help with the chosen one.
export class Challenges {
  current = null;

  /** @param {Stage} stage */
  constructor(stage) {
    this.stage = stage;
    this.all = stage.data.challenges.map(([goal, hint, lesson, solution], place) => ({
      goal, hint, lesson, solution, isDone: false, button: button(goal, () => this.choose(this.all[place])),
    }));
    this.root = tag("div", { class: "sg-challenges" }, tag("span", { class: "sg-small" }, "Can you…"),
      ...this.all.map(challenge => challenge.button));
    this.task = tag("span", {});
    this.help = tag("span", { class: "sg-help" });
    this.heading = tag("p", { class: "sg-invitation" }, this.task, this.help);
    this.draw();
    // A win from another page or tab may arrive later.
    stage.channel.watch?.(() => { if (this.all.some(other => !other.isDone && this.isDone(other))) this.draw(); });
  }

  // A second click puts the challenge aside.
  choose(challenge) {
    this.current = challenge === this.current ? null : challenge;
    this.draw();
    if (!this.current) return;
    this.stage.controls.play.focus({ preventScroll: true });
    this.heading.scrollIntoView({ block: "start" });
    this.attempt("");
  }

  // The solution's first moves set the scenario. At its first cue, the reader takes over.
  attempt(without) {
    const { seed, moves } = this.current.solution, first = moves.findIndex(([, , cue]) => cue);
    const until = Math.max(1, moves[first][0]);
    this.stage.begin({ seed, without, until, moves: moves.slice(0, first) }, until - 1);
  }

  // The moments at which the stage stops to say something, as [time, what to say].
  /** @returns {[Ticks, () => object][]} */
  news() {
    const { stage } = this, { met, stopped } = stage.tape;
    if (!stage.isLive) return [];
    /** @type {[Ticks, () => object][]} */
    const successes = met.map(([at, place]) => ({ at, challenge: this.all[place] }))
      .filter(({ challenge }) => this.current ? challenge === this.current : !this.isDone(challenge))
      .map(({ at, challenge }) => [at, () => this.succeed(challenge)]);
    const rule = this.current?.solution.without;
    /** @type {[Ticks, () => object][]} */
    const refusals = stopped.filter(([, place]) => this.all[place] === this.current && stage.script.without !== rule)
      .map(([at, , sentence]) => [at, () => ({
        small: `The rule ${rule} has stopped you.`,
        sentence,
        offers: [["Switch it off and repeat my moves", () => stage.switchOff(rule)], stage.goOn],
      })]);
    return [...successes, ...refusals];
  }

  succeed(challenge) {
    const { stage } = this, next = this.all.find(other => other !== challenge && !this.isDone(other));
    challenge.isDone = true;
    stage.channel.remember(this.keyOf(challenge));
    this.draw();
    return {
      mood: stage.broken ? "broken" : "success",
      small: stage.broken ? `✓ You did it. ${stage.broken[0]}` : `✓ You managed to ${challenge.goal}.`,
      sentence: challenge.lesson,
      offers: [...next ? [["Next challenge", () => this.choose(next)]] : [], stage.broken ? stage.again : stage.goOn],
    };
  }

  keyOf(challenge) { return `${this.stage.name}: ${challenge.goal}`; }

  isDone(challenge) { return challenge.isDone ||= Boolean(this.stage.channel.remembers?.(this.keyOf(challenge))); }

  draw() {
    const { stage, current } = this;
    this.root.hidden = !stage.canLive || this.all.length === 0;
    this.heading.classList.toggle("sg-chosen", Boolean(current));
    for (const challenge of this.all) {
      challenge.button.ariaPressed = challenge === current;
      challenge.button.classList.toggle("sg-done", this.isDone(challenge));
      setText(challenge.button, (this.isDone(challenge) ? "✓ " : "") + challenge.goal);
    }
    const invitation = stage.canLive ? stage.data.invitation
      : `Press the blue button when the stage waits. This is a recording, because ${stage.channel.whyNot}`;
    this.task.replaceChildren(
      tag("b", {}, current ? `Can you ${current.goal}?` : "Try it"), ` ${current?.hint ?? invitation} `);
    showButtons(this.help, current ? [["Show me", () => stage.begin(current.solution)]] : [], stage.controls.play);
  }
}
