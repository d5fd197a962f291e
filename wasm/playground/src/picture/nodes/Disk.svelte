<script lang="ts">
  /** The sign of a volume. */
  let { isFull, size = 30 }: { isFull: boolean; size?: number } = $props();
</script>

<svg class="disk" class:full={isFull} width={size} height={size} viewBox="0 0 30 30" aria-hidden="true">
  <path d="M3 6v18c0 6 24 6 24 0V6" />
  <ellipse cx="15" cy="6" rx="12" ry="4.5" />
  {#if isFull}<path class="layers" d="M3 7c0 6 24 6 24 0M3 13c0 6 24 6 24 0M3 19c0 6 24 6 24 0" />{/if}
</svg>

<style>
  svg {
    flex: none;
    fill: var(--raised);
    stroke: var(--down);
    stroke-width: 1.6;
  }
  .full {
    fill: var(--accent);
    stroke: var(--accent);
  }
  .layers {
    fill: none;
    stroke: var(--raised);
  }
</style>
