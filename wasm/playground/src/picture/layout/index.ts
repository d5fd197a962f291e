/**
 * Lays a cluster out in a box: managers above, workers in the middle, people below. It is a pure function, and
 * `tests/unit/layout.test.ts` has its law.
 */
import { cheapest, column, NOTHING, recorded, row, space, type Block } from "./blocks";
import { clamp, type Size } from "./geometry";
import { managerArrangements } from "./managers";
import { GAP_MIN, LETTER_SIZE, LETTER_SIZE_MIN, type Detail, type Outline, type Plan } from "./plan";
import { sharedRack } from "./racks";
import { workerArrangements } from "./workers";

/** A tier is tried only if nothing fits in the tiers before it. Within a tier, the best picture wins. */
const TIERS: Detail[][] = [
  [
    { tasks: "worded", hasNodeNames: true, hasNotes: true, pitch: 24 },
    { tasks: "named", hasNodeNames: true, hasNotes: true, pitch: 22 },
  ],
  [{ tasks: "marked", hasNodeNames: true, hasNotes: true, pitch: 20 }],
  ...[20, 14].map((pitch): Detail[] => [{ tasks: "marked", hasNodeNames: true, hasNotes: false, pitch }]),
  ...[14, 10, 7, 5, 4].map((pitch): Detail[] => [{ tasks: "marked", hasNodeNames: false, hasNotes: false, pitch }]),
];

/** So few workers stay in one row, each with its own heart and band, even if their tasks lose their names for that. */
const ROW_WORKERS_MAX = 4;

const UNWORDED_MERIT = 0.75;
const SHARED_RACK_MERIT = 0.8;
/** More services always share one rack. */
const RACK_COUNT_MAX = 6;

const SCALE_MIN = LETTER_SIZE_MIN / LETTER_SIZE;
const SCALE_STEP = 1.06;

/** The top has room for a verdict or the tally, and the sides for requests on their way to a manager. */
const MARGIN = { top: 13, sides: 13, foot: 6 };
/** Without people below them, the lowest cards need room for their verdicts. */
const VERDICT_ROOM = 18;
const GAP = Math.ceil(GAP_MIN / SCALE_MIN);
/** Tighter gaps than this cost a picture up to a tenth of its score. */
const EASY_GAP = 84;
/** In a high box, spare height widens each gap up to this share of it. */
const GAP_SHARE_MAX = 0.2;
const CLIENT_HEIGHT = 34;
const CLIENT_GAP = 10;

interface Candidate {
  scale: number;
  /** The managers, the workers and the people. */
  bands: Block[];
  gap: number;
  score: number;
}

/** A small cluster grows with its box, but not into a poster on a laptop. */
function scalesFor(box: Size): number[] {
  const most = clamp(box.height / 400, 1.25, 3);
  const count = Math.floor(Math.log(most / SCALE_MIN) / Math.log(SCALE_STEP)) + 1;
  return Array.from({ length: count }, (_, step) => SCALE_MIN * SCALE_STEP ** step);
}

/** Returns one row with what is outside of the swarm: as many clients as fit, and the registry. */
function outsiders({ clientCount, clientWidth, registryWidth }: Outline, width: number): Block {
  const registryRoom = space({ width: registryWidth, height: CLIENT_HEIGHT });
  const registry = registryWidth > 0 ? recorded(registryRoom, (rect, plan) => (plan.registry = rect)) : NOTHING;
  const room = registryWidth > 0 ? width - registryWidth - CLIENT_GAP : width;

  const size = { width: Math.min(clientWidth, room), height: CLIENT_HEIGHT };
  const length = Math.min(clientCount, Math.floor((room + CLIENT_GAP) / (size.width + CLIENT_GAP)));
  const clients = Array.from({ length }, () => recorded(space(size), (rect, plan) => plan.clients.push(rect)));

  // Where there is room, the people stay in the middle.
  const balanced = row([registryRoom, ...clients, registry], CLIENT_GAP);
  return registryWidth > 0 && length > 0 && balanced.width <= width
    ? balanced
    : row([...clients, registry], CLIENT_GAP);
}

