/**
 * Lays a cluster out in a box: managers above, workers in the middle, people below. It is a pure function, and
 * `tests/unit/layout.test.ts` has its law.
 */
import { cheapest, column, NOTHING, recorded, row, space, type Block } from "./blocks";
import { clamp, type Size } from "./geometry";
import { managerArrangements } from "./managers";
import { GAP_MIN, LETTER_SIZE, LETTER_SIZE_MIN, TIGHT_GAP_MIN, type Detail, type Outline, type Plan } from "./plan";
import { sharedRack } from "./racks";
import { workerArrangements } from "./workers";

const SCALE_MIN = LETTER_SIZE_MIN / LETTER_SIZE;
const SCALE_STEP = 1.06;

const WORDED: Detail = {
  tasks: "worded",
  isSmall: false,
  hasNodeNames: true,
  hasNotes: true,
  stampLines: 2,
  pitch: 24,
};
const NAMED: Detail = { ...WORDED, tasks: "named", pitch: 22 };
const SMALL: Detail = { ...NAMED, isSmall: true, pitch: 20 };
const LOW: Detail = { ...SMALL, stampLines: 1 };
const MARKED: Detail = { ...LOW, tasks: "marked" };
const BARE: Detail = { ...MARKED, hasNotes: false };

/** One attempt at a picture. Of its details, the one with the best picture wins. */
interface Tier {
  details: Detail[];
  /** The least height of the gaps between the managers, the workers and the people. */
  gapMin: number;
  /** Whether the workers may stand in several rows. */
  mayFold: boolean;
}

/** Returns the attempts with some details: first with wires of the usual length, and then with short ones. */
const tiersOf = (details: Detail[], mayFold = true): Tier[] =>
  [GAP_MIN, TIGHT_GAP_MIN].map((gap) => ({ details, gapMin: Math.ceil(gap / SCALE_MIN), mayFold }));

const namedTiers = (mayFold: boolean) => [...tiersOf([WORDED, NAMED, SMALL], mayFold), ...tiersOf([LOW], mayFold)];

/** Everything else gives way before the tasks lose their names, and again before the nodes do. */
const TIERS: Tier[] = [
  ...namedTiers(true),
  ...[MARKED, BARE, { ...BARE, pitch: 14 }].flatMap((detail) => tiersOf([detail])),
  ...tiersOf([{ ...BARE, stampLines: 0, pitch: 14 }]),
  ...[14, 10, 7, 5, 4].flatMap((pitch) => tiersOf([{ ...BARE, hasNodeNames: false, stampLines: 0, pitch }])),
];

/** So few workers stay in one row if they can, each with its own heart and band. */
const ROW_WORKERS_MAX = 4;

const UNWORDED_MERIT = 0.75;
const SMALL_MERIT = 0.62;
const SHARED_RACK_MERIT = 0.8;
/** More services always share one rack. */
const RACK_COUNT_MAX = 6;

/** The top has room for the tally, and the sides for requests on their way to a manager. */
const MARGIN = { top: 13, sides: 7, foot: 6 };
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

/** Returns the arrangements that fit the box in some detail. */
function candidates(outline: Outline, detail: Detail, box: Size, merit: number, tier: Tier): Candidate[] {
  const allWorkers = workerArrangements(outline, detail).filter(({ isFolded }) => tier.mayFold || !isFolded);
  const fitting: Candidate[] = [];

  for (const scale of scalesFor(box)) {
    const width = box.width / scale - 2 * MARGIN.sides;
    const height = box.height / scale - MARGIN.top - MARGIN.foot;
    const clients = outsiders(outline, width);
    const clientsMerit = clients.width < outline.clientCount * outline.clientWidth ? 0.7 : 1;
    const possibleWorkers = allWorkers.filter(({ block }) => block.width <= width && block.height <= height);
    if (possibleWorkers.length === 0) break;

    for (const managers of managerArrangements(outline, detail, width)) {
      for (const workers of possibleWorkers) {
        const bands = [managers.block, workers.block, clients].filter((band) => band !== NOTHING);
        const spare = bands.reduce((rest, band) => rest - band.height, height);
        const gap = Math.min(Math.max(EASY_GAP, GAP_SHARE_MAX * height), spare / Math.max(1, bands.length - 1));
        if (gap < tier.gapMin) continue;

        const air = 0.8 + 0.2 * Math.min(1, gap / EASY_GAP);
        const score = Math.sqrt(scale) * air * merit * managers.merit * workers.merit * clientsMerit;
        fitting.push({ scale, bands, gap, score });
      }
    }
  }
  return fitting;
}

/** Returns the candidates with a rack for each service, and those with one rack for all. */
function candidatesWithRacks(outline: Outline, detail: Detail, box: Size, tier: Tier): Candidate[] {
  const { racks } = outline;
  const merit = detail.tasks === "worded" ? 1 : detail.isSmall ? SMALL_MERIT : UNWORDED_MERIT;
  const separate = racks.length <= RACK_COUNT_MAX ? candidates(outline, detail, box, merit, tier) : [];
  if (racks.length <= 1) return separate;

  const sharing = { ...outline, racks: [sharedRack(racks)] };
  return [...separate, ...candidates(sharing, detail, box, merit * SHARED_RACK_MERIT, tier)];
}

function draw({ scale, bands, gap }: Candidate, box: Size): Plan {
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
  const spareHeight = plan.height - MARGIN.top - MARGIN.foot - whole.height;
  whole.place({ x: (plan.width - whole.width) / 2, y: MARGIN.top + spareHeight / 2 }, plan);
  return plan;
}

/** Returns the plan of the most detailed picture that fits, or null if the box is too small for any. */
export function layOut(outline: Outline, box: Size): Plan | null {
  const workerCount = outline.groups.reduce((sum, group) => sum + group.nodes.length, 0);
  const tiers = workerCount <= ROW_WORKERS_MAX ? [...namedTiers(false), ...TIERS] : TIERS;

  for (const tier of tiers) {
    const fitting = tier.details.flatMap((detail) => candidatesWithRacks(outline, detail, box, tier));
    const best = cheapest(fitting, ({ score }) => -score);
    if (best) return draw(best, box);
  }
  return null;
}
