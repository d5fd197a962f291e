/** The ways to arrange the managers: one card that holds the slots, or a box of several in a row or a ring. */
import { chunks, column, NOTHING, padded, recorded, row, rowLengths, type Block } from "./blocks";
import { cardRow, cardStyles, spacing, stampPlace, type CardStyle } from "./cards";
import { isRoomy, STAMP_LINE_HEIGHT, type Detail, type NodeOutline, type Outline } from "./plan";
import { shelf } from "./racks";
import type { Arrangement } from "./workers";

const PADDING = 8;
/** The lower half of the tally, which stands on the upper edge of the box. */
const TALLY_ROOM = 18;
/** The tally needs this width, together with the margins of the picture. */
const BOX_WIDTH_MIN = 200;

/** Managers without tasks can make do with small cards, so that the tasks of the workers keep their names. */
const SMALL: Detail = { tasks: "marked", isSmall: true, hasNodeNames: true, hasNotes: true, stampLines: 1, pitch: 20 };
const SMALL_MERIT = 0.85;
/** A row and a ring read best. Two rows still face each other; more have no room for wires. */
const TWO_ROWS_MERIT = 0.9;
const GRID_MERIT = 0.5;
const RING_GAP = 18;

/** Returns the height of the gap in which hearts and votes travel between managers. */
export function voteRoom(detail: Detail): number {
  if (!detail.isSmall) return 30;
  return isRoomy(detail) ? 18 : 0;
}

/** Returns some cards with the shelf beside them, and with the shelf below them. */
function withShelf(cards: Block, outline: Outline, detail: Detail, width: number): Block[] {
  const isAlone = outline.managers.length === 1;
  const fitted = (room: number, top: number) => {
    const block = shelf(outline, detail, room - 2 * PADDING);
    return block === NOTHING ? block : padded(block, { top, sides: PADDING, foot: isAlone ? 0 : 6 });
  };
  const alignment = isAlone ? "start" : "centre";
  return [
    row([cards, fitted(width - cards.width, isAlone ? 6 : 12)], 0, alignment),
    column([cards, fitted(width, 0)], 0, alignment),
  ];
}

/** Records the box of several managers, at which their wires end. */
function asBox(block: Block, { managers }: Outline): Block {
  return recorded(block, (box, plan) => {
    plan.managers = box;
    for (const { key } of managers) {
      const seat = plan.seats.get(key);
      if (seat) seat.dock = box;
    }
  });
}

/** Lets the card of the only manager grow around the shelf. It is then wide enough for a stamp of one line. */
function asCard(block: Block, { key }: NodeOutline, workerDetail: Detail): Block {
  const detail: Detail = { ...workerDetail, stampLines: workerDetail.stampLines === 0 ? 0 : 1 };
  const foot = detail.stampLines * STAMP_LINE_HEIGHT + spacing(detail).foot;

  return recorded(padded(block, { foot }), (card, plan) => {
    plan.managers = card;
    const seat = plan.seats.get(key);
    if (seat) plan.seats.set(key, { ...seat, detail, card, dock: card, stamp: stampPlace(card, detail) });
  });
}

/** The first manager stands at the top, the next two at the bottom, and the others at the sides of an open middle. */
function ring(managers: NodeOutline[], style: CardStyle): Block {
  const top = cardRow(managers.slice(0, 1), style, "down");
  const foot = cardRow(managers.slice(1, 3), style, "up");
  const left = cardRow(managers.slice(3, 4), style, "right");
  const right = cardRow(managers.slice(4), style, "left");

  const width = 3 * style.width + 2 * RING_GAP;
  const sidesY = top.height - 4;
  const footY = sidesY + Math.max(left.height, right.height) + voteRoom(style.detail);

  return {
    width,
    height: footY + foot.height,
    place({ x, y }, plan) {
      top.place({ x: x + (width - top.width) / 2, y }, plan);
      foot.place({ x: x + (width - foot.width) / 2, y: y + footY }, plan);
      left.place({ x, y: y + sidesY }, plan);
      right.place({ x: x + width - right.width, y: y + sidesY }, plan);
    },
  };
}

function inRows(managers: NodeOutline[], style: CardStyle, rowLength: number): Arrangement {
  const { below } = spacing(style.detail);
  const room = voteRoom(style.detail);
  if (rowLength === managers.length) return { block: padded(cardRow(managers, style, "up"), { top: room }), merit: 1 };

  if (2 * rowLength >= managers.length) {
    const upper = cardRow(managers.slice(0, -rowLength), style, "down");
    const lower = cardRow(managers.slice(-rowLength), style, "up");
    return { block: column([upper, lower], Math.max(below, 2 * room)), merit: TWO_ROWS_MERIT };
  }

  const rows = chunks(managers, rowLength).map((members) => cardRow(members, style));
  return { block: column(rows, below), merit: GRID_MERIT };
}

/** Returns the ways to stand the managers' cards, with the padding of their box. */
function formations({ managers }: Outline, style: CardStyle): Arrangement[] {
  if (managers.length === 1) {
    // `asCard` keeps the place for the stamp, below the shelf.
    const block = cardRow(managers, { ...style, detail: { ...style.detail, stampLines: 0 } });
    return [{ block: { ...block, height: block.height - spacing(style.detail).foot }, merit: 1 }];
  }

  const bare = rowLengths(managers.length).map((rowLength) => inRows(managers, style, rowLength));
  const canBeRing = isRoomy(style.detail) && (managers.length === 4 || managers.length === 5);
  if (canBeRing) bare.push({ block: ring(managers, style), merit: 1 });

  return bare.map(({ block, merit }) => {
    const sides = Math.max(PADDING, (BOX_WIDTH_MIN - block.width) / 2);
    return { block: padded(block, { top: TALLY_ROOM, sides, foot: PADDING }), merit };
  });
}

/** Returns the arrangements that are at most `width` wide. */
export function managerArrangements(outline: Outline, detail: Detail, width: number): Arrangement[] {
  const { managers } = outline;
  const [first] = managers;
  if (!first) return [{ block: NOTHING, merit: 1 }];

  const styles = cardStyles(outline, managers, detail, true);
  const canBeSmall = managers.length > 1 && detail.tasks !== "marked" && managers.every((node) => node.taskCount === 0);
  if (canBeSmall) styles.push(...cardStyles(outline, managers, SMALL, true));

  const arrangements: Arrangement[] = [];
  for (const style of styles) {
    for (const { block: cards, merit: formationMerit } of formations(outline, style)) {
      if (cards.width > width) continue;

      const merit = formationMerit * (style.detail === SMALL ? SMALL_MERIT : 1);
      const fitting = withShelf(cards, outline, detail, width).filter((block) => block.width <= width);
      for (const block of fitting.sort((a, b) => a.height - b.height)) {
        const whole = managers.length === 1 ? asCard(block, first, detail) : asBox(block, outline);
        arrangements.push({ block: whole, merit });
      }
    }
  }
  return arrangements;
}
