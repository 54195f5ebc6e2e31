import { Challenges } from "./stage-challenges.js";
import { Controls } from "./stage-controls.js";
import { isSameMove, Picture } from "./stage-picture.js";
import { readScript, Tape, writeScript } from "./stage-tape.js";
import { openChannel } from "../channel.js";
/** @import { Flight, Machine, Move, Script, StageData, Ticks, TrackValues } from "./stage-data.js" */

// The player. It plays a tape, and turns each move of its reader into a new script, which it sends
// through its channel (../channel.js). While nobody answers there, only the recording plays.
const prefetchTime = 3000;
const restAfter = 12000;

export class Stage {
  goOn = ["Go on", () => this.play(true)];
  again = ["Try again", () => this.startOver()];
  turn = 0;
  /** @type {Script} */
  script;
  // The tape comes from the channel, and not from the page.
  isLive = false;
  isPlaying = false;
  now = 0;
  // The time of the last press on Play or Pause.
  resumed = 0;
  // Cues up to this time don't wait for the reader.
  allowed = 0;

  /** @param {HTMLElement} root @param {StageData} data */
  constructor(root, data) {
    this.root = root;
    this.data = data;
    // The type of a cell's class looks like "Submission#3+Mine@5f0c…" (StageName.cs).
    this.type = data.type.replace(/^Submission#\d+\+|@.*/g, "").replaceAll("+", ".");
    this.name = this.type.split(".").at(-1);
    this.channel = openChannel(root, data.type.includes("@"));
    this.address = `#stage-${this.name}:`;
    this.isStill = matchMedia("(prefers-reduced-motion: reduce)").matches;
    this.picture = new Picture(this);
    this.controls = new Controls(this);
    this.challenges = new Challenges(this);
    root.replaceChildren(this.challenges.heading, this.picture.root, ...this.controls.parts, this.challenges.root);
    this.publish();
    this.picture.measure();
    root.addEventListener("keydown", event => this.controls.key(event));
    // A screen reader hears the sentences only while its user is at the stage.
    root.addEventListener("focusin", () => { this.controls.sentence.ariaLive = "polite"; });
    root.addEventListener("focusout", () => { this.controls.sentence.ariaLive = "off"; });
    new IntersectionObserver(entries => {
      this.isSeen = entries.at(-1).isIntersecting;
      this.animate();
    }).observe(root);
    addEventListener("hashchange", () => this.readAddress());
    this.readAddress();
    this.reach();
  }

  get canLive() { return !this.channel.whyNot; }

  get broken() { return this.now >= this.tape.end ? this.tape.broken : null; }

  // The next move that the script leaves to the reader.
  get cue() { return this.script.moves.find(([at, , cue]) => cue && at > this.now && at > this.allowed); }

  get isRunning() { return this.isPlaying && !this.notice; }

  get waitsForCue() { return this.now >= this.cue?.[0] - 1; }

  /**
   * @template {keyof TrackValues} Kind
   * @param {Machine} machine @param {Kind} kind
   */
  valueOf(machine, kind) { return this.tape.valueAt(machine, kind, this.now); }

  /** @param {Ticks} time @returns {Script} */
  scriptUntil(time) {
    const script = this.pending?.script ?? this.script;
    return { ...script, moves: script.moves.filter(([at]) => at <= time).map(([at, move]) => [at, move]) };
  }

  async reach() {
    if (this.canLive) return;
    await this.channel.reach();
    this.challenges.draw();
    this.draw();
  }

  // The other side of the channel is gone, so only the recording is left.
  fallBack() {
    this.challenges.current = null;
    this.challenges.draw();
    this.publish();
    this.tell({ sentence: `The stage is back at its recording, because ${this.channel.whyNot}` });
  }

  // Makes all answers that are still to come obsolete.
  nextTurn() {
    this.stop?.();
    this.stop = null;
    return ++this.turn;
  }

  // Goes back to the run that the page came with.
  publish() {
    this.nextTurn();
    this.tape = new Tape(this.data.pace, this.data.reel);
    Object.assign(this, { script: this.data.script, isLive: false, pending: null, now: 0, allowed: 0, handOver: null });
    this.load();
    this.play(!this.isStill);
  }

  startOver() {
    if (this.challenges.current) this.challenges.attempt(this.script.without);
    else if (this.script.without !== this.data.script.without) this.begin({ ...this.script, moves: [] });
    else this.publish();
  }

  switchOff(rule) { this.begin({ ...this.script, without: rule }); }

  // Starts a live run from its beginning. At the time `handOver`, it pauses for the reader.
  /** @param {Script} script */
  async begin(script, handOver = null) {
    if (!await this.ask(script, 0, 0)) return;
    this.handOver = handOver;
    this.play(!this.isStill);
  }

  move(move) {
    const { cue } = this;
    if (cue && !this.pending && isSameMove(move, cue[1]) && (this.waitsForCue || !this.canLive)) return this.obey(cue);
    if (!this.canLive) return this.refuse(move);
    // A hasty move must not spoil the scenario that a challenge is still setting.
    if (this.handOver) this.seek(this.handOver);
    if (this.handOver || this.pending?.from === 0 || (this.tape.isOver && this.now >= this.tape.end)) return;
    const at = (this.pending?.at ?? Math.floor(this.now)) + 1, script = this.scriptUntil(at - 1);
    script.moves.push([at, move]);
    this.handOver = null;
    this.ask(script, this.pending?.from ?? at, at, move);
  }

  // The other side may be there by now, and then the move counts after all.
  async refuse(move) {
    this.tell({ sentence: `That move is not in this recording. Nothing is live, because ${this.channel.whyNot}` });
    const { notice } = this;
    await this.reach();
    if (this.canLive && this.notice === notice) this.move(move);
  }

  /** @param {Move} cue */
  obey([at]) {
    // The reader has begun to touch things, so .NET loads while the recording goes on.
    if (this.canLive && !this.isLive && !this.isWarm && !navigator.connection?.saveData) {
      this.isWarm = true;
      this.channel.ask("reel", this.question(this.script, 0), () => {}).catch(() => {
        this.isWarm = false;
        this.challenges.draw();
      });
    }
    this.allowed = at;
    if (!this.isStill) return this.play(true);
    this.notice = this.chosen = null;
    this.advance(at);
  }

  question(script, time) { return `${this.data.type}\n${time}\n${writeScript(script, script.until)}`; }

  // Replaces the run from the time `from` on, and goes to the time `at`. Says whether that worked.
  /** @param {Script} script @param {Ticks} from @param {Ticks} at */
  async ask(script, from, at, move = "") {
    const pending = this.pending = { script, from, at, move, download: null }, before = this.now;
    this.notice = this.chosen = null;
    this.draw();
    const reel = await this.fetch(script, from, progress => {
      pending.download = progress;
      this.draw();
    });
    if (!reel) return false;
    Object.assign(this, { script, pending: null, isLive: true, allowed: 0, now: from && before });
    this.tape.splice(reel);
    this.load();
    this.advance(at);
    this.animate();
    return true;
  }

  // A reel; nothing when there is none, or when the reader has done something else meanwhile.
  async fetch(script, from, tell) {
    const turn = this.nextTurn();
    const hear = wait => {
      if (!wait?.stop) return tell(wait);
      if (turn !== this.turn) return wait.stop();
      this.stop = wait.stop;
      this.draw();
    };
    try {
      const reel = JSON.parse(await this.channel.ask("reel", this.question(script, from), hear));
      if (turn !== this.turn) return null;
      this.stop = null;
      return reel;
    } catch (error) {
      if (turn !== this.turn) return null;
      this.stop = null;
      if (!this.canLive) return this.fallBack();
      const { pending } = this, sentence = `That did not work, so the run stays as it was. ${error.message}`;
      this.pending = null;
      this.load();
      if (!error.offer) return this.tell({ sentence });
      // A download has failed. The same move is made again if the reader asks for that.
      await new Promise(retry => this.tell({ sentence, offers: [error.offer(retry), this.goOn] }));
      Object.assign(this, { pending, notice: null });
      this.draw();
      return this.fetch(script, from, tell);
    }
  }

  async extend() {
    if (this.isExtending || this.pending || !this.isLive || this.tape.isOver) return;
    this.isExtending = true;
    const reel = await this.fetch(this.script, this.tape.end + 1, () => {});
    this.isExtending = false;
    if (!reel) return;
    this.tape.splice(reel);
    this.load();
    this.draw();
  }

  load() {
    this.steps = this.tape.steps();
    this.picture.wire();
    this.controls.load();
  }

  play(isPlaying) {
    Object.assign(this, { isPlaying, notice: null, chosen: null, resumed: this.now });
    this.draw();
    this.animate();
  }

  // Time stands still while a notice is shown.
  tell(notice) {
    this.notice = { offers: [this.goOn], ...notice };
    this.draw();
  }

  animate() {
    const isOver = this.now >= this.tape.end && (this.tape.isOver || !this.isLive);
    if (this.frame || !this.isRunning || !this.isSeen || this.pending || this.waitsForCue || isOver) return;
    const before = Number(document.timeline.currentTime);
    this.frame = requestAnimationFrame(time => {
      this.frame = 0;
      if (!this.isRunning || this.pending) return;
      this.advance(this.tape.toRun(this.tape.toShown(this.now) + Math.min(100, time - before)));
      this.restIfQuiet();
      this.animate();
    });
  }

  // Goes forward to a time, or to the first thing before it that needs the reader.
  advance(time) {
    const { tape } = this;
    const limit = Math.max(this.now,
      Math.min(time, tape.end, (this.cue?.[0] ?? Infinity) - 1, this.handOver ?? Infinity));
    const [at, news] = this.challenges.news().filter(([at]) => at > this.now && at <= limit)
      .sort((one, other) => one[0] - other[0])[0] ?? [limit];
    this.now = at;
    if (news) this.notice = news();
    else if (at === this.handOver) Object.assign(this, { handOver: null, isPlaying: false });
    if (tape.length - tape.toShown(at) < prefetchTime) this.extend();
    this.draw();
  }

  restIfQuiet() {
    const { tape, now, script } = this, lastMove = script.moves.at(-1)?.[0] ?? 0;
    const last = Math.max(this.steps.findLast(at => at <= now), lastMove, this.resumed);
    if (!this.isLive || this.notice || tape.toShown(now) - tape.toShown(last) < restAfter) return;
    this.tell({ small: tape.linesAt(now)[1], sentence: "Nothing new has happened for a while. It's your move." });
  }

  // The slider may pass cues: their moves then simply happen.
  seek(time) {
    if (this.pending) return;
    if (time > this.handOver) this.handOver = null;
    this.allowed = time;
    this.now = Math.min(this.now, time);
    this.play(false);
    this.advance(time);
  }

  step(direction) {
    const times = [...this.steps, ...this.script.moves.map(([at, , cue]) => cue ? at - 1 : at)];
    if (direction > 0 && this.waitsForCue) this.seek(this.cue[0]);
    else if (direction > 0) this.seek(Math.min(this.tape.end, ...times.filter(at => at > this.now)));
    else this.seek(Math.max(0, ...times.filter(at => at < this.now)));
  }

  /** @param {Flight} flight */
  nameOf({ number, sender, receiver }) {
    return `message ${number} from ${this.data.machines[sender]} to ${this.data.machines[receiver]}`;
  }

  movesFor(flight) {
    return (this.tape.isHeld(flight, this.now) ? ["release"] : ["hold", "lose"])
      .map(verb => `${verb} ${this.nameOf(flight)}`);
  }

  /** @param {Flight} flight */
  choose(flight) {
    if (this.pending || this.broken || flight.ended <= this.now) return;
    this.chosen = flight;
    const offers = this.movesFor(flight)
      .map(move => [`${this.describe(move).split(" ")[0]} it`, () => this.move(move)]);
    const sentence = this.describe(`you have caught ${this.nameOf(flight)}`) + ".";
    this.tell({ sentence, offers: [...offers, ["Leave it", () => this.play(this.isPlaying)]] });
  }

  offer(move) { return [this.describe(move), () => this.move(move)]; }

  // A move in the words of a button.
  describe(move) {
    const { machines, buttons } = this.data;
    if (buttons.some(known => known.join(" ") === move)) return move.replace(" ", ": ");
    const words = move.replace(/^(cut|mend) (\S+) /, "$1 the cable $2 – ").replace(/^isolate/, "cut off")
      .replace(/message (\d+)(?= from (\S+) to (\S+))/, (plain, number, from, to) => {
        const label = this.tape.flights.get(`${machines.indexOf(from)} ${machines.indexOf(to)} ${number}`)?.label;
        return label ? `“${label}”` : plain;
      });
    return words[0].toUpperCase() + words.slice(1);
  }

  draw() {
    this.picture.draw(this.pending?.move ?? (this.waitsForCue ? this.cue[1] : ""));
    this.controls.draw(this.words());
  }

  words() {
    const { tape, pending, broken, now } = this, [small, sentence] = tape.linesAt(now), isAtEnd = now >= tape.end;
    if (this.stop && (pending || isAtEnd))
      return { small: sentence, sentence: "The stage is still working on this run…", offers: [["Stop", this.stop]] };
    if (pending && !this.isLive) {
      return { mood: pending.move ? undefined : "loading", small: pending.move && this.describe(pending.move),
        sentence: this.channel.starting, download: pending.download };
    }
    const resume = this.isPlaying || !this.isLive ? [] : [["Time is paused: let it run", () => this.play(true)]];
    if (pending) return { small, sentence, offers: pending.move ? resume : [] };
    if (this.notice) return this.notice;
    if (broken) {
      const promise = broken[1] && ` Broken property: ${broken[1]}.`;
      return { mood: "broken", small: broken[0], sentence: sentence + promise, offers: [this.again] };
    }
    if (this.waitsForCue) return { small: sentence, sentence: this.cue[2], offers: [this.offer(this.cue[1])] };
    if (now >= tape.death?.[0]) {
      return { mood: "broken", small: "No repair can help now.", sentence: tape.death[1], offers: [this.again] };
    }
    if (isAtEnd && tape.isOver) return { sentence: "This run has become too long to repeat.", offers: [this.again] };
    if (isAtEnd && !this.isLive) {
      const live = ["Go on, live", async () => await this.ask(this.script, now + 1, now) && this.play(true)];
      return { small, sentence, offers: [this.canLive ? live : this.again] };
    }
    const skip = ["Setting the scenario: skip to my turn", () => this.seek(this.handOver)];
    return { small, sentence, offers: this.handOver ? [skip] : resume };
  }

  // A link holds only moves, never code or sentences, and even those wait for a click.
  readAddress() {
    if (!this.canLive || !this.channel.hasLinks || !location.hash.startsWith(this.address)) return;
    const text = new URLSearchParams(`run=${location.hash.slice(this.address.length)}`).get("run");
    const script = readScript(text, this.data);
    this.publish();
    this.root.scrollIntoView();
    this.tell(script
      ? { sentence: "This link holds a run that somebody has shared.",
        offers: [["Play that run", () => this.begin(script)]] }
      : { sentence: "This link does not describe a run on this stage, so here is the published run." });
  }
}

export function openStages() {
  if (document.readyState === "loading") return addEventListener("DOMContentLoaded", openStages);
  for (const data of document.querySelectorAll(".wb-stage > script")) {
    const root = data.parentElement;
    Object.assign(root, { stage: new Stage(root, JSON.parse(data.textContent)) });
  }
}
