/** The steps of a story in words. */
import type { StoryStepView } from "../core";
import { texts } from "./texts";

export function operation({ kind, subject }: StoryStepView): string {
  if (!kind) return texts.atFirst;
  return texts.operations[kind]?.(subject) ?? `${kind} ${subject}`;
}

/** Says where the tasks are after a step: `web: w1×2, w2; db: no node`. */
export function placement(step: StoryStepView): string {
  const services = Object.entries(step.placement).map(([service, nodes]) => {
    const groups = [...new Set(nodes)].map((node) => {
      const count = nodes.filter((other) => other === node).length;
      const name = node ?? texts.pending;
      return count > 1 ? `${name}×${count}` : name;
    });
    return `${service}: ${groups.join(", ") || texts.noTask}`;
  });
  return services.join("; ");
}
