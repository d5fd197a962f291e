/**
 * What is open: a scenario of the project, a link, or a work of the user. It is saved when it changes, and the
 * address and the browser's history follow it.
 */
import { isEmbedded, preferences } from "../frame/preferences.svelte";
import type { Course } from "../lessons/course.svelte";
import { isReading, openPage, unread } from "../pages/open";
import { isTourSource, TOUR, type Reader, type Reading } from "../pages/reader.svelte";
import type { Shared } from "./share";
import type { Player } from "../simulation/player.svelte";
import { address, first, load, NO_CLUSTER, OWN, PAGE, wanted } from "../examples/scenarios";
import { settled } from "../simulation/sim";
import { areFiles, OwnStack } from "../stack/own.svelte";
import type { Named } from "./files";
import { isLocalFile } from "./local-file";
import { t } from "../messages";
import type { Destination } from "./start-document";
import { keepMoment, setAbandoned, tabWorks, takeMoment, works, type Work } from "./works";

/** How long after a change it is saved. */
const SAVE_MS = 400;

/** What is opened if nothing else is asked for. */
const frontPage = () => (preferences.isFirstVisit ? PAGE + TOUR : first.name);

/** What an entry of the browser's history stores. */
interface Entry {
  work?: number;
  /** Whether only the tab holds the latest state of that work. */
  isInTab?: boolean;
  /** A scenario of the project, where the address does not name it. */
  name?: string;
  at?: number;
}

const entry = () => history.state as Entry | null;

const workEntry = (id: number): Entry => ({ work: id, isInTab: tabWorks.has(id) });

/** Whether a reload has discarded the latest state of an entry's work. */
const isLost = ({ work, isInTab }: Entry) => isInTab && work !== undefined && !tabWorks.has(work);

/** Identifies the present entry of the browser's history. */
const entryName = () => `${entry()?.work ?? ""}${location.hash}`;

export class Opened {
  /** The name in the menu of what is open. */
  name = $state<string>(first.name);
  works = $state.raw<Work[]>(works());
  /** The work that a link was opened over. */
  before = $state<number | null>(null);
  isReady = $state(false);
  /** The lessons, once they are wanted. */
  course = $state.raw<Course | null>(null);

  /** The stack files that are being reviewed, on a cluster of their own. */
  stack = $state.raw<OwnStack | null>(null);

  /** The fragment that names or holds the last lesson that was opened. */
  lessonFragment = "";

  #player: Player;
  #reader = $state.raw<Reader | null>(null);
  /** The work that is being changed; null before the first change. */
  #workId: number | null = null;
  /** That work as this tab has last read or written it. */
  #stored: Work | null = null;
  /** Takes back the message about an address that leads nowhere. */
  #withdrawMessage: (() => void) | null = null;
  #isUnsaved = false;
  /** The saves that are on their way, one after the other. */
  #saving: Promise<void> | null = null;

  constructor(player: Player) {
    this.#player = player;
    player.onquestion = () => this.#beforeQuestion();
  }

  /** A question is a work of its own, and the browser's Back returns to the run that it was asked about. */
  async #beforeQuestion() {
    await this.save();
    const at = Math.round(this.#player.now);
    const origin: Entry = this.#workId === null ? { name: this.name, at } : { ...workEntry(this.#workId), at };

    return () => {
      history.replaceState(origin, "");
      history.pushState({}, "", address(OWN));
      this.#workId = null;
      this.name = OWN;
    };
  }

  /** The page that is read. It ends when its cluster is replaced. */
  get reader(): Reader | null {
    const { experiment, yaml } = this.#player;
    return !experiment && !this.course?.isMaking && this.#reader?.yaml === yaml ? this.#reader : null;
  }

  get title(): string {
    return this.works.find(({ id }) => OWN + id === this.name)?.name ?? this.#givenTitle;
  }

