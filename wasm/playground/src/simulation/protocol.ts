/** What the page and the worker with the simulation say to each other. */
import type {
  AccountEntry,
  CauseView,
  CheckRemedy,
  DocumentView,
  ExperimentBoard,
  ExperimentEdit,
  ExperimentPlayback,
  ExperimentTexts,
  ExperimentView,
  ExplanationView,
  FixesView,
  Goal,
  ImportView,
  LessonView,
  Line,
  LintView,
  MarkdownPage,
  Message,
  NarratorStop,
  News,
  PageBlock,
  PageRepair,
  PageStep,
  PossibleGoal,
  Prediction,
  Pulse,
  RemedyTrial,
  ReportView,
  Requests,
  Sheet,
  StackMistake,
  StoriesView,
  TaskView,
  VariantNumber,
  Why,
  WireMessage,
} from "../core";
import type { Survey } from "./survey";
import type { Images } from "./versions";

export interface Diagnostic {
  code: string;
  severity: "error" | "warning";
  message: string;
  /** Byte offsets, and line and column from 1 on. */
  span: { start: number; end: number; line: number; column: number };
  help: string | null;
}

/** The swarm at a moment. */
export interface Frame {
  now: number;
  next: number | null;
  events: number;
  fingerprint: string;
  /** What of the nodes and services is new since the last frame; null if nothing is. */
  news: News | null;
  /** The clients with their requests of this second; null if they are unchanged. */
  requests: Requests[] | null;
  /** The tasks as rows of numbers, see `tasks.ts`; null if they are unchanged. */
  tasks: Uint32Array | null;
  /** The images of those tasks; null if the tasks are unchanged, and until the whole core is there. */
  images: Images | null;
  /** The JSON of `[Mechanism, ControlLoop]`, as text because most frames have the same; null until the whole core is there. */
  mechanism: string | null;
  /** Terminals whose line has not returned, with what they show beyond its output so far. */
  screens: { terminal: number; text: string }[];
  prompt: string;
  undoCount: number;
  redoCount: number;
}

/** A line over time: how many tasks of a service were available to its clients. */
export interface Series {
  /** The number of the service: another one may have had its name before. */
  id: number;
  service: string;
  lowest: SeriesPoint | null;
  series: SeriesPoint[];
  outages: { from_ns: number; until_ns: number | null }[];
}

export interface SeriesPoint {
  at_ns: number;
  available: number;
  desired: number;
}

/** The part of the run that the worker has computed. */
export interface Ahead {
  /** The moment up to which the run is known. */
  end: number;
  /** Whether nothing happens after it. */
  quiet: boolean;
  /** Whether that is all that was asked for. */
  complete: boolean;
  /** Whether the run is so large that looking ahead was given up. */
  tooLarge: boolean;
  lines: Line[];
  /** The times of the scenario's steps, typed ones included. */
  stepTimes: number[];
  series: Series[];
  stops: NarratorStop[];
  /** The votes and assignments. */
  messages: WireMessage[];
  /** What became of requests. */
  pulse: Pulse[];
  /** While a changed run is being computed, this is still the survey of the run before. */
  survey: Survey;
}

export interface Answer {
  text: string;
  exitCode: number;
  /** Whether the line has failed in the eyes of a reader. A log that is followed and left has not failed. */
  hasFailed: boolean;
  from: number;
  to: number;
  request: string | null;
  path: string | null;
  content: string | null;
  /** What a newcomer is told after the line. */
  tips: Message[];
}

export interface Completions {
  start: number;
  end: number;
  words: string[];
}

export interface Paste {
  commands: string[];
  rest: string;
}

/** What a teacher says about a new lesson. */
export interface Draft {
  begins_ns: number;
  title: string;
  task: string;
  /** Positions among the differences, each with what a learner reads while it is not reached. */
  goals: [number, string][];
  hints: string[];
  /** All differences in the teacher's language. */
  titles: string[];
}

/** The findings of a search. Each row has the indexes of those about one service, and the worst come first. */
export type RankedReport = ReportView & { rows: number[][] };

/** The first line of a file that is no text, and what is wrong in it. */
export interface NotText {
  line: number;
  cause: "not-utf8" | "broken-utf16" | "nul";
}

export type DecodedFile = { text: string } | NotText;

export interface PlaceholderOptions {
  /** Whether the credentials that the user has typed stay. */
  isForOwner?: boolean;
  /** The scenario whose files and variables are the user's own. */
  written?: string | undefined;
  /** The Markdown of the page that goes with the scenario. */
  page?: string;
  files?: [name: string, text: string][];
}

