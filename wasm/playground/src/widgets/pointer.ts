import { projector } from "../frame/projector.svelte";

/** Returns where the pointer is in the element that listens, in the pixels of the layout. `offsetX` ignores a zoom. */
export function pointOf({ currentTarget, clientX, clientY }: MouseEvent) {
  const { left, top } = (currentTarget as Element).getBoundingClientRect();
  return { x: (clientX - left) / projector.zoom, y: (clientY - top) / projector.zoom };
}
