/**
 * Many nodes on a canvas: cells with a square a task, and, where even these are too many, a heat
 * map of how many tasks a node has.
 */
import type { NodeView } from "./core";
import { colour } from "./palette";
import { look, type Task } from "./tasks";

export interface Spot {
  node: NodeView;
  /** How many tasks it has. */
  count: number;
  task: Task | undefined;
}

export interface Paints {
  paper: string;
  ink: string;
  muted: string;
  line: string;
  wash: string;
  accent: string;
  trouble: string;
}

export interface Plan {
  columns: number;
  rows: number;
  cellWidth: number;
  cellHeight: number;
  /** The distance of the squares of tasks; 0 for a heat map. */
  pitch: number;
  hasNames: boolean;
  /** The top left corner of each cell, and the top of each group's first row. */
  corners: [x: number, y: number][];
  tops: number[];
  /** Of everything. Many groups can need more than there is. */
  height: number;
}

/** What is drawn. */
export interface Scene {
  /** In the order of the cells. */
  nodes: NodeView[];
  /** Those that are shown at this moment. */
  tasks: Task[];
  /** The services whose tasks stand out; null if all are alike. */
  marked: Set<number | null> | null;
}

/** Past so many nodes tasks are not drawn one by one. */
const HEAT_FROM = 300;
/** The width of a cell by its height, where there is a choice. */
const ASPECT = 1.5;
const GAP = 4;
const NAME = 13;
/** The height of the heading of a group, which takes two lines on a narrow canvas. */
const headingAt = (width: number) => (width < 520 ? 36 : 20);
/** Groups scroll rather than make their cells lower: a name with a row of tasks, or a spot of the heat map. */
const [GROUPED_HEIGHT_MIN, HEAT_HEIGHT_MIN] = [32, 10];
/** The opacity of tasks that are not marked. */
const DIMMED = 0.25;

/** `groups` has the sizes of the groups, each of which begins a row. */
export function layout(count: number, width: number, height: number, groups?: number[]): Plan {
  const room = Math.max(1, groups ? Math.max(height / 2, height - groups.length * headingAt(width)) : height);
  const sizes = groups ?? [count];
  const rowsAt = (columns: number) =>
    Math.max(
      1,
      sizes.reduce((sum, size) => sum + Math.ceil(size / columns), 0),
    );
  let columns = Math.max(1, Math.round(Math.sqrt((count * width) / room / ASPECT)));
  if (groups) {
    // Groups leave rows unfinished, so the shape of the cells has to be tried out.
    const most = Math.max(1, ...groups);
    const miss = (columns: number) => Math.abs(Math.log(width / columns / (room / rowsAt(columns)) / ASPECT));
    const tried = Array.from({ length: most }, (_, index) => Math.ceil(most / (index + 1)));
    columns = tried.reduce((best, one) => (miss(one) < miss(best) ? one : best));
  }
  const rows = rowsAt(columns);
  const isHeat = count > HEAT_FROM;
  const cellWidth = width / columns;
  const cellHeight = Math.max(room / rows, !groups ? 0 : isHeat ? HEAT_HEIGHT_MIN : GROUPED_HEIGHT_MIN);
  const corners: Plan["corners"] = [];
  const tops: number[] = [];
  let top = 0;
  for (const size of sizes) {
    if (groups) {
      top += headingAt(width);
      tops.push(top);
    }
    for (let index = 0; index < size; index++) {
      corners.push([(index % columns) * cellWidth, top + Math.floor(index / columns) * cellHeight]);
    }
    top += Math.ceil(size / columns) * cellHeight;
  }
  const hasNames = cellWidth > 58 && cellHeight > 30;
  const pitch = isHeat ? 0 : Math.max(4, Math.min(9, cellWidth / 9));
  return { columns, rows, cellWidth, cellHeight, hasNames, pitch, corners, tops, height: Math.round(top) };
}

/** What is at a point. */
export function find(plan: Plan, { nodes, tasks }: Scene, x: number, y: number): Spot | null {
  const { cellWidth, cellHeight, pitch } = plan;
  const index = plan.corners.findIndex(([l, t]) => l <= x && x < l + cellWidth && t <= y && y < t + cellHeight);
  const [node, corner] = [nodes[index], plan.corners[index]];
  if (!node || !corner) return null;
  const own = tasks.filter((task) => task.node === node.id);
  const [left, top] = [x - corner[0] - 3, y - corner[1] - (plan.hasNames ? NAME : 0) - 3];
  const [column, perRow] = [Math.floor(left / pitch), squaresPerRow(plan)];
  const isOnSquares = pitch > 0 && left >= 0 && top >= 0 && column < perRow;
  return { node, count: own.length, task: isOnSquares ? own[Math.floor(top / pitch) * perRow + column] : undefined };
}

