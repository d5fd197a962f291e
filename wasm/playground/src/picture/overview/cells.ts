/**
 * Many nodes on a canvas: cells with a mark for each task, and, where even these are too many, a heat
 * map of how many tasks a node has.
 */
import type { NodeView } from "../../core";
import type { Livery } from "../looks";
import { look, type Look, type Task } from "../../simulation/tasks";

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
  good: string;
}

export interface Plan {
  columns: number;
  rows: number;
  cellWidth: number;
  cellHeight: number;
  /** The distance of the marks of tasks; 0 for a heat map. */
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
  liveryOf: (task: Task) => Livery;
  /** The nodes that the scheduler has just ruled out. */
  struck: Set<number>;
  leader: number | null;
}

/** Past so many nodes tasks are not drawn one by one. */
const HEAT_FROM = 300;
/** The width of a cell by its height, where there is a choice. */
const ASPECT = 1.5;
const GAP = 4;
const NAME = 15;
/** The least and the greatest distance of marks. Below `ROUND_PITCH_MIN` all marks are square, which is faster to draw. */
const [PITCH_MIN, ROUND_PITCH_MIN, PITCH_MAX] = [4, 7, 34];
/** The height of the heading of a group, which takes two lines on a narrow canvas. */
const headingAt = (width: number) => (width < 520 ? 36 : 20);
/** Groups scroll rather than make their cells lower: a name with a row of tasks, or a spot of the heat map. */
const [GROUPED_HEIGHT_MIN, HEAT_HEIGHT_MIN] = [32, 10];
/** The opacity of tasks that are not marked. */
const DIMMED = 0.25;

export interface LayoutOptions {
  /** The sizes of the groups, each of which begins a row. */
  groups?: number[] | undefined;
  /** The number of marks that a cell should have room for. */
  markCount?: number;
}

export function layout(count: number, width: number, height: number, options: LayoutOptions = {}): Plan {
  const { groups, markCount = 1 } = options;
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
  const capacity = (pitch: number) =>
    marksPerRow({ cellWidth, pitch }) * Math.floor((cellHeight - GAP - 3 - (hasNames ? NAME : 0)) / pitch);
  let pitch = isHeat ? 0 : PITCH_MAX;
  while (pitch > PITCH_MIN && (capacity(pitch) < markCount || pitch > cellWidth / 2)) pitch -= 1;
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
  const [column, perRow] = [Math.floor(left / pitch), marksPerRow(plan)];
  const isOnMarks = pitch > 0 && left >= 0 && top >= 0 && column < perRow;
  return { node, count: own.length, task: isOnMarks ? own[Math.floor(top / pitch) * perRow + column] : undefined };
}

const marksPerRow = (plan: Pick<Plan, "cellWidth" | "pitch">) =>
  Math.max(1, Math.floor((plan.cellWidth - GAP - 4) / Math.max(1, plan.pitch)));

export function draw(context: CanvasRenderingContext2D, plan: Plan, scene: Scene, paint: Paints) {
  const { nodes, tasks, marked, liveryOf, struck, leader } = scene;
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
  context.font = `${cellWidth > 90 ? 12 : 10}px system-ui, sans-serif`;
  context.textBaseline = "top";
  nodes.forEach((node, index) => {
    const [x, y] = corners[index] ?? [0, 0];
    const [w, h] = [cellWidth - GAP, cellHeight - GAP];
    context.globalAlpha = 1;
    context.fillStyle = node.availability === "active" ? paint.paper : paint.wash;
    context.fillRect(x, y, w, h);
    if (struck.has(node.id)) {
      context.globalAlpha = 0.07;
      context.fillStyle = paint.muted;
      context.fillRect(x, y, w, h);
      context.globalAlpha = 1;
    } else if (pitch === 0) {
      context.globalAlpha = 0.06 + 0.6 * ((counts[index] ?? 0) / most);
      context.fillStyle = paint.accent;
      if (counts[index]) context.fillRect(x, y, w, h);
      context.globalAlpha = 1;
    }
    const isDown = !node.is_up || node.state === "down";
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
      context.fillStyle = node.id === leader ? paint.good : node.role === "manager" ? paint.ink : paint.muted;
      context.fillText(
        `${struck.has(node.id) ? "⊘ " : ""}${node.name}${node.id === leader ? " ★" : ""}`,
        x + 4,
        y + 3,
        w - 8,
      );
    }
  });
  if (pitch === 0) return;
  const perRow = marksPerRow(plan);
  const size = pitch - Math.max(1.5, pitch / 7);
  const used = new Uint32Array(nodes.length);
  for (const task of shown) {
    const index = places.get(task.node ?? -1) ?? 0;
    const place = used[index] ?? 0;
    used[index] = place + 1;
    const [left, top] = corners[index] ?? [0, 0];
    const x = left + 3 + (place % perRow) * pitch;
    const y = top + (plan.hasNames ? NAME : 0) + 3 + Math.floor(place / perRow) * pitch;
    if (y + size > top + cellHeight - GAP) continue;
    const { colour, figure } = liveryOf(task);
    context.globalAlpha = isDimmed(task) ? DIMMED : 1;
    context.fillStyle = context.strokeStyle = isDimmed(task) ? paint.muted : colour;
    drawMark(context, look(task), [x, y, size], figure !== "circle" || pitch < ROUND_PITCH_MIN);
  }
}

/** Draws a task as the legend of the cells explains it. */
function drawMark(
  context: CanvasRenderingContext2D,
  it: Look,
  [x, y, size]: [number, number, number],
  isSquare: boolean,
) {
  const [half, line] = [size / 2, Math.max(1, size / 8)];
  if (it === "running" && isSquare) return context.fillRect(x, y, size, size);
  context.lineWidth = line;
  context.beginPath();
  if (it === "failed" || it === "stopped" || it === "complete") {
    context.moveTo(x, y);
    context.lineTo(x + size, y + size);
    if (it === "failed") {
      context.moveTo(x + size, y);
      context.lineTo(x, y + size);
    }
  } else if (it === "leaving") {
    context.moveTo(x, y + line);
    context.lineTo(x + size, y + line);
    context.lineTo(x + half, y + size);
  } else if (isSquare) context.rect(x + line / 2, y + line / 2, size - line, size - line);
  else context.arc(x + half, y + half, it === "running" ? half : half - line / 2, 0, 2 * Math.PI);
  if (it === "running" || it === "leaving") context.fill();
  else context.stroke();
}
