/** Finds examples by their titles, topics and descriptions. English words work in every language. */
import english from "virtual:descriptions";
import titles from "virtual:titles";
import { language, t } from "../messages";
import { menu } from "./topics";

const translated = language === "ko" ? (await import("../messages/descriptions.ko")).descriptions : {};

/** Without gaps, "rollback" also finds "roll back". */
const plain = (...texts: (string | undefined)[]) => texts.join().toLowerCase().replace(/[\s-]/g, "");

const examples = menu.flatMap(({ topic, entries }) =>
  entries.map(({ name, title }) => ({
    name,
    title,
    about: (translated[name] ?? english[name] ?? "").replaceAll("`", ""),
    head: plain(name, title, titles[name]),
    body: plain(t.topics[topic], translated[name], english[name]),
  })),
);

/** Returns the examples that have all words of a query. Those that have them in their titles come first. */
export function find(query: string) {
  const words = query.split(/\s+/).map((word) => plain(word));
  const has = (text: string) => words.every((word) => text.includes(word));
  return examples
    .filter(({ head, body }) => has(head + body))
    .sort((a, b) => Number(has(b.head)) - Number(has(a.head)));
}
