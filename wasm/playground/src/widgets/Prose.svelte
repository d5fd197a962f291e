<script lang="ts">
  /** A text of the core, in which code stands in backticks. */
  let { text }: { text: string } = $props();
</script>

{#each text.split("`") as part, place (place)}{#if place % 2 === 1}<code>{part}</code>{:else}{part}{/if}{/each}

<style>
  code {
    font-family: var(--mono);
    font-size: max(12px, 0.92em);
  }
</style>
