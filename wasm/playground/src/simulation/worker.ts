/**
 * The simulation, in a worker, so that no scenario can freeze the page.
 *
 * One console of the core answers every request. Between requests the rest of the run is computed in
 * small steps: the page gets the whole timeline and can still ask about any moment.
 */
import { start } from "../../../load.mjs";
import restUrl from "../../../pkg/rest.wasm?url";
import {
  Console,
  check,
  decodeFile,
  editExperiment,
  experimentTexts,
  findStacks,
  importCluster,
  lesson,
  lintStack,
  prediction,
  questionAtNs,
  fitPage,
  fitStoredPage,
  readPage,
  readStoredPage,
  secretNames,
  setExperimentTexts,
  setVariantNumber,
  variantNumbers,
  variants,
  withPlaceholders,
} from "../../../pkg/swarmlab_wasm_bg.js";
import type { Line, Mechanism, Message, Narration, News, Pulse, Requests } from "../core";
import type {
  Ahead,
  CoreRest,
  CoreStart,
  Diagnostic,
  Effect,
  Frame,
  Questions,
  Reply,
  Request,
  Series,
} from "./protocol";
import { searchQuestions } from "./searches";
import { imagesOf, NO_SURVEY, surveyRun } from "./survey";
import { all, count } from "./tasks";
import type { Images } from "./versions";

/** How long a step of the computation may take, in milliseconds, before requests are answered. */
const PIECE_MS = 25;
/** How many events the first step processes. */
const PIECE_EVENTS = 500;
/** Runs with more events are not computed ahead any further. */
const EVENT_COUNT_MAX = 1_000_000;
/** How far beyond the last step of a scenario the run is computed. */
const MARGIN_NS = 30_000_000_000;
/** How often the computed part is sent to the page, in milliseconds; less often where sending takes long. */
const SEND_INTERVAL_MS = 150;
/** The worker computes at least this many times as long as it sends. */
const WORK_PER_SEND = 6;
/** A frame with more tasks, ended ones included, is sent without their images. */
const IMAGE_COUNT_MAX = 3_000;

let swarm: Console | null = null;
/** The scenario as it was opened; null once a line was typed. */
let source: string | null = null;
let lastRequests = "";
let lastFiles = "";
let lastImages: Images = new Map();
let survey = NO_SURVEY;
/** The last facts about the mechanism, and for which state of the run and which moments they hold. */
let lastMechanism: { text: string; state: string; from: bigint; until: number } | null = null;
/** How far the run has been computed, and how far it should be. */
let computedUntil = 0n;
let limit = 0n;
let isLookingAhead = false;
/** Whether the second half of the core is there. */
let isWhole = false;
/** Incremented whenever the rest of the run changes. */
let epoch = 0;

const post = (reply: Reply, transfer: Transferable[] = []) => self.postMessage(reply, { transfer });

const openConsole = (): Console => {
  if (!swarm) throw new Error("no scenario is open");
  return swarm;
};

/** Diagnostics with offsets in UTF-16 units instead of bytes. */
function diagnostics(yaml: string): Diagnostic[] {
  const bytes = new TextEncoder().encode(yaml);
  const isAscii = bytes.length === yaml.length;
  const decoder = new TextDecoder();
  const toUnits = (offset: number) => (isAscii ? offset : decoder.decode(bytes.subarray(0, offset)).length);

  return (JSON.parse(check(yaml)) as Diagnostic[]).map(({ span, ...diagnostic }) => ({
    ...diagnostic,
    span: { ...span, start: toUnits(span.start), end: toUnits(span.end) },
  }));
}

/** Makes the next frame a complete one. */
function forgetFrame() {
  lastRequests = "";
  lastMechanism = null;
  // After an undo, another task can get the same number.
  lastImages = new Map();
  openConsole().lookAnew();
}

function mechanism(session: Console): string | null {
  if (!isWhole) return null;

  // A typed line, such as a `curl`, changes the trace without an event.
  const state = `${session.eventCount} ${session.fingerprint()}`;
  const now = session.nowNs;
  if (lastMechanism?.state !== state || now < lastMechanism.from || now >= lastMechanism.until) {
    const facts = session.mechanism();
    const text = `[${facts},${session.controlLoop()}]`;
    lastMechanism = { text, state, from: now, until: (JSON.parse(facts) as Mechanism).changes_at_ns ?? Infinity };
  }
  return lastMechanism.text;
}

function images(rows: Uint32Array | null): Images | null {
  if (!rows || !isWhole) return null;
  lastImages = count(rows) > IMAGE_COUNT_MAX ? new Map() : imagesOf(openConsole(), all(rows), lastImages);
  return lastImages;
}

