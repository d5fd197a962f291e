/**
 * What can stand at a place of a scenario, from the schema that the core's own types write.
 *
 * The position is found by indentation alone; errors are reported by the parser.
 */
import type { CompletionContext, CompletionResult } from "@codemirror/autocomplete";
import schema from "../../../../../scenario.schema.json";

export interface Node {
  $ref?: string;
  description?: string;
  type?: string | string[];
  properties?: Record<string, Node>;
  additionalProperties?: Node | boolean;
  items?: Node;
  anyOf?: Node[];
  oneOf?: Node[];
  allOf?: Node[];
  enum?: unknown[];
  const?: unknown;
}

const definitions = (schema as { $defs?: Record<string, Node> }).$defs ?? {};

/** References and alternatives are followed this far. */
const DEPTH_MAX = 8;

/** A node and everything that it stands for. */
function* meanings(node: Node, depth = 0): Generator<Node> {
  if (depth > DEPTH_MAX) return;

  if (node.$ref) {
    const definition = definitions[node.$ref.replace(/^.*\//, "")];
    if (definition) yield* meanings(definition, depth + 1);
  }
  yield node;
  for (const part of [...(node.anyOf ?? []), ...(node.oneOf ?? []), ...(node.allOf ?? [])]) {
    yield* meanings(part, depth + 1);
  }
}

/** The nodes that can stand under a key of a node. */
function* below(node: Node, key: string): Generator<Node> {
  for (const { items, properties, additionalProperties } of meanings(node)) {
    if (key === "[]") {
      if (items) yield items;
    } else if (properties?.[key]) {
      yield properties[key];
    } else if (typeof additionalProperties === "object") {
      yield additionalProperties;
    }
  }
}

/** A key or a dash, which holds what follows further to the right. */
interface Opener {
  key: string;
  column: number;
}

/** Returns the dashes at the start of a line, and the key after them. The key is empty if there is none. */
function openersOf(line: string): Opener[] {
  const [, lead = "", key = ""] = /^(\s*(?:-\s+)*)(?:([\w.-]+):)?/.exec(line) ?? [];
  // A dash may stand right below the key of its list, so it counts as one column further in.
  const dashes = [...lead.matchAll(/-/g)].map(({ index }) => ({ key: "[]", column: index + 1 }));
  return [...dashes, { key, column: lead.length }];
}

/** The keys above the last line of a text; `[]` is an element of a list. */
export function path(lines: string[]): string[] {
  const openers = lines.flatMap(openersOf);
  let column = openers.pop()?.column ?? 0;

  const keys: string[] = [];
  for (const opener of openers.reverse()) {
    if (opener.key && opener.column < column) {
      keys.unshift(opener.key);
      column = opener.column;
    }
  }
  return keys;
}

export interface Offer {
  label: string;
  info: string;
  isKey: boolean;
}

function valueOffers(node: Node): Offer[] {
  const values = [...(node.enum ?? [])];
  if ("const" in node) values.push(node.const);
  if (node.type === "boolean") values.push(true, false);
  return values.map((value) => ({ label: String(value), info: node.description ?? "", isKey: false }));
}

function keyOffers(node: Node): Offer[] {
  const properties = Object.entries(node.properties ?? {});
  return properties.map(([key, { description }]) => ({ label: key, info: description ?? "", isKey: true }));
}

/** What could stand at the end of a text. */
export function offers(text: string): Offer[] {
  const lines = text.split("\n");
  const last = lines.at(-1) ?? "";
  const keys = path(lines);
  const keyBeforeValue = /^\s*(?:-\s+)?([\w.-]+):\s+[\w-]*$/.exec(last)?.[1];
  if (keyBeforeValue) keys.push(keyBeforeValue);

  let nodes: Node[] = [schema as Node];
  for (const key of keys) nodes = nodes.flatMap((node) => [...below(node, key)]);

  const alternatives = nodes.flatMap((node) => [...meanings(node)]);
  const candidates = alternatives.flatMap(keyBeforeValue ? valueOffers : keyOffers);
  const byLabel = new Map(candidates.map((offer) => [offer.label, offer]));
  return [...byLabel.values()];
}

export function completeScenario(context: CompletionContext): CompletionResult | null {
  const word = context.matchBefore(/[\w-]*/);
  if (!word || (word.from === word.to && !context.explicit)) return null;

  const options = offers(context.state.sliceDoc(0, context.pos));
  if (options.length === 0) return null;

  return {
    from: word.from,
    options: options.map((offer) => ({
      label: offer.label,
      info: offer.info || "",
      apply: offer.isKey ? `${offer.label}: ` : offer.label,
    })),
    validFor: /^[\w-]*$/,
  };
}
