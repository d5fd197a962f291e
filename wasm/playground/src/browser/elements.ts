/** The answer of a simulated server as the harmless elements of a page: no attribute of it reaches the screen. */
import type { PageNode, PageTag } from "../core";

const KEPT_TAGS = [
  "blockquote",
  "br",
  "del",
  "em",
  "hr",
  "li",
  "ol",
  "p",
  "strong",
  "table",
  "td",
  "th",
  "tr",
  "ul",
] as const;
const TAGS = new Map<string, PageTag>([
  ...KEPT_TAGS.map((tag) => [tag, tag] as const),
  ["b", "strong"],
  ["i", "em"],
  ["div", "p"],
]);
const DEPTH_MAX = 40;

function convert(node: Node, depth: number): PageNode[] {
  const name = node.nodeName.toLowerCase();
  if (["script", "template", "#comment"].includes(name)) return [];
  if (name === "#text" || name === "pre" || depth === DEPTH_MAX) {
    return [{ tag: name === "pre" ? name : "text", text: node.textContent ?? "", number: 0, children: [] }];
  }

  const children = [...node.childNodes].flatMap((child) => convert(child, depth + 1));
  const level = /^h(\d)$/.exec(name)?.[1];
  const tag = level ? "heading" : TAGS.get(name);
  return tag ? [{ tag, text: "", number: Number(level ?? 1), children }] : children;
}

export function elements(body: string): { title: string; nodes: PageNode[] } {
  if (!/^\s*</.test(body)) return { title: "", nodes: [{ tag: "pre", text: body, number: 0, children: [] }] };

  // A parsed document runs and loads nothing, but its styles would be reported as breaches of the page's policy.
  const withoutAttributes = body.replace(
    /<(\/?)(\w+)\b[^<>]*>/g,
    (_, slash: string, name: string) => `<${slash}${name.replace(/^style$/i, "template")}>`,
  );
  const parsed = new DOMParser().parseFromString(withoutAttributes, "text/html");
  return { title: parsed.querySelector("title")?.textContent ?? "", nodes: convert(parsed.body, 0) };
}
