<script lang="ts">
  import { t } from "../messages";
  import type { Look } from "../simulation/tasks";
  import Glyph from "../picture/Glyph.svelte";
  const looks = Object.keys(t.looks) as Look[];
</script>

<ul>
  {#each looks as look (look)}
    <li><Glyph {look} colour="var(--muted)" />{t.looks[look]}</li>
  {/each}
</ul>

<style>
  ul {
    list-style: none;
    margin: 0.35rem 0 0;
    padding: 0;
    display: flex;
    flex-wrap: wrap;
    gap: 0.15rem 0.9rem;
    color: var(--muted);
    font-size: 12px;
  }
  li {
    display: flex;
    gap: 0.3rem;
    align-items: center;
  }
</style>
