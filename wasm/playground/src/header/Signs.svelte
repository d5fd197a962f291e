<script lang="ts">
  /** The legend of the picture and the timeline. */
  import { t } from "../messages";
  import { texts } from "../messages/help";
  import Glyph from "../picture/Glyph.svelte";
  import Disk from "../picture/nodes/Disk.svelte";
  import { CRACK, HEART } from "../picture/wires/links";
  import type { Look } from "../simulation/tasks";

  const looks = Object.keys(t.looks) as Look[];
  const SWATCHES = ["slot", "band", "hop", "deadEnd", "used", "reserved", "outage", "shortage", "update"] as const;
  const GREY = "var(--muted)";
</script>

<ul>
  {#each looks as look (look)}
    <li><Glyph {look} colour={GREY} />{t.looks[look]}</li>
  {/each}
  <li><Glyph look="starting" colour={GREY} isChecked />{texts.marks.checked}</li>
  <li><Glyph look="starting" colour={GREY} trouble="refusing" />{texts.marks.refusing}</li>
  <li><Glyph look="running" colour={GREY} trouble="failing" />{texts.marks.troubled}</li>
  <li><Glyph look="running" colour={GREY} figure="square" />{texts.marks.version}</li>
</ul>
<ul class="parts">
  <li><svg viewBox="-12 -10 24 20" aria-hidden="true"><path d={HEART} /></svg>{texts.marks.heart}</li>
  <li>
    <svg class="silent" viewBox="-12 -10 24 20" aria-hidden="true">
      <path d={HEART} /><path class="crack" d={CRACK} />
    </svg>
    {texts.marks.brokenHeart}
  </li>
  <li><span><Disk isFull size={12} /><Disk isFull={false} size={12} /></span>{texts.marks.disks}</li>
  {#each SWATCHES as sign (sign)}<li><span class={sign}></span>{texts.marks[sign]}</li>{/each}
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
  .parts {
    display: grid;
    grid-template-columns: repeat(auto-fit, minmax(min(19rem, 100%), 1fr));
    margin-top: 0.6rem;
  }
  svg,
  span {
    display: flex;
    flex: none;
    width: 24px;
    height: 12px;
  }
  svg {
    height: 16px;
    fill: var(--good);
  }
  .silent {
    fill: var(--trouble);
  }
  .crack {
    fill: none;
    stroke: var(--paper);
    stroke-width: 1.6;
  }
  .slot {
    width: 16px;
    height: 16px;
    margin-inline: 4px;
    border: 1px dashed var(--ink);
    border-radius: 4px;
  }
  .band {
    background: var(--band);
  }
  .hop,
  .deadEnd {
    height: 0;
    border-top: 2px dashed var(--faint);
  }
  .deadEnd {
    border-color: var(--down);
  }
  .used,
  .reserved {
    --fill: color-mix(in srgb, var(--accent) 55%, var(--raised));
    border-right: 3px solid var(--ink);
    background: var(--fill);
  }
  .reserved {
    background: repeating-linear-gradient(135deg, var(--fill) 0 3px, var(--raised) 0 6px);
  }
  .outage {
    background: var(--down-lane);
  }
  .shortage {
    background: var(--drain-lane);
  }
  .update {
    background: var(--update-lane);
  }
</style>