export interface WithPlaceholders {
  yaml: string;
  files: [name: string, text: string][];
  /** The variables, files and options whose values were replaced, likely credentials first. */
  names: string[];
}

/** What a line or a written file has done to the history of the run. */
export interface Effect {
  /** The core's number for the state that the changes have led to. Undo and redo return to earlier numbers. */
  revision: number;
  /** When it began in the swarm. */
  beganAt: number;
  /** When the last command of the run begins, and when the last thing is typed, which may be a Ctrl-C. */
  lastCommandAt: number;
  lastInputAt: number;
}

/** What the core makes of a typed line. */
export interface LineResult {
  answer: Answer;
  isTraced: boolean;
  /** Whether a copy has answered, because the line only looks and later ones follow. */
  isFromCopy: boolean;
  effect: Effect;
  /** The prompt at which it was typed. */
  prompt: string;
  frame: Frame;
}

/** A stack among the user's files, as `swarmlab check` finds it. */
export interface FoundStack {
  name: string;
  /** Each file overrides those before it. */
  files: string[];
  services: string[];
}

/** Every question, with its answer. */
export interface Questions {
  /** Begins with a scenario; an empty list of errors means that it did. */
  open(yaml: string, at: number): { diagnostics: Diagnostic[]; frame: Frame | null };
  check(yaml: string): Diagnostic[];
  frame(at: number): Frame;
  /** Types a line at a moment. One of the user `isWatched`, unlike one of a page, which runs as in the program. */
  type(line: string, at: number, isWatched: boolean): LineResult;
  /** Whether a line would change anything at a moment. */
  isChange(line: string, at: number): boolean;
  /** What a line would print. It runs in a copy, and leaves no trace. */
  peek(line: string, at: number): string;
  complete(line: string, cursor: number): Completions;
  /** The commands in a pasted text, and what has to be finished. */
  paste(text: string): Paste;
  /** The files at the node where lines are typed, with their names; null if they are as they were. */
  files(at: number): [string, string][] | null;
  /** Writes a file at the node where lines are typed, at a moment. */
  write(name: string, text: string, at: number): { isWritten: boolean; effect: Effect; frame: Frame };
  task(id: number): TaskView | null;
  why(id: number, at: number): Why | null;
  /** What `explain` says about a service or a node; null if there is none of that name. */
  explanation(kind: "service" | "node", name: string, at: number): ExplanationView | null;

