/** The ways into an experiment: a file, a "What if…", and a failure that "Break it" has found. */
import { alert, withdraw } from "../frame/alerts.svelte";
import type { ExperimentEdit, StoryView } from "../core";
import { questionAfter } from "../examples/questions";
import type { Player } from "../simulation/player.svelte";
import Board from "./Board.svelte";
import { Column } from "./column.svelte";
import { COLUMN_COUNT_MAX, Experiment, LEAD_NS } from "./experiment.svelte";
import Details from "./Details.svelte";
import Script from "./Script.svelte";
import { editsOf, type Wish } from "./offers";
import Target from "./Target.svelte";
import Telling from "./Telling.svelte";
import { reason, texts } from "./texts";

export { default as Questions } from "./Questions.svelte";

const parts = { Board, Details, Script, Target, Telling, questionAfter };

/** The nodes of a story are away for a minute each. */
const STORY_SPEED = 5;

/** Opens a file in place of what is open, with or without variants. False if it has errors. */
export async function open(lead: Player, yaml: string, at: number): Promise<boolean> {
  withdraw("experiment");
  try {
    await new Experiment(lead, parts).open(yaml, at);
    return true;
  } catch (why) {
    lead.diagnostics = await lead.sim.ask("check", yaml);
    if (!lead.diagnostics.some(({ severity }) => severity === "error"))
      alert("experiment", texts.notOpened(reason(why)));
    return false;
  }
}

/** Adds a variant of a swarm: of the only one, or of a column. Throws what the core has against it. */
export function vary(player: Player, wish: Wish): Promise<void> {
  const lead = player instanceof Column ? player.lead : player;
  withdraw("experiment");

  return lead.inTurn(async () => {
    const experiment = lead.experiment ?? new Experiment(lead, parts, await lead.file());
    const { columns } = experiment;
    if (columns.length >= COLUMN_COUNT_MAX) throw new Error(texts.full);

    const like = player instanceof Column ? player.index : null;
    // A variant names the one that it was made from, unless that is the unchanged swarm.
    const origin = like === null ? undefined : columns[like]?.name;
    const name = origin && origin !== texts.asItIs ? `${origin} + ${wish.what}` : wish.what;

    const edits = editsOf(wish, like, name);
    if (like === null) edits.push({ question: texts.question(wish.what) });

    const onasked = lead.experiment ? undefined : await lead.onquestion?.();
    await experiment.apply(edits);
    onasked?.();

    // A copy is made to be typed into.
    if (wish.set.length === 0) experiment.choose(experiment.columns.at(-1) ?? null);
  });
}

/** Shows a run with a failure beside the swarm without it, from shortly before the failure. Nothing is saved. */
export async function watch(lead: Player, base: string, run: string, at: number, cause: string | StoryView) {
  const experiment = lead.experiment ?? new Experiment(lead, parts, base);
  await experiment.attempt(async () => {
    const what = typeof cause === "string" ? cause : texts.oneAfterAnother;
    const story = typeof cause === "string" ? undefined : cause;
    const edits: ExperimentEdit[] = [
      { add: { name: what, set: [], like: null, first_name: texts.undisturbed } },
      { sessions: [base, run] },
      { question: story ? texts.question(what) : texts.failureQuestion(what) },
    ];

    await experiment.show(await lead.sim.ask("edit", base, edits), Math.max(0, at - LEAD_NS));
    experiment.watched = { story };

    if (story) lead.clock.speed = Math.max(lead.clock.speed, STORY_SPEED);
    lead.isPlaying = true;
  });
}
