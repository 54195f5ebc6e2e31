// The named types of the site's scripts. Only the type checker reads this file (tests/scripts).

export type Content = Node | string;
export type Attributes = Record<string, string | number | boolean | URL>;
/** What the site offers to the library's outputs, on a page that can run cells. */
export type RunningPage = Required<NonNullable<Window["workbookPage"]>>;

// Downloads

export interface DownloadProgress { share: number | null, amount: string }
export type OnProgress = (progress: DownloadProgress) => void;
/** Hears what happens while an output waits for an answer (channel.js). */
export type OnWait = (wait: DownloadProgress | { stop(): void } | { progress: string }) => void;
export interface Transfer { size: number, received: number, sent: number, isDone: boolean }
export interface Download extends Transfer { script: Promise<LoadedScript> }
/** A script that brings data leaves it on its own element, in one of these members. */
export interface LoadedScript extends HTMLScriptElement {
  html: string;
  notebook: string;
  json: unknown;
  files: string[];
  // Only scripts without strict types read these.
  index: any;
  lectures: any[];
}
export type ButtonAction = [text: string, action: () => void];

// The worker

export type Plan = typeof import("./cells/page-plan.js").pagePlan;
export type PackedFiles = Map<string, Uint8Array<ArrayBuffer>>;
export type RunMessage =
  | [kind: "load", progress: DownloadProgress]
  | [kind: "begin", cell: number]
  | [kind: "inputs", json: string]
  | [kind: "gap"]
  | [kind: "compiled"]
  | [kind: "show", output: number, html: string]
  | [kind: "progress", html: string]
  | [kind: "status", progress: string]
  | [kind: "mark", cell: number, line: number, words: string];
export type RunListener = (...message: RunMessage) => void;
export type CellMessage =
  | RunMessage
  | [kind: "again", packs: string[]]
  | [kind: "end", isDone: boolean]
  | [kind: "break", reason: string];
export type WorkerMessage =
  | CellMessage
  | [kind: "ready"]
  | [kind: "answer", text: string]
  | [kind: "refusal", reason: string]
  | [kind: "work", progress: string]
  | [kind: "miss", pack: string];
export type WorkerRequest =
  | { pack: string[] }
  | { path: string, content: Uint8Array }
  | { topic: string, question: string, ticket?: string }
  | { cell: number, sources: string[] };
export interface PendingQuestion {
  resolve(answer: string): void;
  reject(error: Error): void;
  retry(packs: string[]): void;
  work?: import("./cells/stoppable-work.js").StoppableWork;
}

/** The exports of Program.cs. */
export interface DotNetProgram {
  Load(content: Uint8Array): void;
  Write(path: string, content: Uint8Array): void;
  Add(name: string, content: Uint8Array): void;
  Ask(topic: string, question: string, isStoppable: boolean): string;
  Run(cell: number, sources: string[]): Promise<boolean>;
}

// Cells

/** Gives other code for a cell, or null for the reader's own. */
export type TextOf = (cell: PageElement) => string | null;
export interface CellRun {
  sources: string[];
  ownSources: string[];
  isBorrowed: boolean;
  inputs: number[];
  hasGap: boolean;
}
export interface BarState {
  cell: PageElement;
  runButton: HTMLElement;
  status: HTMLElement;
  protocol: BarState | undefined;
  updateButtons(): void;
  published: Element[] | null;
  nodesByOutput: Element[][];
  errors: (Problem & { cell: PageElement })[];
  hasOldOutputs?: boolean;
  run?: CellRun;
}
/** The state of a cell that has begun to run. `first` has begun its chain, unless the reader started it. */
export interface RunState extends BarState { run: CellRun, clock: number, meter: HTMLElement, first?: BarState }

export interface Problem { line: number, words?: string, isDoubt?: boolean }
export interface ProblemState {
  listed: Problem[];
  marked: Problem[];
  complaints: Problem[];
  caretLine: number;
  painted: string;
}