const footOf = ({ clientCount, registryWidth }: Outline) =>
  MARGIN.foot + (clientCount === 0 && registryWidth === 0 ? VERDICT_ROOM : 0);

/** Returns the arrangements that fit the box in some detail. */
function candidates(outline: Outline, detail: Detail, box: Size, merit: number, mayFold: boolean): Candidate[] {
  const allWorkers = workerArrangements(outline, detail).filter(({ isFolded }) => mayFold || !isFolded);
  const fitting: Candidate[] = [];

  for (const scale of scalesFor(box)) {
    const width = box.width / scale - 2 * MARGIN.sides;
    const height = box.height / scale - MARGIN.top - footOf(outline);
    const clients = outsiders(outline, width);
    const clientsMerit = clients.width < outline.clientCount * outline.clientWidth ? 0.7 : 1;
    const possibleWorkers = allWorkers.filter(({ block }) => block.width <= width && block.height <= height);
    if (possibleWorkers.length === 0) break;

    for (const managers of managerArrangements(outline, detail, width)) {
      for (const workers of possibleWorkers) {
        const bands = [managers.block, workers.block, clients].filter((band) => band !== NOTHING);
        const spare = bands.reduce((rest, band) => rest - band.height, height);
        const gap = Math.min(Math.max(EASY_GAP, GAP_SHARE_MAX * height), spare / Math.max(1, bands.length - 1));
        if (gap < GAP) continue;

        const air = 0.8 + 0.2 * Math.min(1, gap / EASY_GAP);
        const score = Math.sqrt(scale) * air * merit * managers.merit * workers.merit * clientsMerit;
        fitting.push({ scale, bands, gap, score });
      }
    }
  }
  return fitting;
}

/** Returns the candidates with a rack for each service, and those with one rack for all. */
function candidatesWithRacks(outline: Outline, detail: Detail, box: Size, mayFold: boolean): Candidate[] {
  const { racks } = outline;
  const merit = detail.tasks === "worded" ? 1 : UNWORDED_MERIT;
  const separate = racks.length <= RACK_COUNT_MAX ? candidates(outline, detail, box, merit, mayFold) : [];
  if (racks.length <= 1) return separate;

  const sharing = { ...outline, racks: [sharedRack(racks)] };
  return [...separate, ...candidates(sharing, detail, box, merit * SHARED_RACK_MERIT, mayFold)];
}

function draw({ scale, bands, gap }: Candidate, outline: Outline, box: Size): Plan {
  const plan: Plan = {
    width: box.width / scale,
    height: box.height / scale,
    scale,
    seats: new Map(),
    managers: null,
    workers: null,
    zones: [],
    racks: [],
    tray: null,
    clients: [],
    registry: null,
  };

  const whole = column(bands, gap);
  const spareHeight = plan.height - MARGIN.top - footOf(outline) - whole.height;
  whole.place({ x: (plan.width - whole.width) / 2, y: MARGIN.top + spareHeight / 2 }, plan);
  return plan;
}

/** Returns the plan of the most detailed picture that fits, or null if the box is too small for any. */
export function layOut(outline: Outline, box: Size): Plan | null {
  const workerCount = outline.groups.reduce((sum, group) => sum + group.nodes.length, 0);
  const unfolded = workerCount <= ROW_WORKERS_MAX ? TIERS.filter((tier) => tier.every((it) => it.hasNotes)) : [];
  const attempts = [
    ...unfolded.map((tier) => ({ tier, mayFold: false })),
    ...TIERS.map((tier) => ({ tier, mayFold: true })),
  ];

  for (const { tier, mayFold } of attempts) {
    const fitting = tier.flatMap((detail) => candidatesWithRacks(outline, detail, box, mayFold));
    const best = cheapest(fitting, ({ score }) => -score);
    if (best) return draw(best, outline, box);
  }
  return null;
}
