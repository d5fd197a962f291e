/** Walks through a computed run in the worker, so that the picture can be planned for its fullest moment. */
import type { Console } from "../../../pkg/swarmlab_wasm_bg.js";
import type { Mechanism, Narration, News, TaskView, View } from "../core";
import { EMPTY_CENSUS, fullest, PICTURED_NODES_MAX, PICTURED_TASKS_MAX, takeCensus, type Census } from "./census";
import { renew } from "./news";
import { all, isShown, type Task } from "./tasks";
import { withoutDigest, withVersionsOf, type Images, type Version } from "./versions";

export interface Survey {
  census: Census;
  versions: Version[];
}

export const NO_SURVEY: Survey = { census: EMPTY_CENSUS, versions: [] };

/** A survey plays the run once more, and the worker answers nothing meanwhile. So long runs get none. */
const EVENT_COUNT_MAX = 60_000;
/** Among more moments, the survey takes an even sample. */
const MOMENT_COUNT_MAX = 120;

/** Returns the images of the tasks that are drawn. The core is asked only about those that `known` lacks. */
export function imagesOf(swarm: Console, tasks: Task[], known: Images): Images {
  const nowMs = Number(swarm.nowNs) / 1e6;
  const wanted = tasks.length > PICTURED_TASKS_MAX ? tasks.filter((task) => isShown(task, nowMs)) : tasks;
  if (wanted.length > PICTURED_TASKS_MAX) return new Map();

  const ask = (id: number) => withoutDigest((JSON.parse(swarm.task(id) ?? "null") as TaskView | null)?.image ?? "");
  return new Map(wanted.map(({ id }) => [id, known.get(id) ?? ask(id)]));
}

/** A node gains tasks only by an assignment, and the narrator stops at the other changes. */
function momentsToVisit({ stops, messages }: Narration, end: number): number[] {
  const moments = [...new Set([...stops, ...messages].map(({ at_ns }) => at_ns))].sort((a, b) => a - b);
  const stride = Math.ceil(moments.length / MOMENT_COUNT_MAX);
  return [0, ...moments.filter((_, index) => index % stride === 0), end];
}

/** Surveys the run of a console that stands at its end. */
export function surveyRun(swarm: Console, narration: Narration): Survey {
  if (swarm.eventCount > EVENT_COUNT_MAX) return NO_SURVEY;

  // A console reports only what is new since it was last asked, and those reports belong to the page.
  const copy = swarm.fork();
  copy.lookAnew();

  let { census, versions } = NO_SURVEY;
  let view: View | null = null;
  let tasks: Task[] = [];
  let images: Images = new Map();

  for (const at of momentsToVisit(narration, Number(swarm.nowNs))) {
    copy.standAtNs(BigInt(at));
    const news = copy.news();
    const rows = copy.tasks();
    if (news !== undefined) view = renew(view, JSON.parse(news) as News);
    if (!view || view.nodes.length > PICTURED_NODES_MAX) break;
    if (rows) tasks = all(rows);

    const mechanism = JSON.parse(copy.mechanism()) as Mechanism;
    census = fullest(census, takeCensus(view, tasks, mechanism, at / 1e6));
    images = imagesOf(copy, tasks, images);
    versions = withVersionsOf(versions, tasks, images);
  }

  copy.free();
  return { census, versions };
}