function frame(): Frame {
  const session = openConsole();
  const news = session.news();
  // The counts in the narrator's sentence must never lag behind the cards.
  if (news !== undefined) lastMechanism = null;

  const requestsJson = session.requests();
  const requests = requestsJson === lastRequests ? null : (JSON.parse(requestsJson) as Requests[]);
  lastRequests = requestsJson;
  // The dead ends of the mesh show only once requests have gone there, which is no event.
  if (requests?.some(({ ways }) => ways.some(({ task }) => task === null))) lastMechanism = null;

  const screens = session.screens();
  const next = session.nextNs;
  const tasks = session.tasks() ?? null;

  return {
    now: Number(session.nowNs),
    next: next === undefined ? null : Number(next),
    events: Number(session.eventCount),
    fingerprint: session.fingerprint(),
    news: news === undefined ? null : (JSON.parse(news) as News),
    requests,
    tasks,
    images: images(tasks),
    mechanism: mechanism(session),
    screens: Array.from(session.waiting(), (terminal, index) => ({ terminal, text: screens[index] ?? "" })),
    prompt: session.prompt(),
    undoCount: session.undoCount,
    redoCount: session.redoCount,
  };
}

/** Sends the computed part of the run. The console has to be at its end. */
function sendAhead({ quiet, complete, tooLarge }: Pick<Ahead, "quiet" | "complete" | "tooLarge">) {
  const session = openConsole();
  const services = JSON.parse(session.availability()) as { id: number; uptime: Omit<Series, "id"> | null }[];
  const { stops, messages } = JSON.parse(session.narration()) as Narration;
  if (complete) survey = surveyRun(session, { stops, messages });

  const ahead: Ahead = {
    end: Number(session.nowNs),
    quiet,
    complete,
    tooLarge,
    lines: JSON.parse(session.lines()) as Line[],
    stepTimes: Array.from(session.stepTimesNs(), Number),
    series: services.flatMap(({ id, uptime }) => (uptime ? [{ id, ...uptime }] : [])),
    stops,
    messages,
    pulse: JSON.parse(session.pulse()) as Pulse[],
    survey,
  };
  post({ ahead });
}

/** Lets waiting requests be answered. A timer would be slower, since browsers delay nested ones. */
const pause = () =>
  new Promise<void>((resolve) => {
    const channel = new MessageChannel();
    channel.port1.onmessage = () => {
      channel.port1.close();
      resolve();
    };
    channel.port2.postMessage(null);
  });

/** Computes the rest of the run, or more of it. The timeline is in the second half of the core. */
async function lookAhead() {
  if (isLookingAhead || !isWhole || !swarm) return;
  isLookingAhead = true;

  try {
    let sendAt = performance.now() + SEND_INTERVAL_MS;
    let events = PIECE_EVENTS;

    for (;;) {
      const epochAtStart = epoch;
      const session = openConsole();
      session.standAtNs(computedUntil);
      const tooLarge = Number(session.eventCount) > EVENT_COUNT_MAX;

      // The size of a step adapts, so that it takes about `PIECE_MS`.
      const began = performance.now();
      const outcome = tooLarge ? "limit" : session.lookAheadNs(limit, events);
      const took = performance.now() - began;
      events = took > PIECE_MS ? Math.max(50, Math.floor(events / 2)) : Math.min(100_000, events * 2);
      computedUntil = session.nowNs;

      const quiet = outcome === "quiet";
      const complete = outcome !== "more";
      if (complete || performance.now() > sendAt) {
        const before = performance.now();
        sendAhead({ quiet, complete, tooLarge });
        const after = performance.now();
        sendAt = after + Math.max(SEND_INTERVAL_MS, WORK_PER_SEND * (after - before));
      }

      if (complete) {
        await pause();
        // A request during the pause may have changed the run, or asked for more of it.
        if (epochAtStart === epoch && (computedUntil >= limit || quiet || tooLarge)) return;
      }
      await pause();
    }
  } finally {
    isLookingAhead = false;
  }
}

const later = (a: bigint, b: bigint) => (a > b ? a : b);

/** Computes the run again from a moment at which it has changed. */
function recomputeFrom(from: bigint) {
  epoch += 1;
  // An undo can bring later lines back. The run must not be ended or saved before them.
  computedUntil = later(from, openConsole().lastInputNs);
  limit = later(limit, later(computedUntil, openConsole().lastNs) + BigInt(MARGIN_NS));

  // The request that changed it is answered first.
  void pause().then(lookAhead);
}

const moment = (at: number) => BigInt(Math.max(0, Math.round(at)));

