import assert from "node:assert/strict";
import { test } from "node:test";
import {
  interpolate, readScript, Recording, ticksPerMs, writeScript,
} from "../../lib/Workbook/Stages/Player/stage-recording.js";

const ms = count => count * ticksPerMs;

// The numbers that StageRecording.cs writes.
const [arrives, lost, held] = [0, 1, 2];
const [routine, labeled] = [0, 1];

const segment = parts => ({
  from: 0, end: ms(1000), isOver: 0, broken: null, death: null, lines: [], met: [], stopped: [],
  values: [], changes: [], views: [], frames: [], labels: ["", "vote?"], flights: [], ...parts,
});

// At this pace, the reader's clock keeps up with the run's while nothing happens.
const recording = parts => new Recording(ms(1000), segment(parts));

// A message from machine 0 to machine 1. Each point is milliseconds, and a percentage of the way.
const message = (number, label, fate, ...points) =>
  [0, 1, number, label, -1, fate, ...points.flatMap(([at, percent]) => [ms(at), percent])];

const assertNear = (actual, expected) => assert.ok(Math.abs(actual - expected) < 1e-3, `${actual} is not ${expected}`);

test("Interpolation follows straight lines in both directions, and stops at the ends", () => {
  const points = [[0, 0], [10, 100], [20, 110]];

  assert.deepEqual([-5, 5, 10, 15, 99].map(value => interpolate(points, value, 0, 1)), [0, 50, 100, 105, 110]);
  assert.equal(interpolate(points, 105, 1, 0), 15);
});

test("A quiet run plays at the stage's pace", () => {
  assert.equal(new Recording(ms(250), segment({})).length, 4000);
});

test("Only a labeled message slows the run down", () => {
  const flying = label => recording({ flights: [message(1, label, arrives, [100, 0], [101, 100])] });

  assertNear(flying(routine).length, 1000);
  assertNear(flying(labeled).toShown(ms(100)), 100);
  assertNear(flying(labeled).toShown(ms(101)), 100 + 1100);
});

test("Messages that travel together share their time", () => {
  const flights = [1, 2, 3].map(number => message(number, labeled, arrives, [100, 0], [101, 100]));

  assertNear(recording({ flights }).length, 999 + 1100);
});

test("A message that the segment's end overtakes gets the time for its part of the way", () => {
  assertNear(recording({ flights: [message(1, labeled, arrives, [999, 0], [1001, 100])] }).length, 999 + 1100 / 2);
});

test("A sentence stays long enough to be read, but for four seconds at most", () => {
  const run = recording({
    lines: [[0, "x".repeat(500)], [ms(1), "x".repeat(50)], [ms(2), "x".repeat(500)], [ms(3), "end"]],
  });

  assertNear(run.toShown(ms(1)), 1100);
  assertNear(run.toShown(ms(2)) - run.toShown(ms(1)), 50 * 32);
  assertNear(run.toShown(ms(3)) - run.toShown(ms(2)), 4000);
});

test("The sentences of moves that were made in one pause hold nothing up", () => {
  assertNear(recording({ lines: [[ms(5), "s1 crashes."], [ms(5) + 1, "s2 crashes."]] }).length, 1000);
});

test("Each clock can be found from the other", () => {
  const run = recording({
    lines: [[0, "Start."], [ms(100), "s1 asks."], [ms(102), "s2 votes."]],
    flights: [message(1, labeled, arrives, [100, 0], [102, 100])],
  });

  for (const time of [0, 50, 100, 101.5, 102, 1000].map(ms)) assertNear(run.toRun(run.toShown(time)), time);
});

test("Each machine has its own track of each kind, and a value lasts until the next", () => {
  const run = recording({
    values: [["follower", 0, -1, []], null, [0, ms(150)], [["put"], ""], [1, 0]],
    changes: [[0, 4, 0], [0, 5, 2], [0, 6, 3], [0, 7, 4], [ms(10), 4, 1]],
  });

  assert.deepEqual(
    ["look", "countdown", "requests", "cuts"].map(kind => run.valueAt(1, kind, ms(10) - 1)),
    [["follower", 0, -1, []], [0, ms(150)], [["put"], ""], [1, 0]]);
  assert.equal(run.valueAt(1, "look", ms(10)), null);
  assert.equal(run.valueAt(0, "look", ms(10)), undefined);
});

