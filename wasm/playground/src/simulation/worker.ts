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
  Experiment,
  Search,
  Stories,
  check,
  editExperiment,
  importCluster,
  lesson,
  lintStack,
  prediction,
  questionAtNs,
  fitPage,
  fitStoredPage,
  readPage,
  readStoredPage,
  setVariantNumber,
  variantNumbers,
  variants,
} from "../../../pkg/swarmlab_wasm_bg.js";
import type { Line, Mechanism, Message, Narration, News, Pulse, Requests } from "../core";
import type {
  Ahead,
  CoreRest,
  CoreStart,
  Diagnostic,
  Frame,
  Method,
  Questions,
  Reply,
  Request,
  Series,
} from "./protocol";
import { imagesOf, NO_SURVEY, surveyRun } from "./survey";
import { all, count } from "./tasks";
import type { Images } from "./versions";

/** How long a step of the computation may take, in milliseconds, before requests are answered. */
const PIECE_MS = 25;
/** How often the progress of a search is reported, in milliseconds. */
const SEARCH_MS = 120;
/** How many events the first step processes. */
const PIECE_EVENTS = 500;
/** Runs with more events are not computed ahead any further. */
const EVENT_COUNT_MAX = 1_000_000;
/** How far beyond the last step of a scenario the run is computed. */
const MARGIN_NS = 30_000_000_000;
/** How often the computed part is sent to the page, in milliseconds; less often where sending takes long. */
const TELL_INTERVAL_MS = 150;
const TELL_SHARE = 6;
/** A frame with more tasks, ended ones included, is sent without their images. */
const IMAGE_COUNT_MAX = 3_000;

let swarm: Console | null = null;
/** A worker that searches does nothing else, and makes one search. */
let runs: Search;
let stories: Stories;
let experiment: Experiment | undefined;
/** The scenario as it was opened; null once a line was typed. */
let source: string | null = null;
let lastRequests = "";
let lastFiles = "";
let lastImages: Images = new Map();
let survey = NO_SURVEY;
/** The last facts about the mechanism, and for which events and moments they hold. */
let known: { text: string; events: bigint; from: bigint; until: number } | null = null;
/** How far the run has been computed, and how far it should be. */
let farthest = 0n;
let limit = 0n;
let isLooking = false;
/** Whether the second half of the core is there. */
let isWhole = false;
/** Incremented whenever the rest of the run changes. */
let epoch = 0;

const post = (reply: Reply, transfer: Transferable[] = []) => self.postMessage(reply, { transfer });

const need = (): Console => {
  if (!swarm) throw new Error("no scenario is open");
  return swarm;
};

/** Diagnostics with offsets in UTF-16 units instead of bytes. */
function diagnostics(yaml: string): Diagnostic[] {
  const found = JSON.parse(check(yaml)) as Diagnostic[];
  const bytes = new TextEncoder().encode(yaml);
  const decoder = new TextDecoder();
  const place = (at: number) => (bytes.length === yaml.length ? at : decoder.decode(bytes.subarray(0, at)).length);
  return found.map((one) => ({
    ...one,
    span: { ...one.span, start: place(one.span.start), end: place(one.span.end) },
  }));
}

/** Makes the next frame a complete one. */
function forgetFrame() {
  lastRequests = "";
  known = null;
  // After an undo, another task can get the same number.
  lastImages = new Map();
  need().lookAnew();
}

function mechanism(it: Console): string | null {
  if (!isWhole) return null;
  const { eventCount: events, nowNs: now } = it;
  if (known?.events !== events || now < known.from || now >= known.until) {
    const facts = it.mechanism();
    const text = `[${facts},${it.controlLoop()}]`;
    known = { text, events, from: now, until: (JSON.parse(facts) as Mechanism).changes_at_ns ?? Infinity };
  }
  return known.text;
}

function images(rows: Uint32Array | null): Images | null {
  if (!rows || !isWhole) return null;
  lastImages = count(rows) > IMAGE_COUNT_MAX ? new Map() : imagesOf(need(), all(rows), lastImages);
  return lastImages;
}

function frame(): Frame {
  const it = need();
  const news = it.news();
  // The counts in the narrator's sentence must never lag behind the cards.
  if (news !== undefined) known = null;
  const sent = it.requests();
  const requests = sent === lastRequests ? null : (JSON.parse(sent) as Requests[]);
  lastRequests = sent;
  const screens = it.screens();
  const next = it.nextNs;
  const tasks = it.tasks() ?? null;

  return {
    now: Number(it.nowNs),
    next: next === undefined ? null : Number(next),
    events: Number(it.eventCount),
    fingerprint: it.fingerprint(),
    news: news === undefined ? null : (JSON.parse(news) as News),
    requests,
    tasks,
    images: images(tasks),
    mechanism: mechanism(it),
    screens: Array.from(it.waiting(), (terminal, index) => ({ terminal, text: screens[index] ?? "" })),
    prompt: it.prompt(),
    undoCount: it.undoCount,
    redoCount: it.redoCount,
  };
}

