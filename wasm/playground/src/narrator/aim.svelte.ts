/**
 * Keeps the main button from becoming another action under the pointer. The large button then holds its label, and a
 * small one beside it has the next step.
 */
import { untrack } from "svelte";

/** A finger rests nowhere. A label is held for it until it has not tapped for this long. */
const TAP_GAP_MS = 1200;

export class Aim {
  /** The label that stays on the large button; null while that has the next step. */
  readonly heldLabel: string | null;

  /** The label of the large button, while the pointer is on one of the buttons. */
  #largeLabel = $state<string | null>(null);
  /** The label of the small button, while the pointer is on that. */
  #smallLabel = $state<string | null>(null);
  /** The time of the last tap; null for a mouse. */
  #tappedAt = $state<number | null>(null);
  #nextLabel: () => string;

  /** The step with `harmlessLabel` only lets the clock run, and may take the place of any other. */
  constructor(nextLabel: () => string, harmlessLabel: string) {
    this.#nextLabel = nextLabel;
    this.heldLabel = $derived.by(() => {
      const next = nextLabel();
      const isOtherAction = next !== this.#largeLabel && next !== harmlessLabel;
      return isOtherAction && (this.#smallLabel ?? next) === next ? this.#largeLabel : null;
    });

    $effect(() => {
      const next = nextLabel();
      if (this.heldLabel !== null) return;

      untrack(() => {
        if (this.#smallLabel !== null) this.release();
        else if (this.#largeLabel !== null) this.#largeLabel = next;
      });
    });

    $effect(() => {
      if (this.#tappedAt === null || this.heldLabel === null) return;
      const timer = setTimeout(() => this.release(), TAP_GAP_MS);
      return () => clearTimeout(timer);
    });
  }

  restOnLarge({ pointerType, timeStamp }: PointerEvent) {
    this.#largeLabel = this.heldLabel ?? this.#nextLabel();
    this.#smallLabel = null;
    this.#tappedAt = pointerType === "touch" ? timeStamp : null;
  }

  restOnSmall() {
    this.#smallLabel = this.#nextLabel();
  }

  leave({ pointerType }: PointerEvent) {
    if (pointerType !== "touch") this.release();
  }

  release() {
    this.#largeLabel = null;
    this.#smallLabel = null;
    this.#tappedAt = null;
  }
}
