/** The law of the picture: up to 30 nodes and 200 tasks, nothing overlaps or is cut off, and no letter is below 12 px. */
import { describe, expect, test } from "vitest";
import { layOut } from "../../src/picture/layout";
import { bottom, footOf, right, type Rect, type Size } from "../../src/picture/layout/geometry";
import {
  cellAt,
  LETTER_SIZE,
  NOTE_HEIGHT,
  STAMP_LINE_HEIGHT,
  ZONE_HEADING_HEIGHT,
} from "../../src/picture/layout/plan";
import type { NodeOutline, Outline, Plan } from "../../src/picture/layout/plan";
import { entryPath, hopPath, wire } from "../../src/picture/layout/routes";
import { dice, seeds } from "../dice";

/** The boxes that the frame gives a picture. */
const BOXES = {
  "a laptop": { width: 1010, height: 543 },
  "a laptop with the console": { width: 1010, height: 356 },
  "a projector": { width: 1420, height: 960 },
  "beside a page": { width: 683, height: 543 },
  "one of two variants": { width: 505, height: 458 },
  "a phone": { width: 390, height: 635 },
};
/** In these, the largest clusters may be refused, and are then drawn as cells. What is laid out keeps the law. */
const TIGHT_BOXES = {
  "one of three variants": { width: 336, height: 443 },
  "one of four variants": { width: 252, height: 428 },
  "a variant on a phone": { width: 390, height: 254 },
};

const CLUSTER_COUNT = 100;
const TOLERANCE = 0.01;

function generate(seed: number): Outline {
  const roll = dice(seed);
  const nodeCount = [1 + roll(6), 1 + roll(30), 30][roll(3)] ?? 1;
  const taskCount = [roll(12), roll(201), 200][roll(3)] ?? 0;
  const nameWidth = 30 + roll(140);
  const noteCount = roll(3) === 0 ? 1 + roll(3) : 0;

  const nodes = Array.from({ length: nodeCount }, (_, index): NodeOutline => {
    const notes = roll(noteCount + 1);
    return {
      key: `node${index}`,
      nameWidth: nameWidth + roll(20),
      taskCount: 0,
      noteCount: notes,
      noteWidth: notes && 60 + roll(160),
    };
  });
  const racks = Array.from({ length: 1 + roll(8) }, (_, index) => ({
    service: `service${index}`,
    captionWidth: 85 + roll(105),
    slotCount: 0,
    startsFirst: roll(4) === 0,
  }));

  // Constraints can crowd all tasks onto a few nodes.
  const hosts = roll(3) === 0 ? nodes.slice(roll(nodeCount)).slice(0, 1 + roll(3)) : nodes;
  for (let task = 0; task < taskCount; task += 1) {
    const host = hosts[roll(hosts.length)];
    const rack = racks[roll(racks.length)];
    if (host) host.taskCount += 1;
    if (rack) rack.slotCount += 1;
  }

  const managers = nodes.slice(0, [1, 1, 2, 3, 3, 5, 7][roll(7)]);
  const zones = [..."abcd".slice(0, roll(5)), null];
  const groups = zones.map((zone) => ({ zone, titleWidth: zone ? 45 + roll(40) : 0, nodes: [] as NodeOutline[] }));
  for (const worker of nodes.slice(managers.length)) groups[roll(groups.length)]?.nodes.push(worker);

  return {
    managers,
    groups: groups.filter((group) => group.nodes.length > 0),
    racks: racks.filter((rack) => rack.slotCount > 0),
    clientCount: roll(4),
    stuckCount: roll(4) === 0 ? 1 + roll(20) : 0,
    taskNameWidth: 40 + roll(150),
    wordWidth: 80,
    clientWidth: 220,
    registryWidth: roll(4) === 0 ? 112 : 0,
  };
}

const overlaps = (a: Rect, b: Rect) =>
  a.x + TOLERANCE < right(b) &&
  b.x + TOLERANCE < right(a) &&
  a.y + TOLERANCE < bottom(b) &&
  b.y + TOLERANCE < bottom(a);

const contains = (outer: Rect, inner: Rect) =>
  Math.max(outer.x - inner.x, outer.y - inner.y, right(inner) - right(outer), bottom(inner) - bottom(outer)) <
  TOLERANCE;

const anyOverlap = (rects: Rect[]) =>
  rects.some((rect, index) => rects.slice(0, index).some((other) => overlaps(rect, other)));