/** Sends the computed part of the run. The console has to be at its end. */
function tell(quiet: boolean, complete: boolean, tooLarge: boolean) {
  const it = need();
  const services = JSON.parse(it.availability()) as { id: number; uptime: Omit<Series, "id"> | null }[];
  const { stops, messages } = JSON.parse(it.narration()) as Narration;
  if (complete) survey = surveyRun(it, { stops, messages });

  const ahead: Ahead = {
    end: Number(it.nowNs),
    quiet,
    complete,
    tooLarge,
    lines: JSON.parse(it.lines()) as Line[],
    series: services.flatMap(({ id, uptime }) => (uptime ? [{ id, ...uptime }] : [])),
    stops,
    messages,
    pulse: JSON.parse(it.pulse()) as Pulse[],
    survey,
  };
  post({ ahead });
}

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
  if (isLooking || !isWhole || !swarm) return;
  isLooking = true;
  try {
    let tellAt = performance.now() + TELL_INTERVAL_MS;
    let events = PIECE_EVENTS;
    for (;;) {
      const mine = epoch;
      const it = need();
      it.standAtNs(farthest);
      const tooLarge = Number(it.eventCount) > EVENT_COUNT_MAX;
      const began = performance.now();
      const came = tooLarge ? "limit" : it.lookAheadNs(limit, events);
      const took = performance.now() - began;
      events = took > PIECE_MS ? Math.max(50, events >> 1) : Math.min(100_000, events * 2);
      farthest = it.nowNs;
      const complete = came !== "more";
      if (complete || performance.now() > tellAt) {
        const before = performance.now();
        tell(came === "quiet", complete, tooLarge);
        const after = performance.now();
        tellAt = after + Math.max(TELL_INTERVAL_MS, TELL_SHARE * (after - before));
      }
      if (complete) {
        await pause();
        if (mine === epoch && farthest >= limit) return;
        if (mine === epoch && (came === "quiet" || tooLarge)) return;
      }
      await pause();
    }
  } finally {
    isLooking = false;
  }
}

/** The run changes from here on. */
function newFuture(from: bigint) {
  epoch += 1;
  farthest = from;
  const margin = (from > need().lastNs ? from : need().lastNs) + BigInt(MARGIN_NS);
  limit = margin > limit ? margin : limit;
  // The request that changed it is answered first.
  void pause().then(lookAhead);
}

const moment = (at: number) => BigInt(Math.max(0, Math.round(at)));

/** The console at a moment. */
function standing(at: number): Console {
  need().standAtNs(moment(at));
  return need();
}

