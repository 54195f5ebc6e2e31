/** @import { Flight, Frame, Line, Machine, Move, Segment, Script, Ticks, TrackValues } from "./stage-data.js" */

// A recording is a run as the page knows it, spliced from segments. stage-data.d.ts describes them.
// There are two clocks: the run's, in ticks of 100 ns, and the reader's, in milliseconds.
export const ticksPerMs = 10000;

// StageRecording.cs has the same numbers.
const tracks = { look: 0, countdown: 1, requests: 2, cuts: 3 };
const tracksPerMachine = Object.keys(tracks).length;
const fates = { arrives: 0, lost: 1, held: 2 };

// The reader's milliseconds for a labeled message, for a routine one, and for reading a sentence.
const flightTime = 1100;
export const routineFlightTime = 350;
/** @param {string} text */
const readingTime = text => Math.min(4000, 32 * text.length);

// A check's run has no pace of its own. These are the most milliseconds for a lull, and for all of it.
const longestLull = 900;
const longestCheck = 27000;
// A shorter run plays slower, down to half the speed.
const shortCheck = 10000;

/** @param {any[][]} rows @param {number} value */
function lastAtOrBefore(rows, value, column = 0) {
  let low = -1, high = rows.length;
  while (high - low > 1) {
    const middle = (low + high) >> 1;
    if (rows[middle][column] <= value) low = middle;
    else high = middle;
  }
  return low;
}

// Follows straight lines between points, from one of their columns to the other.
/** @param {number[][]} points @param {number} value @param {number} from @param {number} to */
export function interpolate(points, value, from, to) {
  const at = Math.max(0, lastAtOrBefore(points, value, from)), left = points[at], right = points[at + 1];
  if (!right || value <= left[from]) return left[to];
  return left[to] + (right[to] - left[to]) * (value - left[from]) / (right[from] - left[from]);
}

// A view names its members by their places in the segment's table, and they come before it.
/** @param {Segment} segment @returns {[Ticks, Frame][]} */
function framesOf({ views, frames }) {
  /** @type {object[]} */
  const whole = [];
  /** @param {any} value @returns {any} */
  const resolve = value => Array.isArray(value) ? value.map(resolve) : whole[value?.["#"]] ?? value;
  for (const view of views)
    whole.push(Object.fromEntries(Object.entries(view).map(([name, value]) => [name, resolve(value)])));
  return frames.map(([at, [score, picture, controls]]) =>
    [at, { score: whole[score], picture: whole[picture], controls: whole[controls] }]);
}

/** @param {number[]} spans @param {number} first @param {number} last */
function fitSpans(spans, first, last) {
  const length = spans.slice(first, last).reduce((sum, span) => sum + span, 0);
  const factor = Math.min(longestCheck / length, Math.max(1, shortCheck / length), 2);
  for (let place = first; place < last; place++) spans[place] *= factor;
}

export class Recording {
  /** @type {[at: Ticks, value: any][][]} */
  tracks = [];
  /** @type {[at: Ticks, frame: Frame][]} */
  frames = [];
  /** @type {Line[]} */
  lines = [];
  /** @type {Line[]} */
  details = [];
  lastMove = 0;
  /** @type {Map<string, Flight>} */
  flights = new Map();
  /** @type {[at: Ticks, shown: number][]} */
  scale = [];
  // The end on the run's clock, and on the reader's.
  end = 0;
  length = 0;

  /** @param {Ticks} pace @param {Segment} segment */
  constructor(pace, segment) {
    this.pace = pace;
    this.splice(segment);
  }

