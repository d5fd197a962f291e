/** One swarm, or two with the same past side by side: A, and B as a copy that goes on by itself. */
import type { Line, StoryView } from "./core";
import { Player } from "./player.svelte";

/** How long before a failure the page begins to play it. */
const LEAD_NS = 2e9;
const STORY_SPEED = 5;

/** Expectations may differ while the runs are the same. */
const happens = (line: Line) => line.kind !== "holds" && line.kind !== "fails";

export class Pair {
  player = $state.raw(new Player());
  other = $state.raw<Player | null>(null);
  /** Whether the console belongs to B. */
  isOther = $state(false);
  active: Player = $derived(this.other && this.isOther ? this.other : this.player);
  passive: Player | null = $derived(this.other && this.isOther ? this.player : this.other);
  /** The failure that B shows and when it happens, or the story that begins then. */
  watched = $state.raw<{ what: string; at: number; story: StoryView | undefined } | null>(null);
  /** When the two first differ; null if they do not. */
  parted: number | null = $derived.by(() => {
    if (!this.other) return null;
    const [a, b] = [this.player.lines.filter(happens), this.other.lines.filter(happens)];
    const place = a.findIndex((line, index) => line.at_ns !== b[index]?.at_ns || line.text !== b[index]?.text);
    const first = place < 0 ? (b.length > a.length ? b[a.length] : undefined) : a[place];
    return first ? Math.min(first.at_ns, b[place]?.at_ns ?? first.at_ns) : null;
  });

  get part(): "A" | "B" {
    return this.isOther ? "B" : "A";
  }

  /** Both show the same moment. Called whenever the active one moves. */
  follow() {
    this.passive?.follow(this.active.now, this.active.motion === "jump");
  }

  async #fork(yaml: string, at: number): Promise<Player | null> {
    const fork = new Player();
    this.player.isPlaying = false;
    if (!(await fork.open(yaml, at))) {
      fork.close();
      return null;
    }
    fork.speed = this.player.speed;
    return fork;
  }

  async compare() {
    const fork = await this.#fork(await this.player.sim.ask("scenario"), this.player.now);
    if (!fork) return;
    this.other = fork;
    this.isOther = true;
  }

  /** Compares the swarm with a copy in which a failure happens, from shortly before it. */
  async watch(yaml: string, wrongAt: number, story?: StoryView) {
    if (this.watched) this.leave();
    else if (this.other) this.keepOne();
    const at = Math.max(0, wrongAt - LEAD_NS);
    const fork = await this.#fork(yaml, at);
    if (!fork) return;
    this.player.seek(at);
    this.other = fork;
    this.isOther = true;
    this.watched = { what: fork.view?.title ?? "", at: wrongAt, story };
    // Its nodes are away for a minute each.
    if (story) fork.speed = Math.max(fork.speed, STORY_SPEED);
    fork.isPlaying = true;
  }

  /** Back to A alone. */
  leave() {
    this.isOther = false;
    this.keepOne();
  }

  /** Keeps the active swarm and closes the other. */
  keepOne() {
    this.passive?.close();
    const isAnother = this.active !== this.player;
    this.player = this.active;
    this.other = null;
    this.isOther = false;
    this.watched = null;
    if (isAnother) this.player.changes += 1;
  }

  /** Makes A or B the active one. */
  choose(isOther: boolean) {
    if (!this.other || this.isOther === isOther) return;
    const from = this.active;
    this.isOther = isOther;
    this.active.speed = from.speed;
    this.active.isPlaying = from.isPlaying;
    from.isPlaying = false;
  }
}
