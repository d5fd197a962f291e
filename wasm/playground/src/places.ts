/** Where things stand on the map of the cluster, for everything that is drawn over it. */

export interface Box {
  left: number;
  top: number;
  width: number;
  height: number;
}

export interface Places {
  /** By the numbers of the nodes. */
  cards: Map<number, Box>;
  /** In the order of the clients. */
  clients: Box[];
  /** Of the whole map, in pixels. */
  width: number;
  height: number;
  fontSize: number;
}

export function box(map: HTMLElement, element: Element): Box {
  const base = map.getBoundingClientRect();
  const it = element.getBoundingClientRect();
  return { left: it.left - base.left, top: it.top - base.top, width: it.width, height: it.height };
}

export function places(map: HTMLElement): Places {
  const cards = new Map<number, Box>();
  for (const card of map.querySelectorAll<HTMLElement>("[data-node]")) {
    cards.set(Number(card.dataset["node"]), box(map, card));
  }
  const clients = [...map.querySelectorAll("[data-client]")].map((client) => box(map, client));
  const fontSize = parseFloat(getComputedStyle(map).fontSize);
  return { cards, clients, width: map.clientWidth, height: map.clientHeight, fontSize };
}

/** The signs of tasks, by their numbers. */
export function signs(map: HTMLElement): Map<number, Element> {
  const found = new Map<number, Element>();
  for (const task of map.querySelectorAll<HTMLElement>("[data-task]")) {
    const sign = task.firstElementChild;
    if (sign) found.set(Number(task.dataset["task"]), sign);
  }
  return found;
}
