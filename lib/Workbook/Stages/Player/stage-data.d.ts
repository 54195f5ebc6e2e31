// The data of a stage, as StagePage.cs and StageRecording.cs write it. Only the type checker reads this file.

/** A time or a duration on the run's clock, in ticks of 100 ns. */
export type Ticks = number;

/** The data has no true and false. */
export type Flag = 0 | 1;

/** A color, as kit.css names it. */
export type Hue = string;

/** A place in `Segment.machines`. */
export type Machine = number;

/** All the data of a published stage. */
export interface StageData {
  /** The stage's class in C#. */
  type: string;
  title: string;
  invitation: string;
  /** The time that passes in one second of the reader, while nothing happens. A toy has 0. */
  pace: Ticks;
  /** A move also ends a pause. */
  playsAfterMove: 0 | 1;
  /** The reader may hold messages, but may not crash, cut or lose anything. */
  onlyDelays: 0 | 1;
  /** Without this, the scoreboard waits for free play. */
  showsScore: Flag;
  people: [machine: string, name: string][];
  rules: [name: string, words: string, harm: string, nameInAtlas: string][];
  challenges: [goal: string, hint: string, lesson: string, solution: Script, start: Script | null][];
  scenarios: Scenario[];
  /** Without scenarios, there is one run, and it plays by itself. */
  runs: [Script, Segment][];
}

export interface Scenario { title: string; steps: Step[] }

/** A step plays a part of one of `StageData.runs`, in so many seconds at most. */
export interface Step {
  headline: string;
  text: string;
  button: string;
  /** A move in the picture that does the same as the button; empty for none. */
  move: string;
  run: number;
  since: Ticks;
  until: Ticks;
  seconds: number;
  showsControls: Flag;
  /** It is asked before the step plays. */
  guess: { question: string; choices: string[]; answer: string } | null;
}

/** Everything that decides a run. */
export interface Script {
  /** A text, because a number would lose the last digits. */
  seed: string;
  /** The rule that is off; empty if all are on. */
  without: string;
  inputs: Record<string, string>;
  moves: Move[];
  /** The run is recorded at least up to this time. */
  until?: Ticks;
  /** The reader has made a move or given an input in it, so a win counts. */
  isOwn?: boolean;
}

/** A move with a cue waits for the reader. */
export type Move = [at: Ticks, move: string, cue?: string];

/** The part of a run between two times. */
export interface Segment {
  machines: string[];
  shapes: string[];
  links: string;
  buttons: [machine: string, text: string][];
  /** The operations that only views offer. */
  pictureMoves: string[];
  from: Ticks;
  end: Ticks;
  /** The run can't go on after `end`. */
  isOver: Flag;
  broken: [sentence: string, property: string] | null;
  /** From this time on, no repair can help. */
  death: Line | null;
  lines: Line[];
  /** Only a check's run has these three. It comes whole, and a move may follow an end that is not final. */
  ending?: [kind: string, headline: string, text: string, isFinal: Flag];
  details?: Line[];
  lastMove?: Ticks;
  met: [at: Ticks, challenge: number][];
  /** A rule has stopped the reader's attempt at a challenge. */
  stopped: [at: Ticks, challenge: number, sentence: string][];
  /** The chance to meet a challenge has passed. */
  missed: [at: Ticks, challenge: number, why: string][];
  values: TrackValues[keyof TrackValues][];
  /** `value` is a place in `values`. Each machine has one track of each kind. */
  changes: [at: Ticks, track: number, value: number][];
  /** Views, in which `{ "#": place }` stands for an earlier one. Views/*.cs has their fields. */
  views: object[];
  /** The numbers are places in `views`; -1 is none. */
  frames: [at: Ticks, [score: number, picture: number, controls: number]][];
  labels: string[];
  flights: FlightRow[];
}

/** The three trees of views at one moment. */
export interface Frame { score: object | undefined; picture: object; controls: object | undefined }

export type Line = [at: Ticks, sentence: string];

/** The values of each kind of track. */
export interface TrackValues {
  /** Null while the machine is down. */
  look: [status: string, emphasis: string, hue: Hue, rows: [title: string, chips: Chip[]][], fields?: FieldValue[]] | null;
  countdown: [since: Ticks, length: Ticks] | null;
  requests: [open: string[], lastAnswer: string];
  /** One flag per machine: the link to it is cut. */
  cuts: Flag[];
}

/** A field of a check's machine. A collection has its first item and its last ones, or else its first ones. */
export type FieldValue = string | [items: string[], count: number, hasLast: Flag] | null;

export type Chip = [text: string, hue: Hue, isTentative: Flag];

/**
 * A message. `label` is a place in `Segment.labels`, and `fate` is one of `fates` in stage-recording.js.
 * The points come in pairs: a time, and the percentage of the way that the message has covered.
 */
export type FlightRow =
  [sender: Machine, receiver: Machine, number: number, label: number, hue: Hue, fate: number, ...points: number[]];

/** A message as the page keeps it. */
export interface Flight {
  key: string;
  sender: Machine;
  receiver: Machine;
  /** Counts the messages from this sender to this receiver. */
  number: number;
  /** Empty for a routine message. */
  label: string;
  hue: Hue;
  path: [at: Ticks, share: number][];
  sent: Ticks;
  /** Infinity while the message is held. */
  ended: Ticks;
  isLost: boolean;
}
