/** Between two frames little changes: only that comes from the core. */
import type { News, View } from "../core";

/** A view with what is new of it. Nodes that are as they were stay the same objects. */
export function renew(before: View | null, { is_whole, view }: News): View {
  if (is_whole || !before) return view;
  if (view.nodes.length === 0) return { ...view, nodes: before.nodes };

  const changed = new Map(view.nodes.map((node) => [node.id, node]));
  const nodes = before.nodes.map((node) => {
    const latest = changed.get(node.id) ?? node;
    changed.delete(node.id);
    return latest;
  });

  // The changed nodes that are left have just joined.
  return { ...view, nodes: [...nodes, ...changed.values()] };
}
