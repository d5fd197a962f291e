/**
 * The texts of the page. `?lang=ko` or `?lang=en` chooses a language, which is remembered; the browser's is
 * the default. The core reports messages with a code, which every language words itself. Command lines and
 * docker's output stay English.
 */
import type { Counts, Line, Message, NodeView, Notice } from "../core";
import { en } from "./en";
import { plainly } from "./words.en";

/** Texts of the same kind, with other words. */
type Like<T> = T extends string
  ? string
  : T extends (...parts: infer P) => string
    ? (...parts: P) => string
    : { readonly [K in keyof T]: Like<T[K]> };

export type Messages = Like<typeof en>;

export type Language = "en" | "ko";

const STORAGE_KEY = "swarmlab.language";

function choose(): Language {
  if (typeof location === "undefined") return "en";

  const asked = new URLSearchParams(location.search).get("lang");
  if (asked === "en" || asked === "ko") {
    remember(asked);
    return asked;
  }

  try {
    const kept = localStorage.getItem(STORAGE_KEY);
    if (kept === "en" || kept === "ko") return kept;
  } catch {
    // A closed store remembers nothing.
  }
  return navigator.language.startsWith("ko") ? "ko" : "en";
}

function remember(language: Language) {
  try {
    localStorage.setItem(STORAGE_KEY, language);
  } catch {
    // Without a store, the language is chosen anew at the next visit.
  }
}

export const language = choose();

async function loadKorean() {
  const [{ ko }, { ko: words, say, note }] = await Promise.all([import("./ko"), import("./words.ko")]);
  return { texts: ko, words, say, note };
}

/** Korean is fetched only where it is shown. */
const korean = language === "ko" ? await loadKorean() : null;

export const t: Messages = korean ? korean.texts : en;

/** Fetches the texts of the core that the first picture does not need. */
export async function completeWords() {
  if (korean) Object.assign(korean.words, (await import("./later.ko")).ko);
}

/** Translates a message of the core. */
const say = korean ? korean.say : (message: Message) => message.text;

/** The state of a node as the managers see it, or why the node is not up. */
export function nodeState(node: NodeView): string {
  if (node.is_up) return node.state;
  if (node.has_left) return t.left;
  if (node.is_booting) return t.booting;
  return node.has_power ? t.noEngine : t.power;
}

/** Words a text of the core in the language of the page. `message` is the same text as data. */
export function words(english: string, message: Message | null | undefined): string {
  if (!message) return english;
  return language === "en" ? plainly(english, message) : say(message);
}

/** A note or a reason in a scenario: those of the project are translated. */
export const note = korean ? korean.note : (text: string) => text;

/** The text of an event. Texts of users and docker are not translated. */
export const eventText = (line: Line) => (line.kind === "note" ? note(line.text) : words(line.text, line.message));

/** A notice, and what helps. */
export function told(notice: Notice): { what: string; wayOut: string } {
  if (language === "en") return { what: notice.what, wayOut: notice.way_out };

  const what = say(notice.message);
  return {
    what: notice.subject ? `${notice.subject}: ${what}` : what,
    wayOut: notice.remedy ? say(notice.remedy) : "",
  };
}

/** Shows the page in another language. The fragment, and with it what it links to, is kept. */
export function speak(other: Language) {
  remember(other);
  const address = new URL(location.href);
  address.searchParams.delete("lang");
  if (address.href === location.href) location.reload();
  else location.href = address.href;
}

/** Says how requests failed, with a phrase for each kind. */
export function failures(counts: Counts): string[] {
  const kinds = ["refused", "reset", "timed_out", "unresolved", "errors"] as const;
  return kinds.flatMap((kind) => (counts[kind] ? t.fates[kind](counts[kind]) : []));
}
