<script lang="ts">
  import { onDestroy } from "svelte";
  import type { ComparisonView, PartLine } from "../core";
  import { clock } from "../format";
  import { eventText, t, words } from "../messages";
  import { texts } from "../messages/comparison";
  import type { Player } from "../player.svelte";
  import type { Ahead } from "../protocol";
  import { Sim } from "../sim";
  import Prose from "./Prose.svelte";

  interface Props {
    a: Player;
    b: Player;
    /** To a moment of both. */
    onseek: (at: number) => void;
  }
  let { a, b, onseek }: Props = $props();

  /** More results than these are counted. */
  const COUNT_MAX = 12;

  let view = $state.raw<ComparisonView | null>(null);
  let until = $state(0);
  let failure = $state("");

  // Both runs are played again, which can take long.
  const sim = new Sim(
    () => undefined,
    (why) => (failure = why || t.crashed),
  );
  onDestroy(() => sim.close());

  const isKnown = (ahead: Ahead | null): ahead is Ahead => ahead !== null && ahead.complete && !ahead.tooLarge;

  let isAsking = false;
  let wanted: number | null = null;

  /** Only the last futures count, however many there were while an answer was on its way. */
  async function compare() {
    if (isAsking) return;
    isAsking = true;
    try {
      while (wanted !== null) {
        const end = wanted;
        wanted = null;
        const texts = await Promise.all([a.sim.ask("scenario"), b.sim.ask("scenario")]);
        const found = texts[0] === texts[1] ? null : await sim.ask("compare", ...texts, end);
        [view, until, failure] = [found, end, ""];
      }
    } catch (why) {
      failure = String(why);
    } finally {
      isAsking = false;
    }
  }

  $effect(() => {
    const [one, other] = [a.ahead, b.ahead];
    if (!isKnown(one) || !isKnown(other)) return;
    wanted = Math.max(one.end, other.end);
    void compare();
  });

  let lines = $derived(view ? [...view.done, ...view.first] : []);
  let results = $derived(view?.results ?? []);
  /** The same can be written in two ways. */
  let isSame = $derived(lines.length === 0 && results.length === 0);
  let shown = $derived(results.slice(0, COUNT_MAX));
  const isTrouble = ({ line }: PartLine) => ["fault", "trouble", "error"].includes(line.kind);
</script>

<div class="comparison">
  <h2>{t.compared}</h2>
  {#if failure}
    <p class="trouble" role="alert">{failure}</p>
  {:else if isSame}
    <p class="muted">{texts.comparedSame}</p>
  {:else}
    <ol aria-label={texts.comparedFirst}>
      {#each lines as one, index (index)}
        <li>
          <span class="part">{one.part}</span>
          <button class="mono muted" onclick={() => onseek(one.line.at_ns)}>{clock(one.line.at_ns, 2)}</button>
          <span class:trouble={isTrouble(one)}>{eventText(one.line)}</span>
        </li>
      {/each}
    </ol>
    {#if view?.placement}
      {@const { task, a, b } = view.placement}
      <p>{texts.comparedPlaced(task)}</p>
      <ol>
        {#each [["A", a], ["B", b]] as const as [part, decision] (part)}
          <li>
            <span class="part">{part}</span>
            <span class="why">
              <strong>{decision.node ?? t.nowhere}</strong>: {words(decision.why, decision.message)}
            </span>
          </li>
        {/each}
      </ol>
    {/if}
    {#if results.length === 0}
      <p class="muted">{texts.comparedNothing}</p>
    {:else}
      <table>
        <caption>{texts.comparedResults(clock(until, 0))}</caption>
        <thead>
          <tr><td class="what"></td><th scope="col">A</th><th scope="col">B</th></tr>
        </thead>
        <tbody>
          {#each shown as row, index (index)}
            {#if row.subject !== shown[index - 1]?.subject}
              <tr><th scope="rowgroup" colspan="3"><Prose text={row.subject} /></th></tr>
            {/if}
            <tr>
              <th scope="row" class="muted">{words(row.what, row.message)}</th>
              {#each ["a", "b"] as const as part (part)}
                {@const value = row[part]}
                <td class:trouble={value.startsWith("✗")}>
                  {value === "-" ? "–" : words(value, row.messages[part])}
                </td>
              {/each}
            </tr>
          {/each}
        </tbody>
      </table>
      {#if results.length > COUNT_MAX}<p class="muted">{t.moreNotices(results.length - COUNT_MAX)}</p>{/if}
    {/if}
  {/if}
</div>

<style>
  .comparison {
    padding: 0.85rem 1.1rem 0.9rem;
    font-size: 12.5px;
  }
  p {
    margin: 0.4rem 0 0;
  }
  ol {
    list-style: none;
    margin: 0.35rem 0 0;
    padding: 0;
  }
  li {
    display: grid;
    grid-template-columns: 1.1rem auto minmax(0, 1fr);
    gap: 0 0.4rem;
    align-items: baseline;
    overflow-wrap: anywhere;
  }
  li button {
    padding: 0;
    font-size: 11.5px;
  }
  .part {
    font-weight: 600;
  }
  .why {
    grid-column: 2 / -1;
  }
  .trouble {
    color: var(--trouble);
  }
  table {
    width: 100%;
    table-layout: fixed;
    word-break: keep-all;
    border-collapse: collapse;
    margin-top: 0.6rem;
  }
  caption {
    text-align: left;
    color: var(--muted);
  }
  th,
  td {
    text-align: left;
    vertical-align: baseline;
    font-weight: 400;
    padding: 0.1rem 0.5rem 0.1rem 0;
    overflow-wrap: anywhere;
  }
  .what {
    width: 31%;
  }
  thead th,
  th[colspan] {
    font-weight: 600;
  }
  th[colspan] {
    border-top: 1px solid var(--line);
  }
  @media (max-width: 1000px) {
    .comparison {
      padding-inline: 1.25rem;
    }
  }
</style>
