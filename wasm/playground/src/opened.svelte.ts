/**
 * What is open: a scenario of the project, a link, or a work of the user. It is saved when it changes, and the
 * address and the browser's history follow it.
 */
import { tick } from "svelte";
import type { Course } from "./lessons/course.svelte";
import type { Pair } from "./pair.svelte";
import { address, first, load, OWN, wanted } from "./scenarios";
import { settled } from "./sim";
import { t } from "./messages";
import { keep, keepMoment, takeMoment, works, type Work } from "./works";

/** How long after a change it is saved. */
const SAVE_MS = 400;

/** What an entry of the browser's history stores. */
interface Entry {
  work?: number;
  /** A scenario of the project, where the address does not name it. */
  name?: string;
  at?: number;
}

const entry = () => history.state as Entry | null;

/** Identifies the present entry of the browser's history. */
const entryName = () => `${entry()?.work ?? ""}${location.hash}`;

export class Opened {
  /** Its name in the menu. */
  name = $state<string>(first.name);
  mine = $state.raw<Work[]>(works());
  /** The work that a link was opened over. */
  before = $state<number | null>(null);
  isReady = $state(false);
  /** The lessons, once they are wanted. */
  course = $state.raw<Course | null>(null);

  #pair: Pair;
  /** The work that is being changed; null before the first change. */
  #work: number | null = null;
  #isUnsaved = false;

  constructor(pair: Pair) {
    this.#pair = pair;
  }

