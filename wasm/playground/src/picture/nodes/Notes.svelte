<script lang="ts">
  import type { Note } from "./notes";

  let { notes }: { notes: Note[] } = $props();
</script>

{#each notes as { text, remark, isWarning, part }, index (index)}
  <p class="fact" class:warning={isWarning} class:meter={part !== undefined} style:--part={part} title={text}>
    <span class="clipped">{text}</span>
    {remark}
  </p>
{/each}

<style>
  p {
    display: flex;
    gap: 5px;
    margin: 0;
    color: var(--muted);
    font-size: 13px;
    line-height: 19px;
    white-space: nowrap;
  }
  .warning {
    color: var(--drain);
    font-weight: 600;
  }
  span {
    font-weight: 400;
  }
  .meter {
    background: linear-gradient(90deg, var(--accent) calc(var(--part) * 100%), var(--line) 0) bottom / 100% 2px
      no-repeat;
  }
</style>