export interface TextState {
  cell: PageElement;
  code: PageElement;
  published: string;
  nodes: Node[];
  text: string;
  switched: string | null;
  stored: string | null;
  timer: number;
  due: NewVersion[];
  versionedAt: number;
  isOwn: boolean;
  hasPublishedChart: boolean;
}
export interface CellTexts {
  sources(): string[];
  publishedSources(): string[];
  number(cell: PageElement): number;
  cellAt(number: number): PageElement;
  hasPublishedChart(number: number): boolean;
  code(cell: PageElement): PageElement;
  text(cell: PageElement): string;
  published(cell: PageElement): string;
  isChanged(cell: PageElement): boolean;
  isFromStorage(cell: PageElement): boolean;
  switchTo(cell: PageElement, code: string | null): void;
  unfold(cell: PageElement): void;
  write(cell: PageElement, text?: string, why?: string): void;
  type(cell: PageElement, text: string): void;
  namePlaces(text: string, runningCell?: PageElement): string;
  keepVersions(why: string): void;
  recall(cell: PageElement): void;
}
export type CellNote = [sentence: string, ...buttons: ButtonAction[]];
export type DiffLine = [tag: "del" | "ins" | "span", line: string];

// The editor

export type ColoredPart = [start: number, end: number, color: string];
export interface FieldOptions {
  text: string;
  label: string;
  onChange(text: string): void;
  onRun(): void;
  cell: PageElement;
  colors: ColoredPart[] | null;
}
export interface TextField {
  text(): string;
  write(text: string, isTyped?: boolean): void;
  select(from: number, to: number): void;
  focus(): void;
}
export interface PlainField extends TextField { area: HTMLTextAreaElement, composing(): Promise<void> | null }
export interface Editor extends TextField {
  undo(): void;
  showCaret(): void;
  colored(): Content[];
  mark(kind: string, lines: Problem[]): void;
}
export interface CodeField extends Editor {
  box: HTMLElement;
  ready: Promise<void>;
  select(from: number, to?: number): void;
  hasMarks(): boolean;
}
export type NewEditor = (box: HTMLElement, options: FieldOptions) => Editor;

// Checks and links

/** ProtocolRecording.cs writes it. */
export interface ProtocolRecording { sources: string[], on: string, off: string, skeleton: string }
export interface CheckRun { html: Promise<string>, listeners: (OnProgress | undefined)[] }
/** `code` has pairs of a cell's id and its text. */
export interface CodeLink { page?: string, cell: string, code: string[][] }
export interface SharedRun { cell: PageElement, texts: Map<unknown, string>, listings: string[][], hash: string }

// The reader's work

/** A record from the storage or a file, whose members nobody has checked yet. */
export type Unchecked = Record<string, unknown>;
/** Values by lecture, and then by cell or question. */
export type ByLecture<Value> = Record<string, Record<string, Value>>;
export type CellEntry<Value> = [page: string, cell: string, value: Value];

export interface Version { at: number, text: string, why: string }
export interface NewVersion { at?: number, text: string, why: string }
export interface CellHistory { at: number, starter: string | null, filed: string | null, versions: Version[] }
export type Histories = ByLecture<CellHistory>;
export interface HistoryChange { versions?: NewVersion[], starter?: string | null, filed?: string }
export interface Stray { name: string, text: string, cell: PageElement }
/** The last change to each item of the storage (shared-storage.js). */
export type ItemChanges = Record<string, { at: number, value?: unknown }>;

export interface NotebookCell { cell_type: string, id?: string, source: string | string[] }
export interface Notebook { cells: NotebookCell[] }

export interface Question { id: string, version: string }
export interface BoxPlace { box: number, day: number }
export interface Answer extends BoxPlace { version: string, choice: string[], at: number }
export interface AnswerState { lectures: ByLecture<Answer> }

/** `skippedAt` is the last time that the reader looked at the answer without a pick. */
export interface Prediction {
  pick: number | null, text: string, shown: boolean, at: number, skippedAt?: number, version?: string,
}
export interface ExerciseResult { hasPassed: boolean | null, seeds: number, at: number }
export interface LectureProgress {
  wasRead: boolean;
  predictions: Record<string, Prediction>;
  places: Record<string, { place: string, at: number }>;
  exercises: string[];
  results: Record<string, ExerciseResult>;
}
export interface ProgressState {
  version: number;
  last: { lecture: string, section: string | null, title: string | null, at: number } | null;
  challenges: string[];
  failures: string[];
  lectures: Record<string, LectureProgress>;
}
/** The four parts of a reader's work, in any form that was ever stored. */
export interface StoredWork { progress: unknown, answers: unknown, code: unknown, history: unknown }
/** A part of LectureTasks.cs. */
export interface LectureQuestions { name: string, questions: (Question & { rightPick: number | null })[] }
export interface ProgressFile extends ProgressState { answers: unknown, code: ByLecture<string>, history: unknown }
