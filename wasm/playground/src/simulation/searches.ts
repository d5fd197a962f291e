/** The worker's answers about searches and experiments, which play many runs and need no console. */
import { Experiment, Search, Stories } from "../../../pkg/swarmlab_wasm_bg.js";
import type { Questions } from "./protocol";

/** How often the progress of a search is reported, in milliseconds. */
const SEARCH_MS = 120;

/** A worker that searches does nothing else, and makes one search. */
let runs: Search;
let stories: Stories;
let experiment: Experiment | undefined;

export const searchQuestions = {
  search(yaml, onlyWhenSettled) {
    runs = new Search(yaml, onlyWhenSettled);
    return runs.runCount;
  },

  searchStories(yaml, depth) {
    stories = new Stories(yaml, depth);
    return stories.runCount;
  },

  searchOn(most = Infinity) {
    const search = experiment ?? runs ?? stories;
    const until = performance.now() + SEARCH_MS;

    let played = 0;
    while (played < Math.min(most, search.runCount) && performance.now() < until) played = search.play();
    return played;
  },

  searchStack(files) {
    try {
      runs = Search.ofStack("", JSON.stringify(files));
    } catch (why) {
      // The core throws a mistake in the files as JSON.
      if (typeof why === "string") return JSON.parse(why);
      throw why;
    }
    return { yaml: runs.baseline() };
  },

  listRuns: () => runs.listRuns(),

  report: (triesRemedies) => ({ ...JSON.parse(runs.report(triesRemedies) ?? ""), rows: JSON.parse(runs.rows()) }),
  found: () => [JSON.parse(runs.sheet()), JSON.parse(runs.causes())],
  foundRun: (promise, way) => ({
    yaml: runs.scenario(promise, way) ?? "",
    at: Number(runs.beginsNs(promise, way) ?? 0),
  }),
  settledRun(promise, way) {
    const run = JSON.parse(runs.settledRun(promise, way)) as [string, number] | null;
    return run && { yaml: run[0], at: run[1] };
  },
  remedies: () => JSON.parse(runs.remedies()),
  foundStories: () => JSON.parse(stories.finish()),
  storyRun: (index) => stories.scenario(index) ?? "",
  storyFixes: () => JSON.parse(stories.fixes()),
  remedy: (index) => JSON.parse(stories.remedy(index)),

  experiment(yaml) {
    const next = new Experiment(yaml);
    experiment?.free();
    experiment = next;
    return experiment.runCount;
  },

  outcomes: () => JSON.parse(experiment?.board() ?? ""),
  playback: (seed) => JSON.parse(experiment?.playback(seed === null ? undefined : BigInt(seed)) ?? "null"),
  replay: (variant, seed) => experiment?.replay(variant, BigInt(seed)),
} satisfies Partial<Questions>;