  // The segment replaces everything from its first moment on.
  /** @param {Segment} segment */
  splice(segment) {
    const { from } = segment;
    /** @param {[Ticks, unknown]} row */
    const isPast = ([at]) => at < from;
    this.machines = segment.machines;
    this.shapes = segment.shapes;
    this.links = segment.links;
    this.buttons = segment.buttons;
    this.end = segment.end;
    this.isOver = segment.isOver;
    this.broken = segment.broken;
    this.ending = segment.ending;
    this.details = segment.details ?? [];
    this.lastMove = segment.lastMove ?? 0;
    this.death = segment.death;
    this.met = segment.met;
    this.stopped = segment.stopped;
    this.missed = segment.missed;
    this.lines = [...this.lines.filter(isPast), ...segment.lines];
    this.frames = [...this.frames.filter(isPast), ...framesOf(segment)];
    this.tracks = this.tracks.map(track => track.filter(isPast));
    for (const [at, track, value] of segment.changes) (this.tracks[track] ??= []).push([at, segment.values[value]]);
    for (const [key, flight] of this.flights) if (flight.sent >= from) this.flights.delete(key);
    for (const [sender, receiver, number, label, hue, fate, ...points] of segment.flights) {
      /** @type {Flight["path"]} */
      const path = points.flatMap((at, place) => place % 2 ? [] : [[at, points[place + 1] / 100]]);
      const key = `${sender} ${receiver} ${number}`;
      const ended = fate === fates.held ? Infinity : path[path.length - 1][0];
      this.flights.set(key, {
        key, sender, receiver, number, hue, path, ended,
        sent: path[0][0], label: segment.labels[label], isLost: fate === fates.lost,
      });
    }
    this.stretch();
  }

  // A copy that ends at this time.
  /** @param {Ticks} time @returns {Recording} */
  upTo(time) {
    const copy = Object.assign(Object.create(Recording.prototype), this, { flights: new Map(this.flights) });
    const ending = time < this.end ? { isOver: 0, broken: null } : {};
    const nothing = { lines: [], views: [], frames: [], changes: [], flights: [] };
    copy.splice({ ...this, ...ending, ...nothing, from: time + 1, end: time });
    return copy;
  }

  // Messages take a millisecond and timeouts take hundreds. So the run slows down while a labeled
  // message travels, and while a sentence needs time to be read.
  stretch() {
    const legs = [...this.flights.values()].filter(flight => flight.label).flatMap(({ path }) =>
      path.slice(1).map(([until, far], leg) => [path[leg][0], until, flightTime * (far - path[leg][1])]));
    const said = this.lines.map(([at]) => at);
    const changed = this.ending ? this.tracks.flat().map(([at]) => at) : [];
    const times = [...new Set([0, this.end, ...said, ...changed, ...legs.flatMap(leg => leg.slice(0, 2))])]
      .filter(at => at <= this.end).sort((one, other) => one - other);
    const places = new Map(times.map((at, place) => [at, place]));
    /** @param {Ticks} at */
    const placeOf = at => places.get(at) ?? times.length - 1;
    const spans = times.slice(1)
      .map((at, place) => Math.min(this.ending ? longestLull : Infinity, 1000 * (at - times[place]) / this.pace));
    for (const [since, until, length] of legs) {
      for (let place = placeOf(since); place < spans.length && times[place] < until; place++)
        spans[place] = Math.max(spans[place], length * (times[place + 1] - times[place]) / (until - since));
    }
    this.lines.slice(0, -1).forEach(([at, text], line) => {
      // Moves that were made in one pause are a tick apart, and the reader knows them.
      if (said[line + 1] - at <= 1) return;
      const [first, last] = [placeOf(at), placeOf(said[line + 1])];
      // The introduction stays on the screen under the next sentence, so it holds nothing up.
      const factor = (line ? readingTime(text) : flightTime)
        / spans.slice(first, last).reduce((sum, span) => sum + span, 0);
      for (let place = first; place < last && factor > 1; place++) spans[place] *= factor;
    });
    if (this.ending) {
      // The reaction to a move gets its own time, however long the run before it was.
      const move = times.filter(at => at <= this.lastMove).length - 1;
      fitSpans(spans, 0, move);
      fitSpans(spans, move, spans.length);
    }
    let shown = 0;
    this.scale = times.map((at, place) => [at, shown += spans[place - 1] ?? 0]);
    this.length = shown;
  }

  /** @param {Ticks} time */
  toShown(time) { return interpolate(this.scale, time, 0, 1); }

  /** @param {number} shown */
  toRun(shown) { return interpolate(this.scale, shown, 1, 0); }

  /**
   * @template {keyof TrackValues} Kind
   * @param {Machine} machine @param {Kind} kind
   * @returns {[at: Ticks, value: TrackValues[Kind]][]}
   */
  track(machine, kind) { return this.tracks[tracksPerMachine * machine + tracks[kind]] ?? []; }

