/** Messages of the core that the page words for newcomers. The command line keeps its texts: scripts read them. */
import type { Message } from "../core";
import { hasCode } from "./code";

const PLAINER: Partial<Record<Message["code"], string>> = {
  "event.created_to_wait": "created, waits for its turn",
  "event.may_start": "cleared to start",
  "expect.none_may_fail": "no request may fail",
  "tip.swarm_exists": "This swarm exists from the start.",
};

const AVAILABILITIES: Record<string, string> = {
  drain: "is set to drain",
  pause: "is paused",
  active: "is active again",
};

function reworded(message: Message): string | undefined {
  if (hasCode(message, "check.answered")) return `no request from the client “${message.args.client}” may fail`;
  if (hasCode(message, "event.node_availability")) {
    return `node ${message.args.node} ${AVAILABILITIES[message.args.availability]}`;
  }
  return PLAINER[message.code];
}

/** A single manager is neither "the managers" nor "the leader". In the past tense, its verbs stay as they are. */
export const forOneManager = (sentence: string) =>
  sentence
    .replace(/\b(the) (?:managers|leader)(?= (told|heard|marked|gave|paused|began|learned)\b)/gi, "$1 manager")
    .replace(/\b(the) managers notice\b/gi, "$1 manager notices");

const isMessage = (value: unknown): value is Message => typeof value === "object" && value !== null && "code" in value;

/** Rewords the parts of an English text whose messages have plainer words. */
export function plainly(text: string, message: Message): string {
  const plain = reworded(message);
  if (plain) return text.replace(message.text, () => plain);

  const innerMessages = Object.values<unknown>(message.args).flat().filter(isMessage);
  return innerMessages.reduce(plainly, text);
}