function* cardBreaches(node: NodeOutline, outline: Outline, plan: Plan): Generator<string, void, void> {
  const seat = plan.seats.get(node.key);
  if (!seat) return yield "a node has no card";

  const { card, header, stamp, tasks, notes, detail } = seat;
  const cells = Array.from({ length: node.taskCount }, (_, index) => cellAt(tasks, index));
  const isNamed = detail.tasks !== "marked";

  if (![header, stamp, tasks, notes].every((part) => contains(card, part))) yield "a part leaves its card";
  if (!cells.every((cell) => contains(tasks, cell))) yield "a task is cut off";
  if (stamp.height < detail.stampLines * STAMP_LINE_HEIGHT) yield "a stamp has no place";
  const taskNameWidth = outline.taskNameWidth * (detail.isSmall ? 13 / 14 : 1);
  if (isNamed && node.taskCount > 0 && tasks.cell.width < detail.pitch + taskNameWidth)
    yield "a task's name is cut off";
  if (detail.hasNodeNames && header.width < node.nameWidth * (detail.isSmall ? 13 / 15 : 1))
    yield "a node's name is cut off";
  if (detail.hasNotes && (notes.height < node.noteCount * NOTE_HEIGHT || notes.width < node.noteWidth))
    yield "a note is cut off";
}

function* zoneBreaches(outline: Outline, plan: Plan): Generator<string, void, void> {
  for (const { zone, nodes, titleWidth } of outline.groups.filter((group) => group.zone !== null)) {
    const box = plan.zones.find(({ name }) => name === zone)?.box;
    if (!box || box.width < titleWidth) return yield "a zone has no room for its title";

    for (const [key, { card }] of plan.seats) {
      const isMember = nodes.some((node) => node.key === key);
      if (isMember ? !contains(box, card) : overlaps(box, card)) yield "a node is in the wrong zone";
    }
  }
}

function* rackBreaches(outline: Outline, { racks, managers, tray }: Plan): Generator<string, void, void> {
  for (const { service, slotCount } of outline.racks) {
    const rack = racks.find((candidate) => candidate.service === service || candidate.service === null);
    if (!rack || !contains(rack.slots, cellAt(rack.slots, slotCount - 1))) yield "a slot is cut off";
    else if (!managers || !contains(managers, rack.slots) || !contains(managers, rack.caption))
      yield "a rack leaves the managers";
  }
  if (outline.stuckCount > 0 && !(managers && tray && contains(managers, tray))) yield "waiting tasks have no room";
}

function* routeBreaches(plan: Plan, whole: Rect): Generator<string, void, void> {
  const seats = [...plan.seats.values()];
  const [leader] = seats;
  if (!leader) return;

  const wires = seats.flatMap((seat) => [...wire(plan, leader, seat), ...hopPath(plan, leader, seat)]);
  const entries = plan.clients.flatMap((client) => seats.flatMap((seat) => entryPath(plan, client, seat)));
  const spots = (points: typeof wires) => points.map(({ x, y }) => ({ x, y, width: 0, height: 0 }));

  if (!spots([...wires, ...entries]).every((spot) => contains(whole, spot))) yield "a path leaves the box";
  if (spots(wires).some((spot) => seats.some(({ card }) => overlaps(card, spot)))) yield "a wire passes behind a card";
}

function* breaches(outline: Outline, box: Size, plan: Plan): Generator<string, void, void> {
  const whole = { x: 0, y: 0, width: box.width / plan.scale, height: box.height / plan.scale };
  const seats = [...plan.seats.values()];
  const cards = seats.map((seat) => seat.card);
  const zones = plan.zones.filter(({ name }) => name !== null).map((zone) => zone.box);
  const bands = [plan.managers, plan.workers, plan.clients[0] ?? plan.registry].filter((band) => !!band);
  const contents = [
    ...seats.flatMap(({ header, stamp, tasks, notes }) => [header, stamp, tasks, notes]),
    ...plan.racks.flatMap(({ caption, slots }) => [caption, slots]),
    ...zones.map((zone) => ({ ...zone, height: ZONE_HEADING_HEIGHT })),
    ...plan.clients,
    ...[plan.tray, plan.registry].filter((rect) => !!rect),
  ];

  if (LETTER_SIZE * plan.scale < 12 - TOLERANCE) yield "letters are below 12 px";
  if (![...cards, ...zones, ...bands, ...contents].every((rect) => contains(whole, rect)))
    yield "something leaves the box";
  if ([cards, zones, contents].some(anyOverlap)) yield "two things overlap";
  if (outline.clientCount > 0 && plan.clients.length === 0) yield "the people are missing";
  if (outline.registryWidth > 0 && !plan.registry) yield "the registry is missing";

  const gaps = bands.slice(1).map((band, index) => band.y - bottom(bands[index] ?? band));
  if (gaps.some((gap) => gap * plan.scale < 22 - TOLERANCE)) yield "a gap is below 22 px";

  for (const node of [...outline.managers, ...outline.groups.flatMap((group) => group.nodes)]) {
    yield* cardBreaches(node, outline, plan);
  }
  yield* zoneBreaches(outline, plan);
  yield* rackBreaches(outline, plan);
  yield* routeBreaches(plan, whole);
}