  /** The cluster at a moment as an SVG file. */
  picture(at: number): string;
  /** The whole history as a scenario file. */
  scenario(): string;
  /** The whole history as JSON lines: that of the open run, or of a scenario that is played as far. */
  trace(yaml: string | null): string;
  /** Asks for the run to be computed up to a later moment. */
  extend(to: number): null;
  /** Prepares runs of a scenario in which something goes wrong, and says how many. */
  search(yaml: string, onlyWhenSettled: boolean): number;
  /** Prepares runs with sequences of operations, and says how many. */
  searchStories(yaml: string, depth: number): number;
  /** Plays some of the prepared runs, and says how many have been played. */
  searchOn(most?: number): number;
  /** Deploys stack files to a generated cluster, for a search. */
  searchStack(files: [string, string][]): { yaml: string } | StackMistake;
  /** Prepares the runs of that search, and says how many. */
  listRuns(): number;
  /** The short report, when all runs have been played. */
  report(triesRemedies: boolean): RankedReport;
  /** After the report: each requirement with the failures that violate it, and the same by failure. */
  found(): [Sheet, CauseView[]];
  /** Tests fixes for the worst findings together, and says what was tried for each requirement. */
  remedies(): [CheckRemedy[], FixesView | null];
  foundStories(): StoriesView;
  /** The run of a story, as a scenario. */
  storyRun(index: number): string;
  /** Tests fixes for all stories together. */
  storyFixes(): FixesView | null;
  /** After `storyFixes`: what was tried against a story. */
  remedy(index: number): RemedyTrial | null;
  /** Imports the output of `docker inspect`: texts with their names. */
  importCluster(sources: [string, string][], redact: boolean): ImportView;
  /** What deploying some of the files would do at a moment. */
  plan(files: string[], stack: string, prune: boolean, at: number): DocumentView;
  /** The running stack that some files are a new version of. */
  likelyStack(files: string[], at: number): string | undefined;
  /** The run in which a way broke a promise, and when something went wrong in it. */
  foundRun(promise: number, way: number): { yaml: string; at: number };
  /** A run with the same failure after all services have settled, if it does its harm then too. */
  settledRun(promise: number, way: number): { yaml: string; at: number } | null;
  /** The variants of a scenario, each as a plain one. */
  variants(yaml: string): ExperimentView;
  /** The question, the measure, the notes and the conclusion of an experiment. */
  texts(yaml: string): ExperimentTexts;
  /** The file with other texts. */
  setTexts(yaml: string, texts: ExperimentTexts): string;
  /** The file after some edits. */
  edit(yaml: string, edits: ExperimentEdit[]): string;
  /** Prepares the runs of an experiment for `searchOn`, and says how many. */
  experiment(yaml: string): number;
  /** What the runs of the experiment have shown so far. Each variant must have been played once. */
  outcomes(): ExperimentBoard;
  /** The runs of all variants with a seed, or with the file's own, and the stops in them. */
  playback(seed: number | null): ExperimentPlayback | null;
  /** The run of a variant with a seed, as a scenario. */
  replay(variant: string, seed: number): string | undefined;
  /** The numbers that the variants of a scenario set. */
  numbers(yaml: string): VariantNumber[];
  /** The file with another value for one of the numbers of a variant. */
  setNumber(yaml: string, variant: number, change: number, value: number): string;
  /** The stacks among some files. Fails with the reason if one of the files cannot be used. */
  findStacks(files: [string, string][]): FoundStack[];
  /** The mistakes and warnings in stack files. */
  lint(files: [string, string][], testsFixes: boolean): LintView;
  /** The text of a file, or why it is none. */
  decodeFile(bytes: Uint8Array): DecodedFile;
  /** The names of the variables, secrets and options whose values some texts hold, likely credentials first. */
  secretNames(texts: string[]): string[];
  /** A scenario and the files that go with it, with placeholders for their secret values. */
  withPlaceholders(yaml: string, options: PlaceholderOptions): WithPlaceholders;
  /** Reads a Markdown page. */
  page(markdown: string): MarkdownPage;
  /** Reads a page on the scenario that was stored with it. Version 0.3 stored none. */
  storedPage(markdown: string, scenario: string | undefined): MarkdownPage;
  /** Reads a page with the machines and the timing that it passes with. `scenario` is null for a new page. */
  fittedPage(markdown: string, yaml: string, scenario: string | null | undefined): MarkdownPage;
  /** How to type a command of a block at a moment. */
  step(block: PageBlock, index: number, at: number): PageStep;
  /** How the line that was just typed for a command of a block contradicts the page. */
  pageWarnings(block: PageBlock, index: number, output: string, at: number): Message[];
  /** The ways to get on with a line that fails at a machine. */
  repairs(machine: string, line: string, at: number): PageRepair[];
  /** The ways into the swarm for the machines outside of it. */
  joins(at: number): PageRepair[];
  /** The texts of a lesson. */
  lesson(yaml: string, language: string): LessonView;
  /** The moment that is shown while the question of a lesson is open. */
  questionAt(yaml: string): number;
  /** The run that answers the question of a lesson, if it has one. */
  prediction(yaml: string): Prediction | null;
  /** Which goals of the lesson will be reached if nothing more is typed after a moment. */
  goals(language: string, at: number): Goal[];
  /** False if the lesson is certain to be beyond solving from a moment on. */
  isRepairable(at: number): boolean;
  /** What has happened in the lesson, and what will if nothing more is typed after a moment. */
  account(language: string, at: number): AccountEntry[];
  /** Notes for the teacher what the learner has read. */
  noteHelp(hintCount: number, sawSolution: boolean): void;
  /** Everything typed up to a moment as a scenario file. */
  session(at: number): string;
  /** What has changed between two moments, as possible goals of a lesson. */
  differences(begins: number, at: number): PossibleGoal[];
  /** Makes a lesson from what was done up to a moment. */
  makeLesson(draft: Draft, at: number): string;
}

export type Method = keyof Questions;

/** The compiled core with which a worker starts. Its second half usually follows as a `CoreRest`. */
export interface CoreStart {
  first: WebAssembly.Module;
  rest: WebAssembly.Module | null;
}

export interface CoreRest {
  rest: WebAssembly.Module;
}

export interface Request {
  id: number;
  method: Method;
  args: unknown[];
}

export type Reply =
  { id: number; result: unknown } | { id: number; error: string } | { ahead: Ahead } | { ready: true };