test("The latest two sentences are shown", () => {
  const run = recording({ lines: [[ms(1), "one"], [ms(2), "two"]] });

  assert.deepEqual([0, 1, 9].map(at => run.linesAt(ms(at))), [["", ""], ["", "one"], ["one", "two"]]);
});

test("A message is under way until it arrives or is lost, and a held one never ends", () => {
  const run = recording({ flights: [
    message(1, labeled, arrives, [10, 0], [20, 100]),
    message(2, labeled, lost, [10, 0], [15, 50]),
    message(3, labeled, held, [10, 0], [12, 20]),
  ] });
  const numbersAt = at => run.underWay(ms(at)).map(flight => flight.number);

  assert.deepEqual([9, 10, 15, 20].map(numbersAt), [[], [1, 2, 3], [1, 3], [3]]);
  assert.deepEqual([...run.flights.values()].map(flight => flight.isLost), [false, true, false]);
  assert.ok(run.isHeld(run.flights.get("0 1 3"), ms(999)));
});

test("A message is held only between its hold and its release", () => {
  const run = recording({ flights: [message(1, labeled, arrives, [10, 0], [12, 20], [50, 20], [58, 100])] });

  assert.deepEqual(
    [11, 12, 49, 50, 58].map(at => run.isHeld(run.flights.get("0 1 1"), ms(at))), [false, true, true, false, false]);
});

test("Stepping stops at sentences and labeled messages, and never after the end", () => {
  const run = recording({
    lines: [[ms(30), "s1 leads."]],
    flights: [
      message(1, labeled, arrives, [10, 0], [20, 100]),
      message(2, routine, arrives, [40, 0], [50, 100]),
      message(3, labeled, held, [60, 0], [61, 10]),
      message(4, labeled, arrives, [999, 0], [1009, 100]),
    ],
  });

  assert.deepEqual(run.steps(), [0, 10, 20, 30, 999].map(ms));
});

test("A new segment keeps the past, and replaces everything from its first moment on", () => {
  const run = recording({
    broken: ["Nobody leads.", "there is a leader"],
    lines: [[ms(10), "past"], [ms(50), "old future"]],
    values: [[0, 0], [0, 1]],
    changes: [[0, 3, 0], [ms(50), 3, 1]],
    flights: [
      message(1, labeled, arrives, [10, 0], [20, 100]),
      message(2, labeled, arrives, [45, 0], [55, 100]),
      message(3, labeled, arrives, [50, 0], [60, 100]),
    ],
  });

  run.splice(segment({
    from: ms(50), end: ms(2000), lines: [[ms(60), "new future"]], labels: ["append"],
    flights: [message(2, 0, lost, [45, 0], [50, 50])],
  }));

  assert.deepEqual(run.linesAt(ms(100)), ["past", "new future"]);
  assert.deepEqual(run.valueAt(0, "cuts", ms(100)), [0, 0]);
  assert.deepEqual(
    [...run.flights.values()].map(({ number, label, isLost }) => [number, label, isLost]),
    [[1, "vote?", false], [2, "append", true]]);
  assert.deepEqual([run.end, run.broken], [ms(2000), null]);
});

test("A picture gets its members from the table of views, and equal members are one object", () => {
  const run = recording({
    views: [{ text: "a" }, { members: [{ "#": 0 }] }, { members: [{ "#": 0 }, { "#": 0 }], note: null }],
    frames: [[0, [-1, 1, -1]], [ms(10), [0, 2, -1]]],
  });

  assert.deepEqual(run.frameAt(ms(9)), { score: undefined, picture: { members: [{ text: "a" }] }, controls: undefined });
  assert.equal(run.frameAt(ms(10)).picture.members[1], run.frameAt(0).picture.members[0]);
});