/** Moves the console to a moment, and returns it. */
function consoleAt(at: number): Console {
  openConsole().standAtNs(moment(at));
  return openConsole();
}

/** Returns the effect of what was just typed at a moment. */
function effectFrom(at: number): Effect {
  const session = openConsole();
  const times = Array.from(session.commandTimesNs, Number);
  return {
    revision: session.revision,
    beganAt: times.find((time) => time > Math.round(at)) ?? Number(session.nowNs),
    lastCommandAt: times.at(-1) ?? 0,
    lastInputAt: Number(session.lastInputNs),
  };
}

const questions: Questions = {
  open(yaml, at) {
    const before = swarm;
    try {
      swarm = new Console(yaml);
    } catch {
      return { diagnostics: diagnostics(yaml), frame: null };
    }

    source = yaml;
    before?.free();
    forgetFrame();
    lastFiles = "";
    survey = NO_SURVEY;
    limit = 0n;

    swarm.standAtNs(moment(at));
    const first = frame();
    recomputeFrom(swarm.nowNs);
    return { diagnostics: [], frame: first };
  },

  check: diagnostics,
  frame(at) {
    openConsole().standAtNs(moment(at));
    return frame();
  },

  type(line, at, isWatched) {
    const session = consoleAt(at);
    const before = session.fingerprint();
    const { revision } = session;
    const prompt = session.prompt();

    const output = isWatched ? session.typeWatched(line) : session.typeLine(line);
    const { isFromCopy } = output;
    const answer = {
      text: output.text,
      exitCode: output.exitCode,
      hasFailed: isWhole ? session.hasFailed() : output.exitCode !== 0,
      from: Number(output.fromNs),
      to: Number(isFromCopy ? output.fromNs : output.toNs),
      request: output.request ?? null,
      path: output.path ?? null,
      content: output.content ?? null,
      // No line waits for the second half of the core because of its tips.
      tips: isWhole ? (JSON.parse(session.takeTips()) as Message[]) : [],
    };
    output.free();

    const isTraced = session.fingerprint() !== before;
    if (isTraced || answer.from !== answer.to || session.revision !== revision) recomputeFrom(session.nowNs);
    if (isTraced) source = null;

    // The page may show another moment first, and then needs a complete frame.
    forgetFrame();
    const after = frame();
    forgetFrame();
    return { answer, isTraced, isFromCopy, effect: effectFrom(at), prompt, frame: after };
  },

  isChange(line, at) {
    const copy = consoleAt(at).fork();
    copy.typeLine(line).free();
    const isChange = copy.revision !== openConsole().revision;
    copy.free();
    return isChange;
  },

  peek(line, at) {
    const copy = consoleAt(at).fork();
    const output = copy.typeLine(line);
    const { text } = output;
    output.free();
    copy.free();
    return text;
  },

  paste(text) {
    const pasted = openConsole().paste(text);
    const plain = { commands: pasted.commands, rest: pasted.rest };
    pasted.free();
    return plain;
  },

  files(at) {
    const session = consoleAt(at);
    const files = session.files();
    if (files === lastFiles) return null;
    lastFiles = files;
    return JSON.parse(files) as [string, string][];
  },

  write(name, text, at) {
    const session = consoleAt(at);
    const isWritten = session.writeFile(name, text);
    recomputeFrom(session.nowNs);
    source = null;
    return { isWritten, effect: effectFrom(at), frame: frame() };
  },

  complete(line, cursor) {
    const completions = openConsole().complete(line, cursor);
    const plain = { start: completions.start, end: completions.end, words: completions.words };
    completions.free();
    return plain;
  },

  task(id) {
    const text = openConsole().task(id);
    return text === undefined ? null : JSON.parse(text);
  },

  why(id, at) {
    const text = consoleAt(at).why(id);
    return text === undefined ? null : JSON.parse(text);
  },

  explanation(kind, name, at) {
    const session = consoleAt(at);
    const text = kind === "service" ? session.serviceExplanation(name) : session.nodeExplanation(name);
    return text === undefined ? null : JSON.parse(text);
  },

  picture(at) {
    return consoleAt(at).picture();
  },

  scenario() {
    // Keeps the comments and the layout of the file.
    if (source !== null) return source;
    const session = openConsole();
    session.standAtNs(computedUntil);
    return session.scenario();
  },

  trace(yaml) {
    const session = yaml === null ? openConsole() : new Console(yaml);
    session.standAtNs(computedUntil);
    const lines = session.trace(0, 0xffff_ffff);
    if (yaml !== null) session.free();
    return lines;
  },

  extend(to) {
    limit = later(limit, moment(to));
    void lookAhead();
    return null;
  },

  ...searchQuestions,

  importCluster: (sources, redact) => JSON.parse(importCluster(JSON.stringify(sources), redact)),
  plan: (files, stack, prune, at) => JSON.parse(consoleAt(at).plan(JSON.stringify(files), stack, prune)),
  likelyStack: (files, at) => consoleAt(at).likelyStack(JSON.stringify(files)),

  variants: (yaml) => JSON.parse(variants(yaml)),
  edit: (yaml, edits) => edits.reduce((file, edit) => editExperiment(file, JSON.stringify(edit)), yaml),
  texts: (yaml) => JSON.parse(experimentTexts(yaml)),
  setTexts: (yaml, texts) => setExperimentTexts(yaml, JSON.stringify(texts)),
  numbers: (yaml) => JSON.parse(variantNumbers(yaml)),
  setNumber: setVariantNumber,
  findStacks: (files) => JSON.parse(findStacks(JSON.stringify(files))),
  lint: (files, testsFixes) => JSON.parse(lintStack("", JSON.stringify(files), testsFixes)),
  decodeFile: (bytes) => JSON.parse(decodeFile(bytes)),
  // The core refuses half of a surrogate pair, which a text that was cut off can end with.
  secretNames: (texts) => JSON.parse(secretNames(JSON.stringify(texts.map((text) => text.replace(/\p{Cs}/gu, ""))))),
  withPlaceholders: (yaml, options) => JSON.parse(withPlaceholders(yaml, JSON.stringify(options))),

  page: (markdown) => JSON.parse(readPage(markdown)),
  storedPage: (markdown, scenario) => JSON.parse(readStoredPage(markdown, scenario)),
  fittedPage: (markdown, yaml, scenario) =>
    JSON.parse(scenario === null ? fitPage(markdown, yaml) : fitStoredPage(markdown, yaml, scenario)),
  step: (block, index, at) => JSON.parse(consoleAt(at).pageStep(JSON.stringify(block), index)),
  pageWarnings: (block, index, output, at) =>
    JSON.parse(consoleAt(at).pageWarnings(JSON.stringify(block), index, output)),
  repairs: (machine, line, at) => JSON.parse(consoleAt(at).pageRepairs(machine, line)),
  joins: (at) => JSON.parse(consoleAt(at).pageJoins()),

  lesson: (yaml, language) => JSON.parse(lesson(yaml, language)),
  questionAt: (yaml) => Number(questionAtNs(yaml)),
  prediction: (yaml) => JSON.parse(prediction(yaml)),
  goals: (language, at) => JSON.parse(consoleAt(at).goals(language)),
  isRepairable: (at) => consoleAt(at).isRepairable(),
  account: (language, at) => JSON.parse(consoleAt(at).account(language)),
  noteHelp: (hintCount, sawSolution) => openConsole().noteHelp(hintCount, sawSolution),
  session: (at) => consoleAt(at).scenario(),
  differences: (begins, at) => JSON.parse(consoleAt(at).differences(moment(begins))),
  makeLesson: (draft, at) => consoleAt(at).makeLesson(JSON.stringify(draft)),
};

