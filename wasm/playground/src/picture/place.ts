import type { Point, Rect } from "./layout/geometry";

/**
 * Returns an attachment that puts an element at a rectangle of the plan. `origin` is the corner of the positioned
 * element around it. The content security policy forbids a `style` attribute.
 */
export const placed =
  (rect: Rect, origin: Point = { x: 0, y: 0 }) =>
  ({ style }: HTMLElement) => {
    style.position = "absolute";
    style.left = `${rect.x - origin.x}px`;
    style.top = `${rect.y - origin.y}px`;
    style.width = `${rect.width}px`;
    style.height = `${rect.height}px`;
  };
