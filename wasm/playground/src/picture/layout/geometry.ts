/** Points, rectangles and paths in the units of a plan, which are pixels before the picture is scaled. */

export interface Point {
  x: number;
  y: number;
}

export interface Size {
  width: number;
  height: number;
}

export type Rect = Point & Size;

/** A curve is drawn through so many points. */
const POINT_COUNT = 21;

export const right = (rect: Rect) => rect.x + rect.width;
export const bottom = (rect: Rect) => rect.y + rect.height;
export const centre = (rect: Rect): Point => ({ x: rect.x + rect.width / 2, y: rect.y + rect.height / 2 });
export const topOf = (rect: Rect): Point => ({ x: centre(rect).x, y: rect.y });
export const footOf = (rect: Rect): Point => ({ x: centre(rect).x, y: bottom(rect) });
export const clamp = (value: number, least: number, most: number) => Math.max(least, Math.min(most, value));

/** Returns points along a cubic Bézier curve. */
export function curve(from: Point, leaving: Point, arriving: Point, to: Point): Point[] {
  return Array.from({ length: POINT_COUNT }, (_, index) => {
    const done = index / (POINT_COUNT - 1);
    const left = 1 - done;
    const along = (axis: keyof Point) =>
      left ** 3 * from[axis] + 3 * left * done * (left * leaving[axis] + done * arriving[axis]) + done ** 3 * to[axis];
    return { x: along("x"), y: along("y") };
  });
}

/** Returns a curve that leaves and arrives vertically. It is an S between two heights, or an arch that is drawn to `level`. */
export const swing = (from: Point, to: Point, level = (from.y + to.y) / 2) =>
  curve(from, { x: from.x, y: level }, { x: to.x, y: level }, to);

/** Returns a path through some corners, each of which is rounded. */
export function rounded(corners: Point[], radius: number): Point[] {
  return corners.flatMap((corner, index) => {
    const before = corners[index - 1];
    const after = corners[index + 1];
    if (!before || !after) return [corner];

    const towards = ({ x, y }: Point) => {
      const share = Math.min(0.5, radius / Math.hypot(x - corner.x, y - corner.y));
      return { x: corner.x + (x - corner.x) * share, y: corner.y + (y - corner.y) * share };
    };
    return curve(towards(before), corner, corner, towards(after));
  });
}

export function lengthOf(points: Point[]): number {
  return points.reduce((sum, point, index) => {
    const before = points[index - 1] ?? point;
    return sum + Math.hypot(point.x - before.x, point.y - before.y);
  }, 0);
}

/** Returns the SVG path through some points. */
export const pathOf = (points: Point[]) =>
  points.map(({ x, y }, index) => `${index === 0 ? "M" : "L"}${x.toFixed(1)} ${y.toFixed(1)}`).join("");