  get #givenTitle(): string {
    const { experiment, title = "" } = this.#player;
    return this.reader?.page.title || (!experiment && this.stack?.title) || (title ?? "");
  }

  /** Reads the works again. If the open one was deleted, its next change begins another. */
  refreshWorks() {
    this.works = works();
    if (this.name === OWN + this.#workId && !this.works.some(({ id }) => id === this.#workId)) {
      this.#workId = null;
      this.name = OWN;
    }
  }

  /** Opens a page of the user as a new work. False if it has mistakes. */
  read(markdown: string): Promise<boolean> {
    return this.#player.change(async () => {
      await this.save();
      if (!(await this.#openReading(unread({ markdown })))) return false;

      this.course?.leave();
      this.#workId = null;
      this.name = OWN;
      this.#player.changes += 1;
      return true;
    });
  }

  async #openReading(reading: Reading, at?: number): Promise<boolean> {
    const reader = await openPage(this.#player, reading, at);
    if (!reader) return false;

    this.#reader = reader;
    this.stack = null;
    return true;
  }

  /** Opens stack files as a new work. */
  async review(files: Named[]) {
    await this.part(true);
    // The cluster of the earlier work must not be saved or shared with these files.
    await this.#player.open(NO_CLUSTER);
    this.stack = this.#ownStack(files, false);
    this.name = OWN;
    this.#player.changes += 1;
  }

  #ownStack(files: Named[], isDeployed: boolean, showsCluster = false): OwnStack {
    const stack = new OwnStack(files, isDeployed, showsCluster, () => {
      // An edit gives the stack a fresh cluster, so what was typed in this one stays in a work of its own.
      const hasTyped = stack.deployed === stack.files && this.#player.terminal.log.at(-1)?.undoCount;
      if (hasTyped) this.#workId = null;
      this.#player.changes += 1;
    });
    return stack;
  }

  /** Opens a link or a work, with its page if it has one. Without a moment, it begins to play. */
  async #openShared({ yaml, page, stack, showsCluster }: Shared, at?: number, session?: unknown): Promise<boolean> {
    this.stack = areFiles(stack) ? this.#ownStack(stack, true, showsCluster === true) : null;
    this.#reader = null;
    if (isReading(page) && (await this.#openReading(page, at))) return true;
    if (session && (await (await import("./session")).resume(this.#player, session, at ?? 0))) return true;

    const isOpen = await this.#player.open(yaml, at);
    if (!isOpen) return false;

    this.#player.experiment?.resume(session);
    if (at === undefined) this.#player.begin();
    return true;
  }

  /** Closes the page or the stack files that stand beside the cluster. */
  #closeDocuments() {
    this.#reader = null;
    this.stack = null;
  }

  /** Closes the page, and keeps its cluster. After the first minute, that is remembered. */
  async closePage() {
    const reader = this.reader;
    if (!reader?.isTour) await this.save();
    this.#reader = null;

    if (this.#workId !== null) this.#player.changes += 1;
    else {
      this.name = reader?.page.example ?? OWN;
      history.replaceState({}, "", address(OWN));
    }

    if (reader?.isTour) preferences.endFirstVisit();
  }

  /** Opens what the address or the history names, now and whenever the user goes back or forward. */
  listen() {
    const follow = () => void this.#player.change(() => this.#followAddress());
    follow();
    addEventListener("popstate", follow);

    addEventListener("pagehide", () => keepMoment(entryName(), this.#player.now));
    addEventListener("storage", () => this.refreshWorks());
    addEventListener("beforeunload", (event) => {
      // A lesson is saved as the page is left, but a local file has no time then to check its new lines.
      const isSavedOnLeaving = this.course?.current && !isLocalFile;
      const isChanging = this.isReady && this.#player.clock.typing > 0;
      const isAtRisk = isChanging || this.#saving || (this.#isUnsaved && !isSavedOnLeaving);
      if (isAtRisk && !isEmbedded) event.preventDefault();
    });
  }

  async #followAddress() {
    // The browser is at another entry already, whose address must stay.
    await this.save(false);
    this.#withdrawMessage?.();

    const visited = { ...entry() };
    const leftAt = takeMoment(entryName());
    if (leftAt !== null) visited.at = leftAt;

    const destination = await this.#destination(visited);
    const { fragment } = destination;
    const link = fragment ? await (await import("./share")).unpack(fragment) : null;

    const isLesson = await this.#openLesson(fragment, link?.yaml ?? "");
    if (!isLesson) {
      const questionId = this.#player.experiment ? this.#workId : null;
      await this.#openEntry(visited, destination, link);
      if (questionId !== null && !link && !this.#player.experiment) this.#setAbandoned(questionId, true);
      if (isLost(visited)) (await import("./unopened")).explainLoss();

      // Back leads here, even after later changes.
      if (location.hash === "") {
        history.replaceState(this.#workId === null ? { name: this.name } : workEntry(this.#workId), "");
      }
    }
    this.isReady = true;
  }

  #setAbandoned(id: number, isAbandoned: boolean) {
    setAbandoned(id, isAbandoned);
    this.works = works();
  }

  /** Returns where the address leads. If neither it nor the history names anything, a single file has its own start. */
  async #destination(visited: Entry): Promise<Destination> {
    const fragment = location.hash.slice(1);
    const namesWork = this.works.some(({ id }) => id === visited.work);
    const namesExample = visited.name !== undefined && !visited.name.startsWith(OWN);
    if (!globalThis.packedPage || fragment || namesWork || namesExample) return { fragment };

    const { startDestination } = await import("./start-document");
    return startDestination();
  }

  /** Opens the first that exists: the entry's work, the link, the named example, the latest work, the front page. */
  async #openEntry(visited: Entry, { fragment, isUnplayed }: Destination, link: Shared | null) {
    const work = this.works.find(({ id }) => id === visited.work);
    if (work && (await this.#restore(work, visited.at))) {
      this.before = null;
      return;
    }

    const latest = isEmbedded ? undefined : this.works.find(({ isAbandoned }) => !isAbandoned);
    const linkedAt = isUnplayed ? undefined : link?.at;
    if (link && (await this.#openShared(link, visited.at ?? linkedAt))) {
      this.#workId = null;
      this.name = OWN;
      this.before = latest && latest.yaml !== link.yaml ? latest.id : null;
      return;
    }

    const example = wanted(`#${fragment || (visited.name ?? "")}`);
    if (example && (await this.#openByName(example.name, visited.at ?? example.at))) {
      this.before = null;
      return;
    }

    if (fragment && !/^lessons(=|$)/.test(fragment)) return this.#openNothing(fragment, link);
    if (latest && !isLost(visited) && (await this.#restore(latest, visited.at))) return;
    await this.#openByName(frontPage(), visited.at);
  }

  /** Says why an address leads nowhere. Another scenario would be taken for what the address names. */
  async #openNothing(fragment: string, link: Shared | null) {
    const { diagnostics } = this.#player;
    this.#closeDocuments();
    this.#workId = null;
    this.name = OWN;
    this.before = null;
    this.#player.isPlaying = false;
    await this.#player.open(NO_CLUSTER);
    this.#withdrawMessage = (await import("./unopened")).explainAddress(fragment, link && diagnostics);
  }

  /** Opens the list of lessons. */
  async list() {
    const course = await this.#loadCourse();
    course.isListed = true;
  }

  async #loadCourse(): Promise<Course> {
    if (!this.course) {
      const { Course } = await import("../lessons/course.svelte");
      this.course = new Course(
        () => this.#player,
        (name) => this.learn(name),
      );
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
      await this.#followAddress();
    });
  }

  /** Opens the lesson that a fragment names or holds: `lesson=first-service`. `lessons` is the list. */
  async #openLesson(fragment: string, linkedYaml: string): Promise<boolean> {
    this.course?.leave();
    const [, keyword, value = ""] = /^(lessons?)(?:=(.*))?$/.exec(fragment) ?? [];
    const holdsLesson = /^lesson:/m.test(linkedYaml);
    if (!keyword && !holdsLesson) return false;

    const course = await this.#loadCourse();
    const isList = keyword === "lessons";
    const isOpen = holdsLesson ? await course.openText(linkedYaml) : !isList && (await course.open(value));
    if (isOpen) {
      this.#workId = null;
      this.#closeDocuments();
      this.before = null;
      this.name = OWN;
      this.lessonFragment = fragment;
      return true;
    }

    // A link from another computer names what was solved there.
    if (isList && value) course.take({ solved: value.split("+"), attempts: {} });
    course.isListed = !holdsLesson && !isEmbedded;
    return false;
  }

  /** Opens a scenario from the menu. The browser's back button returns to what was open before. */
  open(name: string) {
    void this.#player.change(async () => {
      const at = Math.round(this.#player.now);
      if (!(await this.#openByName(name))) return;
      history.replaceState({ ...entry(), at }, "");
      history.pushState(this.#workId === null ? {} : workEntry(this.#workId), "", address(name));
    });
  }

  /** Returns to the work that a link was opened over. */
  openBefore() {
    this.open(OWN + this.before);
    this.before = null;
  }

  async #openByName(name: string, at?: number): Promise<boolean> {
    await this.save();
    this.course?.leave();
    this.#withdrawMessage?.();

    const work = this.works.find((candidate) => OWN + candidate.id === name);
    if (work) return this.#restore(work, at);

    if (name.startsWith(PAGE)) {
      if (!(await this.#openReading(unread({ name: name.slice(PAGE.length) }), at))) return false;
      this.#workId = null;
      this.name = name;
      return true;
    }

    const yaml = await load(name);
    if (yaml === null) return false;

    const player = this.#player;
    player.isPlaying = false;
    const beginsAt = name === first.name ? first.at : 0;
    if (!(await player.open(yaml, at ?? beginsAt))) return false;

    player.example = yaml;
    this.#workId = null;
    this.#closeDocuments();
    this.name = name;
    if (at === undefined) player.begin();
    return true;
  }

  async #restore(work: Work, at = work.at): Promise<boolean> {
    this.#player.isPlaying = false;
    if (!(await this.#openShared(work, at, work.session))) return false;

    if (work.isAbandoned) this.#setAbandoned(work.id, false);
    this.#workId = work.id;
    this.#stored = work;
    this.name = OWN + work.id;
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
    const entryAtStart = entryName();
    while (this.#saving) await this.#saving;
    if (!this.#isUnsaved) return;
    this.#isUnsaved = false;

    // A lesson is no work: it is kept with the progress.
    if (this.course?.current) return this.course.save();
    if (isEmbedded) return;

    this.#saving = this.#keep(isPresent ? entryAtStart : null).finally(() => (this.#saving = null));
    await this.#saving;
  }

  async #keep(entryAtStart: string | null) {
    // A page that was closed stays in its work, with the edits of its blocks.
    const page = this.#stored?.id === this.#workId ? this.#stored.page : undefined;
    if (!this.reader && isReading(page) && !isTourSource(page.source)) this.#workId = null;

    this.#workId ??= Date.now();
    const id = this.#workId;

    // Writing a scenario needs the second half of the core.
    const [{ keep }] = await Promise.all([import("./keep"), settled]);
    const { yaml, experiment, terminal } = this.#player;
    const hasTyped = !this.reader && terminal.log.length > 0;
    const work: Work = {
      id,
      title: this.#givenTitle || t.untitled,
      session: experiment?.session ?? (hasTyped ? { yaml, log: terminal.log } : undefined),
      at: this.#player.now,
      page: this.reader?.reading,
      stack: this.stack?.files,
      yaml: await this.#player.file(),
    };

    await keep(work, this.#stored, (kept) => {
      this.works = works();
      if (this.#workId !== id) return;

      this.#workId = kept.id;
      this.#stored = kept;
      this.name = OWN + kept.id;

      const isEntryCurrent = !location.hash && entry()?.work === kept.id && entry()?.isInTab === tabWorks.has(kept.id);
      // A link that was opened meanwhile must keep its address.
      if (entryName() === entryAtStart && !isEntryCurrent) {
        history.replaceState(workEntry(kept.id), "", address(this.name));
      }
    });
  }

  /** Saves what is open. What is changed from now on is another work if `isNew`. */
  async part(isNew: boolean) {
    await this.save();
    this.course?.leave();
    this.#closeDocuments();
    if (isNew) this.#workId = null;
  }
}
