// The data of a stage, as StageRecording.cs writes it. Only the type checker reads this file.

/** A time or a duration on the run's clock, in ticks of 100 ns. */
export type Ticks = number;

/** The data has no true and false. */
export type Flag = 0 | 1;

/** A place in `StageData.hues`, which repeat; -1 is no colour. */
export type Hue = number;

/** A place in `StageData.machines`. */
export type Machine = number;

/** All the data of a published stage. */
export interface StageData {
  /** The stage's class in C#. */
  type: string;
  invitation: string;
  layout: string;
  machines: string[];
  cables: string;
  /** The time that passes in one second of the reader, while nothing happens. */
  pace: Ticks;
  hues: string[];
  buttons: [machine: string, text: string][];
  rules: [name: string, harm: string][];
  challenges: [goal: string, hint: string, lesson: string, solution: Script][];
  script: Script;
  reel: Reel;
}

/** Everything that decides a run. */
export interface Script {
  /** A text, because a number would lose the last digits. */
  seed: string;
  /** The rule that is off; empty if all are on. */
  without: string;
  moves: Move[];
  /** The run is recorded at least up to this time. */
  until?: Ticks;
}

/** A move with a cue waits for the reader. */
export type Move = [at: Ticks, move: string, cue?: string];

/** The part of a run between two times. */
export interface Reel {
  from: Ticks;
  end: Ticks;
  /** The run can't go on after `end`. */
  isOver: Flag;
  broken: [sentence: string, property: string] | null;
  /** From this time on, no repair can help. */
  death: Line | null;
  lines: Line[];
  met: [at: Ticks, challenge: number][];
  /** A rule has stopped the reader's attempt at a challenge. */
  stopped: [at: Ticks, challenge: number, sentence: string][];
  values: TrackValues[keyof TrackValues][];
  /** `value` is a place in `values`. Each machine has one track of each kind. */
  changes: [at: Ticks, track: number, value: number][];
  labels: string[];
  flights: FlightRow[];
}

export type Line = [at: Ticks, sentence: string];

/** The values of each kind of track. */
export interface TrackValues {
  /** Null while the machine is down. */
  look: [status: string, emphasis: number, hue: Hue, rows: [title: string, chips: Chip[]][]] | null;
  countdown: [since: Ticks, length: Ticks] | null;
  requests: [open: string[], lastAnswer: string];
  /** One flag per machine: the cable to it is cut. */
  cuts: Flag[];
}

export type Chip = [text: string, hue: Hue, isTentative: Flag];

/**
 * A message. `label` is a place in `Reel.labels`, and `fate` is one of `fates` in stage-tape.js.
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