test("A copy that ends earlier has no future, and leaves the original whole", () => {
  const whole = recording({
    isOver: 1, broken: ["Nobody leads.", ""], lines: [[ms(10), "past"], [ms(50), "future"]],
    flights: [message(1, labeled, arrives, [50, 0], [60, 100])],
  });

  const copy = whole.upTo(ms(20));

  assert.deepEqual([copy.end, copy.broken, copy.lines.length, copy.flights.size], [ms(20), null, 1, 0]);
  assert.deepEqual([whole.end, whole.lines.length, whole.flights.size], [ms(1000), 2, 1]);
  assert.deepEqual(whole.upTo(whole.end).broken, whole.broken);
});

const stage = { machines: ["s1", "s2", "c1"], operations: ["c1 put x"], rules: ["OneVote"] };

test("An input is written as StageScript.cs reads it, and a link gives it back", () => {
  const script = { seed: "7", without: "", inputs: { text: ' 100%; "你好"\n😀 ', none: "" }, moves: [] };

  assert.equal(writeScript(script), "seed 7; set text %20100%25%3B %22你好%22%0A😀%20; set none ");
  assert.deepEqual(readScript(writeScript(script), stage), script);
});

test("A script is written as StageScript.cs reads it", () => {
  const moves = [[1, "crash s1", "Crash s1."], [ms(250), "c1 put x"]];
  const script = { seed: "7", without: "OneVote", inputs: {}, moves };

  assert.equal(writeScript(script, ms(1500)), "seed 7 until 1.5s; without OneVote; 0.0001ms crash s1; 250ms c1 put x");
});

test("A script's end keeps its whole seconds, and is rounded up to a tick", () => {
  const endOf = until => writeScript({ seed: "7", without: "", inputs: {}, moves: [] }, until);

  assert.deepEqual(
    [undefined, 0, 0.2, ms(100_000)].map(endOf),
    ["seed 7", "seed 7 until 0s", "seed 7 until 0.0000001s", "seed 7 until 100s"]);
});

test("A link gives back the seed, the rule, and each move at its tick", () => {
  const moves = ["crash s1", "restart s1", "isolate s2", "reconnect s2", "cut s1 s2", "heal s2 s1", "c1 put x",
    ...["lose", "hold", "release"].map(verb => `${verb} message 12 from s1 to c1`)];
  const script = {
    seed: "123456789012345678", without: "OneVote", inputs: {},
    moves: moves.map((move, place) => [1 + 1_234_567 * place, move]),
  };

  assert.deepEqual(readScript(writeScript(script, ms(2000)), stage), script);
});

test("The moves of a link are put in the order of their times", () => {
  assert.deepEqual(
    readScript("seed 1; 10ms restart s1; 9ms crash s1", stage).moves, [[ms(9), "crash s1"], [ms(10), "restart s1"]]);
});

test("A link with anything that the stage does not know is refused", () => {
  const texts = [
    "", "seed x", "seed 1234567890123456789", "seed 1; without Nothing", "seed 1; crash s1", "seed 1; -1ms crash s1",
    "seed 1; 1ms crash s9", "seed 1; 1ms cut s1 s9", "seed 1; 1ms s1 put x", "seed 1; 1ms crash s1 <b>now</b>",
    "seed 1; 1ms crash s1\n2ms crash s2", "seed 1; 1ms crash s1; ",
  ];

  for (const text of texts) assert.equal(readScript(text, stage), null, text);
});

test("A check's run skips idle hours, and takes under half a minute however busy it is", () => {
  const check = { end: ms(36e6), ending: ["finished", "", "", 0] };
  const flights = Array.from({ length: 200 }, (_, at) => message(at, labeled, arrives, [at, 0], [at + 1, 100]));

  assert.ok(recording(check).length < 3000);
  assert.ok(recording({ ...check, flights }).length < 30000);
});