  get #player() {
    return this.#pair.player;
  }

  /** Opens what the address or the history names, now and whenever the user goes back or forward. */
  listen() {
    const begin = () => void this.#player.change(() => this.#begin());
    begin();
    addEventListener("popstate", begin);
    addEventListener("pagehide", () => keepMoment(entryName(), this.#player.now));
  }

  async #begin() {
    await this.#beAlone();
    // The browser is at another entry already, whose address must stay.
    await this.save(false);
    const opened = { ...entry() };
    const left = takeMoment(entryName());
    if (left !== null) opened.at = left;
    const own = this.mine.find((one) => one.id === opened.work);
    const link = location.hash.length > 1 ? await (await import("./share")).unpack(location.hash.slice(1)) : null;
    if (await this.#teach(link?.yaml ?? "")) {
      this.isReady = true;
      return;
    }
    const named = wanted(location.hash || `#${opened.name ?? ""}`);
    const last = this.mine[0];
    if (own && (await this.#restore(own, opened.at))) this.before = null;
    else if (link && (await this.#player.open(link.yaml, opened.at ?? link.at))) {
      this.#work = null;
      this.name = OWN;
      this.before = last && last.yaml !== link.yaml ? last.id : null;
    } else if (named && (await this.#choose(named.name, opened.at ?? named.at))) this.before = null;
    else if (!last || !(await this.#restore(last, opened.at))) await this.#choose(first.name, opened.at);
    // Back leads here, even after later changes.
    if (location.hash === "") {
      history.replaceState(this.#work === null ? { name: first.name } : { work: this.#work }, "");
    }
    this.isReady = true;
  }

  /** Opens the list of lessons. */
  async list() {
    const course = await this.#attend();
    course.isListed = true;
  }

  async #attend(): Promise<Course> {
    if (!this.course) {
      const { Course } = await import("./lessons/course.svelte");
      this.course = new Course(() => this.#player);
    }
    await this.course.prepare();
    return this.course;
  }

  /** Opens a lesson. The browser's back button returns to what was open before. */
  learn(name: string) {
    void this.#player.change(async () => {
      await this.save();
      history.replaceState({ ...entry(), at: Math.round(this.#player.now) }, "");
      history.pushState({}, "", address(`lesson=${name}`));
      await this.#begin();
    });
  }

  /** Opens the lesson that the address names or holds: `#lesson=first-service`. `#lessons` is the list. */
  async #teach(yaml: string): Promise<boolean> {
    this.course?.leave();
    const [, isList, name = ""] = /^#lesson(s?)(?:=(.*))?$/.exec(location.hash) ?? [];
    const isOwn = /^lesson:/m.test(yaml);
    if (isList === undefined && !isOwn) return false;
    const course = await this.#attend();
    if (isOwn ? await course.openText(yaml) : !isList && (await course.open(name))) {
      this.#work = null;
      this.before = null;
      this.name = OWN;
      return true;
    }
    // A link from another computer names what was solved there.
    if (isList && name) course.take({ solved: name.split("+"), attempts: {} });
    course.isListed = !isOwn;
    return false;
  }

  /** Opens a scenario from the menu. The browser's back button returns to what was open before. */
  open(name: string) {
    void this.#player.change(async () => {
      const at = Math.round(this.#player.now);
      if (!(await this.#choose(name))) return;
      history.replaceState({ ...entry(), at }, "");
      history.pushState(this.#work === null ? {} : { work: this.#work }, "", address(name));
    });
  }

  /** Back to the work that a link was opened over. */
  openBefore() {
    this.open(OWN + this.before);
    this.before = null;
  }

  /** Ends a comparison before another scenario is opened. The changes in the active swarm are kept. */
  async #beAlone() {
    if (!this.#pair.other) return;
    if (this.#pair.active.changes === 0) this.#pair.leave();
    else this.#pair.keepOne();
    await tick();
  }

  async #choose(name: string, at?: number): Promise<boolean> {
    await this.#beAlone();
    await this.save();
    this.course?.leave();
    const own = this.mine.find((one) => OWN + one.id === name);
    if (own) return this.#restore(own, at);
    const yaml = await load(name);
    if (yaml === null) return false;
    const player = this.#player;
    player.isPlaying = false;
    if (!(await player.open(yaml, at ?? (name === first.name ? first.at : 0)))) return false;
    this.#work = null;
    this.name = name;
    player.isPlaying = at === undefined;
    return true;
  }

  async #restore(own: Work, at = own.at): Promise<boolean> {
    this.#player.isPlaying = false;
    if (!(await this.#player.open(own.yaml, at))) return false;
    this.#work = own.id;
    this.name = OWN + own.id;
    return true;
  }

  /** Saves a change soon, unless another one comes first. Returns what cancels it. */
  saveSoon(): () => void {
    this.#isUnsaved = true;
    const timer = setTimeout(() => void this.save(), SAVE_MS);
    return () => clearTimeout(timer);
  }

  /** Saves what was changed. It gets the present entry of the browser's history, unless the browser has left it. */
  async save(isPresent = true) {
    if (!this.#isUnsaved) return;
    this.#isUnsaved = false;
    // A lesson is no work: it is kept with the progress.
    if (this.course?.current) return this.course.save();
    const id = (this.#work ??= Date.now());
    const startedAt = entryName();
    // Writing a scenario needs the second half of the core.
    await settled;
    const [title, at] = [this.#player.view?.title ?? t.untitled, this.#player.now];
    this.mine = keep({ id, title, at, yaml: await this.#player.sim.ask("scenario") });
    if (this.#work !== id) return;
    this.name = OWN + id;
    // A link that was opened meanwhile must keep its address.
    if (entryName() !== startedAt) return;
    if (isPresent && entry()?.work !== id) history.replaceState({ work: id }, "", address(this.name));
  }

  /** Saves what is open. What is changed from now on is another work if `isNew`. */
  async part(isNew: boolean) {
    await this.save();
    this.course?.leave();
    if (isNew) this.#work = null;
  }

  /** A link to what is open: it names a scenario of the project, and contains one that was changed. */
  async share(): Promise<string> {
    if (this.course?.current) return location.href;
    const { active } = this.#pair;
    const [yaml, at] = [await active.sim.ask("scenario"), Math.round(active.now)];
    const isNamed = !this.name.startsWith(OWN) && yaml === (await load(this.name));
    const fragment = isNamed ? `${this.name}@${at / 1e9}` : await (await import("./share")).pack({ yaml, at });
    history.replaceState(null, "", `#${fragment}`);
    return location.href;
  }
}
