/** What the managers keep beside their cards: a rack of slots for each service, and a tray of the tasks that wait. */
import { flow, largest, NOTHING, recorded, space, type Block } from "./blocks";
import { clamp, type Size } from "./geometry";
import { isRoomy, type Detail, type Outline, type RackOutline } from "./plan";

/** More slots lose their frames. */
const FRAMED_COUNT_MAX = 12;
const FRAMED_PITCH = 27;
/** Framed slots do not shrink to a tower beside the cards. */
const FRAMED_WIDTH_MIN = 4 * FRAMED_PITCH;
const PAIR_WIDTH = 43;
const DENSE_PITCH = 11;
/** Dense slots take about so many rows where they have the width. */
const DENSE_ROWS = 4;
/** A caption has two lines: what is wanted, and how far an update has come. */
const CAPTION_HEIGHT = 30;
const CAPTION_GAP = 8;

const TRAY = { leastWidth: 160, height: 42, taskCountMax: 4 };
/** What a waiting task needs besides its name, and the room for the count of those that do not fit. */
export const TRAY_MARK_WIDTH = 30;
export const TRAY_REST_WIDTH = 36;

/** Returns one rack that is large enough for any of several services. */
export const sharedRack = (racks: RackOutline[]): RackOutline => ({
  service: null,
  captionWidth: largest(racks, (rack) => rack.captionWidth),
  slotCount: largest(racks, (rack) => rack.slotCount),
  startsFirst: racks.some((rack) => rack.startsFirst),
});

function rackBlock(rack: RackOutline, detail: Detail, width: number): Block {
  const { service, slotCount } = rack;
  const caption = { width: rack.captionWidth, height: CAPTION_HEIGHT };
  const room = width - caption.width - CAPTION_GAP;

  const framed: Size = { width: rack.startsFirst ? PAIR_WIDTH : FRAMED_PITCH, height: FRAMED_PITCH };
  const isFramed = isRoomy(detail) && slotCount <= FRAMED_COUNT_MAX;
  const pitch = Math.min(DENSE_PITCH, detail.pitch);
  const cell = isFramed ? framed : { width: pitch, height: pitch };

  const leastColumns = isFramed ? Math.floor(FRAMED_WIDTH_MIN / cell.width) : 1;
  const wantedColumns = Math.min(slotCount, Math.max(20, Math.ceil(slotCount / DENSE_ROWS)));
  const rowCount = Math.ceil(slotCount / clamp(Math.floor(room / cell.width), leastColumns, wantedColumns));
  const columns = Math.ceil(slotCount / rowCount);
  const slots = { width: columns * cell.width, height: rowCount * cell.height, columns, cell };

  const size = { width: caption.width + CAPTION_GAP + slots.width, height: Math.max(caption.height, slots.height) };
  return recorded(space(size), ({ x, y, height }, plan) =>
    plan.racks.push({
      service,
      isFramed,
      caption: { ...caption, x, y: y + (height - caption.height) / 2 },
      slots: { ...slots, x: x + caption.width + CAPTION_GAP, y: y + (height - slots.height) / 2 },
    }),
  );
}

function trayBlock({ stuckCount, taskNameWidth }: Outline, width: number): Block {
  if (stuckCount === 0) return NOTHING;

  const wanted = Math.min(stuckCount, TRAY.taskCountMax) * (taskNameWidth + TRAY_MARK_WIDTH) + TRAY_REST_WIDTH;
  const size = { width: clamp(wanted, TRAY.leastWidth, width), height: TRAY.height };
  return recorded(space(size), (rect, plan) => (plan.tray = rect));
}

/** Returns the racks and the tray. They are wider than `width` only if they cannot be narrower. */
export function shelf(outline: Outline, detail: Detail, width: number): Block {
  const racks = outline.racks.map((rack) => rackBlock(rack, detail, width));
  return flow([...racks, trayBlock(outline, width)], width, { width: 18, height: 2 });
}