const questions: { [M in Method]: (...args: Parameters<Questions[M]>) => ReturnType<Questions[M]> } = {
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
    newFuture(swarm.nowNs);
    return { diagnostics: [], frame: first };
  },
  check: diagnostics,
  frame(at) {
    need().standAtNs(moment(at));
    return frame();
  },
  type(line, at) {
    const it = need();
    it.standAtNs(moment(at));
    const before = it.fingerprint();
    const prompt = it.prompt();
    const said = it.typeLine(line);
    const answer = {
      text: said.text,
      exitCode: said.exitCode,
      hasFailed: isWhole ? it.hasFailed() : said.exitCode !== 0,
      from: Number(said.fromNs),
      to: Number(said.toNs),
      request: said.request ?? null,
      path: said.path ?? null,
      content: said.content ?? null,
      // No line waits for the second half of the core because of its tips.
      tips: isWhole ? (JSON.parse(it.takeTips()) as Message[]) : [],
    };
    said.free();
    const isTraced = it.fingerprint() !== before;
    if (isTraced || answer.from !== answer.to) newFuture(it.nowNs);
    if (isTraced) source = null;
    // The page may show another moment first, and then needs a complete frame.
    forgetFrame();
    const after = frame();
    forgetFrame();
    return { answer, isTraced, prompt, frame: after };
  },
  peek(line, at) {
    const copy = standing(at).fork();
    const said = copy.typeLine(line);
    const { text } = said;
    said.free();
    copy.free();
    return text;
  },
  paste(text) {
    const found = need().paste(text);
    const plain = { commands: found.commands, rest: found.rest };
    found.free();
    return plain;
  },
  files(at) {
    const it = need();
    it.standAtNs(moment(at));
    const files = it.files();
    if (files === lastFiles) return null;
    lastFiles = files;
    return JSON.parse(files) as [string, string][];
  },
  write(name, text, at) {
    const it = need();
    it.standAtNs(moment(at));
    const isWritten = it.writeFile(name, text);
    newFuture(it.nowNs);
    source = null;
    return { ...frame(), isWritten };
  },
  complete(line, cursor) {
    const found = need().complete(line, cursor);
    const plain = { start: found.start, end: found.end, words: found.words };
    found.free();
    return plain;
  },
  task(id) {
    const text = need().task(id);
    return text === undefined ? null : JSON.parse(text);
  },
  why(id, at) {
    need().standAtNs(moment(at));
    const text = need().why(id);
    return text === undefined ? null : JSON.parse(text);
  },

  picture(at) {
    need().standAtNs(moment(at));
    return need().picture();
  },
  scenario() {
    // Keeps the comments and the layout of the file.
    if (source !== null) return source;
    const it = need();
    it.standAtNs(farthest);
    return it.scenario();
  },
  trace() {
    const it = need();
    it.standAtNs(farthest);
    return it.trace(0, 0xffff_ffff);
  },
  extend(to) {
    if (moment(to) > limit) limit = moment(to);
    void lookAhead();
    return null;
  },
  search: (yaml, onlyWhenSettled) => (runs = new Search(yaml, onlyWhenSettled)).runCount,
  searchStories: (yaml, depth, count) => (stories = new Stories(yaml, depth, count)).runCount,
  searchOn(most = Infinity) {
    const [search, until] = [experiment ?? runs ?? stories, performance.now() + SEARCH_MS];
    let played = 0;
    while (played < Math.min(most, search.runCount) && performance.now() < until) played = search.play();
    return played;
  },
  searchStack(name, files) {
    try {
      runs = Search.ofStack(name, JSON.stringify(files));
    } catch (why) {
      if (typeof why === "string") return JSON.parse(why);
      throw why;
    }
    return { count: runs.runCount, yaml: runs.baseline() };
  },
  report: (triesRemedies) => ({ ...JSON.parse(runs.report(triesRemedies) ?? ""), rows: JSON.parse(runs.rows()) }),
  found: () => [JSON.parse(runs.sheet()), JSON.parse(runs.causes())],
  foundRun: (promise, way) => ({
    yaml: runs.scenario(promise, way) ?? "",
    at: Number(runs.beginsNs(promise, way) ?? 0),
  }),
  clientRemedy: (promise) => JSON.parse(runs.clientRemedy(promise)),
  remedies: () => JSON.parse(runs.remedies()),
  foundStories: () => JSON.parse(stories.finish()),
  storyRun: (index) => stories.scenario(index) ?? "",
  remedy: (index) => JSON.parse(stories.remedy(index)),
  importCluster: (sources, redact) => JSON.parse(importCluster(JSON.stringify(sources), redact)),
  plan: (files, stack, prune, at) => JSON.parse(standing(at).plan(JSON.stringify(files), stack, prune)),
  likelyStack: (files, at) => standing(at).likelyStack(JSON.stringify(files)),
  variants: (yaml) => JSON.parse(variants(yaml)),
  edit: (yaml, edits) => edits.reduce((file, edit) => editExperiment(file, JSON.stringify(edit)), yaml),
  experiment(yaml) {
    const next = new Experiment(yaml);
    experiment?.free();
    return (experiment = next).runCount;
  },
  outcomes: () => JSON.parse(experiment?.board() ?? ""),
  replay: (variant, seed) => experiment?.replay(variant, BigInt(seed)),
  numbers: (yaml) => JSON.parse(variantNumbers(yaml)),
  setNumber: setVariantNumber,
  lint: (name, files, testsFixes) => JSON.parse(lintStack(name, JSON.stringify(files), testsFixes)),
  page: (markdown) => JSON.parse(readPage(markdown)),
  storedPage: (markdown, scenario) => JSON.parse(readStoredPage(markdown, scenario)),
  fittedPage: (markdown, yaml, scenario) =>
    JSON.parse(scenario === null ? fitPage(markdown, yaml) : fitStoredPage(markdown, yaml, scenario)),
  step: (block, index, at) => JSON.parse(standing(at).pageStep(JSON.stringify(block), index)),
  pageWarnings: (block, index, output, at) =>
    JSON.parse(standing(at).pageWarnings(JSON.stringify(block), index, output)),
  repairs: (machine, line, at) => JSON.parse(standing(at).pageRepairs(machine, line)),
  joins: (at) => JSON.parse(standing(at).pageJoins()),
  lesson: (yaml, language) => JSON.parse(lesson(yaml, language)),
  questionAt: (yaml) => Number(questionAtNs(yaml)),
  prediction: (yaml) => JSON.parse(prediction(yaml)),
  goals: (language, at) => JSON.parse(standing(at).goals(language)),
  isRepairable: (at) => standing(at).isRepairable(),
  account: (language, at) => JSON.parse(standing(at).account(language)),
  noteHelp: (hintCount, sawSolution) => need().noteHelp(hintCount, sawSolution),
  session: (at) => standing(at).scenario(),
  differences: (begins, at) => JSON.parse(standing(at).differences(moment(begins))),
  makeLesson: (draft, at) => standing(at).makeLesson(JSON.stringify(draft)),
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