function becomeWhole() {
  if (!isWhole) void pause().then(lookAhead);
  isWhole = true;
}

/** Fetches the second half of the core when it is needed before the page has sent it. */
function fetchRest(): WebAssembly.Module {
  const request = new XMLHttpRequest();
  request.open("GET", restUrl, false);
  request.responseType = "arraybuffer";
  try {
    request.send();
    becomeWhole();
    return new WebAssembly.Module(request.response as ArrayBuffer);
  } catch (why) {
    reportError(why);
    throw why;
  }
}

function startCore({ first, rest }: CoreStart) {
  const core = start(first, fetchRest);
  if (rest) {
    core.add(rest);
    becomeWhole();
  }
  return core;
}

/** Requests may arrive before the core. */
let begin: (core: CoreStart) => void;
const ready = new Promise<CoreStart>((resolve) => (begin = resolve)).then(startCore);

self.onmessage = async (event: MessageEvent<Request | CoreStart | CoreRest>) => {
  if ("first" in event.data) {
    post({ ready: true });
    return begin(event.data);
  }

  if ("rest" in event.data) {
    (await ready).add(event.data.rest);
    // The frames so far have lacked what only the whole core knows.
    if (swarm) forgetFrame();
    becomeWhole();
    return;
  }

  const { id, method, args } = event.data;
  try {
    await ready;
    const answer = questions[method] as (...args: unknown[]) => unknown;
    post({ id, result: answer(...args) });
  } catch (error) {
    post({ id, error: error instanceof Error ? error.message : String(error) });
  }
};
