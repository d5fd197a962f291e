<script lang="ts">
  /** A verdict or a count of votes on the edge of a card, which so keeps its size. */
  import type { NodeView } from "../../core";
  import { TURN_MS, type Scene } from "../scene.svelte";

  let { scene, node }: { scene: Scene; node: NodeView } = $props();

  let stamp = $derived(scene.stamp(node));
</script>

{#if stamp}
  <div
    class="stamp {stamp.kind}"
    class:above={scene.stop?.scene === "placement" && scene.player.loop?.leader === node.id}
    style:animation-delay="{stamp.turn * TURN_MS}ms"
  >
    <span>{stamp.text}</span>
  </div>
{/if}

<style>
  .stamp {
    --colour: var(--muted);
    border-radius: inherit;
    pointer-events: none;
    animation: appear 0.3s backwards;
  }
  .stamp::before {
    content: "";
    position: absolute;
    inset: -1px;
    border: 2px solid var(--colour);
    border-radius: inherit;
  }
  .struck::before {
    border-style: dashed;
    background: repeating-linear-gradient(
      135deg,
      transparent 0 9px,
      color-mix(in srgb, var(--ink) 13%, transparent) 9px 11px
    );
  }
  .candidate {
    --colour: var(--accent);
  }
  .winner {
    --colour: var(--good);
  }
  .winner::before {
    box-shadow: 0 0 0 4px color-mix(in srgb, var(--good) 25%, transparent);
  }
  span {
    position: absolute;
    top: calc(100% - 0.6em);
    left: 0.5em;
    z-index: 3;
    width: max-content;
    max-width: calc(100% - 1em);
    padding: 0 0.5em;
    border-radius: 0.4em;
    background: var(--colour);
    color: var(--paper);
    font-size: max(var(--least), 0.82em);
    font-weight: 600;
    line-height: 1.3;
  }
  /* Assignments leave the leader at the bottom. Above it, there is room for only one line. */
  @media (min-width: 760.1px) {
    .above span {
      inset: auto auto calc(100% - 0.5em) 50%;
      max-width: none;
      translate: -50%;
    }
  }
  :global(.card.card.lit:has(.stamp)) {
    outline: none;
  }
  /* A narrow page scrolls, and has more room inside its cards than between them. */
  @media (max-width: 760px) {
    span {
      position: static;
      display: block;
      max-width: 100%;
      margin-top: 0.2em;
    }
  }
  @keyframes appear {
    from {
      opacity: 0;
    }
  }
</style>