test.each(Object.entries({ ...BOXES, ...TIGHT_BOXES }))("the law holds for %s", { timeout: 300_000 }, (name, box) => {
  const broken: string[] = [];

  for (const seed of seeds(CLUSTER_COUNT)) {
    const outline = generate(seed);
    const plan = layOut(outline, box);
    if (plan) broken.push(...[...breaches(outline, box, plan)].map((breach) => `seed ${seed}: ${breach}`));
    else if (name in BOXES) broken.push(`seed ${seed}: no plan`);
  }
  expect(broken).toEqual([]);
});

/** One manager, and workers with the same number of tasks each. */
function evenCluster(workerCount: number, taskCount: number): Outline {
  const node = (key: string, tasks: number) => ({ key, nameWidth: 75, taskCount: tasks, noteCount: 0, noteWidth: 0 });
  const nodes = Array.from({ length: workerCount }, (_, index) => node(`worker${index + 1}`, taskCount));

  return {
    managers: [node("manager", 0)],
    groups: [{ zone: null, titleWidth: 0, nodes }],
    racks: [{ service: "web", captionWidth: 100, slotCount: workerCount * taskCount, startsFirst: false }],
    clientCount: 1,
    stuckCount: 0,
    taskNameWidth: 60,
    wordWidth: 80,
    clientWidth: 220,
    registryWidth: 0,
  };
}

test("tasks lose their names before nodes do", () => {
  const detail = (outline: Outline, box: Size) => layOut(outline, box)?.seats.get("worker1")?.detail;

  expect(detail(evenCluster(4, 2), BOXES["a laptop with the console"])).toMatchObject({ tasks: "worded" });
  expect(detail(evenCluster(29, 7), BOXES["a laptop"])).toMatchObject({ tasks: "marked", hasNodeNames: true });
  expect(detail(evenCluster(29, 7), TIGHT_BOXES["one of three variants"])).toMatchObject({ hasNodeNames: false });
});

test("the wires get short before a task loses its name, and not earlier", () => {
  const gaps = [440, 360, 340, 320, 300, 280].flatMap((height) => {
    const plan = layOut(evenCluster(3, 3), { width: 336, height });
    if (!plan?.managers || !plan.workers || plan.seats.get("worker1")?.detail.tasks === "marked") return [];
    return (plan.workers.y - bottom(plan.managers)) * plan.scale;
  });

  expect(gaps[0]).toBeGreaterThanOrEqual(36);
  expect(Math.min(...gaps)).toBeLessThan(36);
});

test("a few workers stay in one row, even with notes and beside other variants", () => {
  for (const [workerCount, box] of [
    [3, TIGHT_BOXES["one of three variants"]],
    [4, BOXES["one of two variants"]],
  ] as const) {
    const outline = evenCluster(workerCount, 2);
    for (const node of outline.groups.flatMap((group) => group.nodes))
      Object.assign(node, { noteCount: 2, noteWidth: 90 });

    const workers = [...(layOut(outline, box)?.seats.values() ?? [])].filter((seat) => !seat.isManager);
    expect(workers.map(({ card }) => card.y)).toEqual(Array(workerCount).fill(workers[0]?.card.y));
  }
});

test("among workers in several rows, a request still ends at its card", () => {
  const plan = layOut(evenCluster(20, 3), BOXES["a laptop"]) ?? expect.unreachable();
  const client = plan.clients[0] ?? expect.unreachable();
  const workers = [...plan.seats.values()].filter((seat) => !seat.isManager);
  expect(new Set(workers.map(({ card }) => card.y)).size).toBeGreaterThan(1);

  for (const seat of workers) {
    const door = entryPath(plan, client, seat).at(-1) ?? expect.unreachable();
    expect(door).toEqual(footOf(seat.card));
  }
});

describe("the law notices a broken plan", () => {
  const worker = (plan: Plan, number: number) => plan.seats.get(`worker${number}`) ?? expect.unreachable();

  test.each<[string, (plan: Plan) => unknown]>([
    ["letters are below 12 px", (plan) => (plan.scale = 0.9)],
    ["something leaves the box", (plan) => (plan.scale *= 1.5)],
    ["two things overlap", (plan) => (worker(plan, 2).card.x -= 20)],
    ["a task is cut off", (plan) => (worker(plan, 1).tasks.height -= 1)],
    ["a node has no card", (plan) => plan.seats.delete("worker3")],
  ])("%s", (breach, damage) => {
    const outline = evenCluster(3, 4);
    const plan = layOut(outline, BOXES["a laptop"]) ?? expect.unreachable();
    damage(plan);
    expect([...breaches(outline, BOXES["a laptop"], plan)]).toContain(breach);
  });
});
