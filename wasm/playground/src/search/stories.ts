/** The steps of a story in words. */
import type { StoryStepView } from "../core";
import { texts } from "./texts";

export const operation = ({ kind, subject }: StoryStepView) =>
  kind ? (texts.operations[kind]?.(subject) ?? `${kind} ${subject}`) : texts.atFirst;

/** `web: w1×2, w2; db: no node` */
export function placement(step: StoryStepView): string {
  const services = Object.entries(step.placement).map(([service, nodes]) => {
    const groups = [...new Set(nodes)].map((node) => {
      const count = nodes.filter((one) => one === node).length;
      return `${node ?? texts.pending}${count > 1 ? `×${count}` : ""}`;
    });
    return `${service}: ${groups.join(", ") || texts.noTask}`;
  });
  return services.join("; ");
}
