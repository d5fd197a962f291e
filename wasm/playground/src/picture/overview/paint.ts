/** Paints the cells of a large cluster on a canvas. */
import type { NodeView } from "../../core";
import { isLost } from "../../simulation/standing";
import { countByNode, look, type Look, type Task } from "../../simulation/tasks";
import type { Point, Rect } from "../layout/geometry";
import { GAP, markCorner, type Plan, type Scene } from "./cells";

type Context = CanvasRenderingContext2D;
type Colours = ReturnType<typeof coloursOf>;

/** Below this distance all marks are square, which is faster to draw. */
const ROUND_PITCH_MIN = 7;
/** The opacity of tasks that are lost or not marked, and of the shade on a node that is ruled out. */
const DIMMED_OPACITY = 0.25;
const STRUCK_OPACITY = 0.07;

/** A canvas knows no CSS variables, so the colours of the theme are looked up. */
function coloursOf(canvas: HTMLCanvasElement) {
  const style = getComputedStyle(canvas);
  return {
    paper: style.getPropertyValue("--paper"),
    ink: style.getPropertyValue("--ink"),
    muted: style.getPropertyValue("--muted"),
    line: style.getPropertyValue("--line-strong"),
    wash: style.getPropertyValue("--wash"),
    accent: style.getPropertyValue("--accent"),
    good: style.getPropertyValue("--good"),
    trouble: style.getPropertyValue("--trouble"),
  };
}

const isDimmed = ({ marked }: Scene, task: Task) => marked !== null && !marked.has(task.service);
const isDown = (node: NodeView) => !node.is_up || node.state === "down";

export function paint(context: Context, plan: Plan, scene: Scene) {
  const colours = coloursOf(context.canvas);
  context.clearRect(0, 0, context.canvas.width / context.getTransform().a, plan.height + 1);

  paintNodes(context, plan, scene, colours);
  if (plan.hasNames) paintNames(context, plan, scene, colours);
  if (plan.pitch > 0) paintTasks(context, plan, scene, colours);
}

function paintNodes(context: Context, plan: Plan, scene: Scene, colours: Colours) {
  const counts = countByNode(scene.tasks.filter((task) => task.node !== null && !isDimmed(scene, task)));
  const highestCount = Math.max(1, ...counts.values());
  const isHeat = plan.pitch === 0;

  for (const [index, node] of scene.nodes.entries()) {
    const corner = plan.corners[index];
    if (!corner) continue;
    const cell = { ...corner, width: plan.cellWidth - GAP, height: plan.cellHeight - GAP };
    const count = counts.get(node.id) ?? 0;

    fill(context, cell, node.availability === "active" ? colours.paper : colours.wash, 1);
    if (scene.struck.has(node.id)) fill(context, cell, colours.muted, STRUCK_OPACITY);
    else if (isHeat && count > 0) fill(context, cell, colours.accent, 0.06 + 0.6 * (count / highestCount));

    // A full cell may have no room for its marked tasks, so its edge is marked, too.
    const isMarked = scene.marked !== null && !isHeat && count > 0;
    if (isDown(node)) context.strokeStyle = colours.trouble;
    else context.strokeStyle = isMarked ? colours.accent : colours.line;
    context.lineWidth = isDown(node) || isMarked ? 1.5 : 0.75;
    context.strokeRect(cell.x + 0.5, cell.y + 0.5, cell.width - 1, cell.height - 1);

    if (isDown(node) || node.availability !== "active") strikeOut(context, cell, isDown(node));
  }
}

function fill(context: Context, { x, y, width, height }: Rect, colour: string, opacity: number) {
  context.globalAlpha = opacity;
  context.fillStyle = colour;
  context.fillRect(x, y, width, height);
  context.globalAlpha = 1;
}

function strikeOut(context: Context, { x, y, width, height }: Rect, isCross: boolean) {
  context.beginPath();
  context.moveTo(x + 1, y + height - 1);
  context.lineTo(x + width - 1, y + 1);
  if (isCross) {
    context.moveTo(x + 1, y + 1);
    context.lineTo(x + width - 1, y + height - 1);
  }

  context.globalAlpha = 0.5;
  context.stroke();
  context.globalAlpha = 1;
}

function paintNames(context: Context, plan: Plan, { nodes, struck, leader }: Scene, colours: Colours) {
  context.font = `${plan.cellWidth > 90 ? 12 : 10}px system-ui, sans-serif`;
  context.textBaseline = "top";

  for (const [index, { id, name, role }] of nodes.entries()) {
    const corner = plan.corners[index];
    if (!corner) continue;

    if (id === leader) context.fillStyle = colours.good;
    else context.fillStyle = role === "manager" ? colours.ink : colours.muted;

    const label = `${struck.has(id) ? "⊘ " : ""}${name}${id === leader ? " ★" : ""}`;
    context.fillText(label, corner.x + 4, corner.y + 3, plan.cellWidth - GAP - 8);
  }
}

function paintTasks(context: Context, plan: Plan, scene: Scene, colours: Colours) {
  const size = plan.pitch - Math.max(1.5, plan.pitch / 7);
  const cells = new Map(
    scene.nodes.map((node, index) => [node.id, { node, corner: plan.corners[index], markCount: 0 }]),
  );

  for (const task of scene.tasks) {
    const cell = cells.get(task.node ?? -1);
    if (!cell?.corner) continue;

    const corner = markCorner(plan, cell.corner, cell.markCount);
    cell.markCount += 1;
    if (corner.y + size > cell.corner.y + plan.cellHeight - GAP) continue;

    const livery = scene.liveryOf(task);
    const colour = isDimmed(scene, task) ? colours.muted : livery.colour;
    context.globalAlpha = isDimmed(scene, task) || isLost(task, cell.node) ? DIMMED_OPACITY : 1;
    context.fillStyle = colour;
    context.strokeStyle = colour;
    paintMark(context, look(task), corner, size, livery.figure !== "circle" || plan.pitch < ROUND_PITCH_MIN);
  }
}

/** Paints a task as the legend of the cells explains it. */
function paintMark(context: Context, phase: Look, { x, y }: Point, size: number, isSquare: boolean) {
  if (phase === "running" && isSquare) return context.fillRect(x, y, size, size);

  const half = size / 2;
  const line = Math.max(1, size / 8);
  context.lineWidth = line;
  context.beginPath();

  if (phase === "failed" || phase === "stopped" || phase === "complete") {
    context.moveTo(x, y);
    context.lineTo(x + size, y + size);
    if (phase === "failed") {
      context.moveTo(x + size, y);
      context.lineTo(x, y + size);
    }
  } else if (phase === "leaving") {
    context.moveTo(x, y + line);
    context.lineTo(x + size, y + line);
    context.lineTo(x + half, y + size);
  } else if (isSquare) {
    context.rect(x + line / 2, y + line / 2, size - line, size - line);
  } else {
    context.arc(x + half, y + half, phase === "running" ? half : half - line / 2, 0, 2 * Math.PI);
  }

  if (phase === "running" || phase === "leaving") context.fill();
  else context.stroke();
}
