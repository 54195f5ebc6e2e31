import { setText, tag } from "./markup.js";
import { Picture } from "./stage-picture.js";
import { writeScript } from "./stage-recording.js";
/** @import { Stage } from "./stage.js" */
/** @import { Script, Ticks } from "./stage-data.js" */

// The reader's milliseconds for repeating what they have seen, and for the run to settle after that.
const repeatMs = 4000;
const settleMs = 2500;

/** @param {Script} script */
const movesOf = script => writeScript({ ...script, without: "" });

// When the reader switches a rule and repeats their moves, the two endings stand side by side.
export class Endings {
  // The run before the switch. It is the stage with another recording, and with its clock stopped.
  /** @type {Stage | null} */
  before = null;
  // That run ended with a broken property or a win, so its absence is news, too.
  wasDecided = false;
  label = tag("p", { class: "sg-ending", hidden: "" });
  root = tag("div", { class: "sg-board sg-other", role: "group", hidden: "" });

  /** @param {Stage} stage */
  constructor(stage) { this.stage = stage; }

  // The two runs differ only in their rule.
  get areComparable() {
    const { before } = this;
    const { script, guide, isToy } = this.stage;
    if (!before || guide.step || isToy || script.moves.length === 0) return false;
    return before.script.without !== script.without && movesOf(before.script) === movesOf(script);
  }

  get areShown() {
    const { broken, notice, pending } = this.stage;
    return Boolean(broken || notice?.isEnding) && !pending && this.areComparable;
  }

  get speed() {
    const { now, recording } = this.stage;
    const isRepeating = this.areComparable && now < this.before.now;
    return isRepeating ? Math.max(1, recording.toShown(this.before.now) / repeatMs) : 1;
  }

  // Keeps the stage's run as it stands now.
  keep() {
    const { stage } = this;
    const { script, now } = stage;
    this.wasDecided = Boolean(stage.broken) || stage.notice?.mood === "success";
    this.before ??= this.createStandIn();
    Object.assign(this.before, { script, now, recording: stage.recording.upTo(stage.recording.end) });
    this.before.picture.load();
  }

  // The stand-in inherits from the stage, but has a picture of its own.
  createStandIn() {
    const standIn = Object.create(this.stage);
    Object.assign(standIn, { pending: null, wanted: null, chosen: null, isStill: true });
    const picture = new Picture(standIn);
    standIn.picture = picture;
    standIn.draw = () => { if (!this.root.hidden) picture.draw(""); };
    picture.root.inert = true;
    this.root.append(tag("p", { class: "sg-ending" }), picture.score.root, picture.root);
    this.label.parentElement.before(this.root);
    return standIn;
  }

  // The moment at which the stage stops to compare the endings, as [time, what to say].
  /** @returns {[Ticks, () => object][]} */
  news() {
    const { stage, before } = this;
    const { recording } = stage;
    if (!this.wasDecided || !this.areComparable || recording.broken || recording.end < before.now) return [];

    const settledAt = recording.toRun(recording.toShown(before.now) + settleMs);
    const createNotice = () => {
      const [, sentence] = recording.linesAt(stage.now);
      return { small: "These are the same moves.", sentence, mood: "step", isEnding: true, offers: [stage.goOn] };
    };
    return [[settledAt, createNotice]];
  }

  /** @param {Script} script */
  nameOf({ without }) {
    if (!without) return "With all rules on";

    const [, words] = this.stage.data.rules.find(([name]) => name === without);
    return `Without “${words}”`;
  }

  draw() {
    const { stage, before, root, label } = this;
    const isHidden = !this.areShown;
    label.hidden = isHidden;
    root.hidden = isHidden;
    if (isHidden) return;

    setText(label, this.nameOf(stage.script));
    const nameBefore = this.nameOf(before.script);
    root.ariaLabel = nameBefore;
    setText(root.firstChild, nameBefore);
    // The first run has gone on, so both pictures show the same moment if they can.
    if (!this.wasDecided) before.now = Math.max(before.now, Math.min(stage.now, before.recording.end));
    before.draw();
  }
}