  /**
   * @template {keyof TrackValues} Kind
   * @param {Machine} machine @param {Kind} kind @param {Ticks} time
   */
  valueAt(machine, kind, time) {
    const track = this.track(machine, kind);
    return track[lastAtOrBefore(track, time)]?.[1];
  }

  /** @param {Ticks} time */
  frameAt(time) { return this.frames[lastAtOrBefore(this.frames, time)][1]; }

  // The sentence before the latest, and the latest. A check has its newest detail in place of the first.
  /** @param {Ticks} time */
  linesAt(time) {
    const at = lastAtOrBefore(this.lines, time);
    if (this.ending) return [this.details[lastAtOrBefore(this.details, time)]?.[1] ?? "", this.lines[at][1]];
    return [this.lines[at - 1]?.[1] ?? "", this.lines[at]?.[1] ?? ""];
  }

  /** @param {Ticks} time */
  underWay(time) { return [...this.flights.values()].filter(({ sent, ended }) => sent <= time && time < ended); }

  /** @param {Flight} flight @param {Ticks} time */
  isHeld({ path, ended }, time) {
    // After the first point, holds and releases take turns.
    return time < ended && lastAtOrBefore(path, time) % 2 === 1;
  }

  // The moments at which stepping stops: sentences, and labeled messages on their way and arrived.
  steps() {
    const flights = [...this.flights.values()].filter(flight => flight.label && flight.ended < Infinity);
    return [0, ...this.lines.map(([at]) => at), ...flights.flatMap(({ sent, ended }) => [sent, ended])]
      .filter(at => at <= this.end).sort((one, other) => one - other);
  }
}

// A script as text, as Stages/StageScript.cs reads it.
/** @param {Script} script @param {Ticks} [until] */
export function writeScript({ seed, without, inputs, moves }, until) {
  const end = until === undefined ? ""
    : ` until ${(Math.ceil(until) / ticksPerMs / 1000).toFixed(7).replace(/\.?0+$/, "")}s`;
  const rule = without ? [`without ${without}`] : [];
  /** @param {string} value */
  const escaped = value => value.replace(/[^ -\uffff]|[%;"\\]|^ | $/g, encodeURIComponent);
  return [
    `seed ${seed}${end}`, ...rule, ...Object.entries(inputs).map(([name, value]) => `set ${name} ${escaped(value)}`),
    ...moves.map(([at, move]) => `${at / ticksPerMs}ms ${move}`),
  ].join("; ");
}

// The script in a link; null unless the stage knows its rule and each of its moves.
/**
 * @param {string} text @param {{ machines: string[], operations: string[], rules: string[] }} known
 * @returns {Script | null}
 */
export function readScript(text, { machines, operations, rules }) {
  const [head, ...parts] = text.split("; "), seed = /^seed (\d{1,18})( until [\d.]+s)?$/.exec(head)?.[1];
  const without = rules.find(name => parts[0] === `without ${name}`) ?? "";
  const fault =
    /^(?:(?:crash|restart|isolate|reconnect) (\S+)|(?:cut|heal) (\S+) (\S+)|(?:lose|hold|release) message \d{1,9} from (\S+) to (\S+))$/;
  /** @param {string} move */
  const isKnown = move => operations.includes(move)
    || fault.exec(move)?.slice(1).every(name => !name || machines.includes(name));
  if (!seed) return null;
  /** @type {Move[]} */
  const moves = [];
  /** @type {Record<string, string>} */
  const inputs = {};
  for (const part of parts.slice(without ? 1 : 0)) {
    const [, name, value] = /^set ([a-z]{1,20}) ([^;\n]*)$/.exec(part) ?? [];
    if (name) {
      inputs[name] = value.replace(/%[0-7][\dA-F]/g, decodeURIComponent);
      continue;
    }
    const [, at, move] = /^(\d{1,11}(?:\.\d{1,4})?)ms (.+)$/.exec(part) ?? [];
    if (!move || !isKnown(move)) return null;
    moves.push([Math.round(Number(at) * ticksPerMs), move]);
  }
  return { seed, without, inputs, moves: moves.sort((one, other) => one[0] - other[0]) };
}