const squaresPerRow = (plan: Plan) => Math.max(1, Math.floor((plan.cellWidth - GAP - 4) / Math.max(1, plan.pitch)));

export function draw(context: CanvasRenderingContext2D, plan: Plan, { nodes, tasks, marked }: Scene, paint: Paints) {
  const { cellWidth, cellHeight, pitch, corners } = plan;
  context.clearRect(0, 0, context.canvas.width / context.getTransform().a, plan.height + 1);
  const places = new Map(nodes.map((node, index) => [node.id, index]));
  const shown = tasks.filter((task) => places.has(task.node ?? -1));
  const isDimmed = (task: Task) => marked !== null && !marked.has(task.service);
  const counts = new Uint32Array(nodes.length);
  let most = 1;
  for (const task of shown) {
    if (isDimmed(task)) continue;
    const place = places.get(task.node ?? -1) ?? 0;
    counts[place] = (counts[place] ?? 0) + 1;
    most = Math.max(most, counts[place] ?? 0);
  }
  context.font = "10px system-ui, sans-serif";
  context.textBaseline = "top";
  nodes.forEach((node, index) => {
    const [x, y] = corners[index] ?? [0, 0];
    const [w, h] = [cellWidth - GAP, cellHeight - GAP];
    context.globalAlpha = 1;
    context.fillStyle = node.availability === "active" ? paint.paper : paint.wash;
    context.fillRect(x, y, w, h);
    if (pitch === 0) {
      context.globalAlpha = 0.06 + 0.6 * ((counts[index] ?? 0) / most);
      context.fillStyle = paint.accent;
      if (counts[index]) context.fillRect(x, y, w, h);
      context.globalAlpha = 1;
    }
    const isDown = !node.is_up || node.state !== "ready";
    // A full cell may have no room for its marked tasks.
    const isMarked = marked !== null && pitch > 0 && counts[index] !== 0;
    context.strokeStyle = isDown ? paint.trouble : isMarked ? paint.accent : paint.line;
    context.lineWidth = isDown || isMarked ? 1.5 : 0.75;
    context.strokeRect(x + 0.5, y + 0.5, w - 1, h - 1);
    if (isDown || node.availability !== "active") {
      context.beginPath();
      context.moveTo(x + 1, y + h - 1);
      context.lineTo(x + w - 1, y + 1);
      if (isDown) {
        context.moveTo(x + 1, y + 1);
        context.lineTo(x + w - 1, y + h - 1);
      }
      context.globalAlpha = 0.5;
      context.stroke();
      context.globalAlpha = 1;
    }
    if (plan.hasNames) {
      context.fillStyle = node.role === "manager" ? paint.ink : paint.muted;
      context.fillText(node.name, x + 4, y + 3, w - 8);
    }
  });
  if (pitch === 0) return;
  const perRow = squaresPerRow(plan);
  const size = pitch - 1.5;
  const used = new Uint32Array(nodes.length);
  for (const task of shown) {
    const index = places.get(task.node ?? -1) ?? 0;
    const place = used[index] ?? 0;
    used[index] = place + 1;
    const [left, top] = corners[index] ?? [0, 0];
    const x = left + 3 + (place % perRow) * pitch;
    const y = top + (plan.hasNames ? NAME : 0) + 3 + Math.floor(place / perRow) * pitch;
    if (y + size > top + cellHeight - GAP) continue;
    const it = look(task);
    context.globalAlpha = isDimmed(task) ? DIMMED : 1;
    context.fillStyle = context.strokeStyle = isDimmed(task) ? paint.muted : colour(task.service);
    context.lineWidth = 1;
    if (it === "running") context.fillRect(x, y, size, size);
    else if (it === "leaving") context.fillRect(x, y + size / 2, size, size / 2);
    else if (it === "failed" || it === "stopped" || it === "complete") {
      context.beginPath();
      context.moveTo(x, y);
      context.lineTo(x + size, y + size);
      if (it === "failed") {
        context.moveTo(x + size, y);
        context.lineTo(x, y + size);
      }
      context.stroke();
    } else context.strokeRect(x + 0.5, y + 0.5, size - 1, size - 1);
  }
}
