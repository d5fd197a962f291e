/** Between two frames little changes: only that comes from the core. */
import type { News, View } from "../core";

/** A view with what is new of it. Nodes that are as they were stay the same objects. */
export function renew(before: View | null, { is_whole, view }: News): View {
  if (is_whole || !before) return view;
  if (view.nodes.length === 0) return { ...view, nodes: before.nodes };
  const news = new Map(view.nodes.map((node) => [node.id, node]));
  const nodes = before.nodes.map((node) => {
    const now = news.get(node.id) ?? node;
    news.delete(node.id);
    return now;
  });
  return { ...view, nodes: [...nodes, ...news.values()] };
}
