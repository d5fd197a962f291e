<script lang="ts">
  /** All that is known of an experiment: what it teaches, every row of every variant, and what was assumed. */
  import type { ExperimentResult, Message } from "../core";
  import { t, words } from "../messages";
  import Prose from "../widgets/Prose.svelte";
  import { shownDescription, shownTitle } from "../examples/scenarios";
  import Cell from "./Cell.svelte";
  import type { Experiment } from "./experiment.svelte";
  import { shownName } from "./names";
  import Sheet from "../widgets/Modal.svelte";
  import { texts } from "./texts";

  let { experiment, result, onclose }: { experiment: Experiment; result: ExperimentResult; onclose: () => void } =
    $props();

  let description = $derived(experiment.active?.view?.description ?? "");
  let assumed = $derived(
    new Set(
      result.variants.flatMap((one) =>
        one.assumed.map(({ what, subjects, remedy }) => `${what}: ${subjects.join(", ")} → ${remedy}`),
      ),
    ),
  );
  const say = (message: Message) => words(message.text, message);
</script>

<Sheet title={shownTitle(experiment.title ?? t.whatIf)} {onclose}>
  {#await shownDescription(experiment.title ?? "", description) then about}
    {#each about.split(/\n\s*\n/) as text, index (index)}<p><Prose {text} /></p>{/each}
  {/await}
  <p class="muted">
    {experiment.outcomes.isCounting ? texts.counting : `${texts.ofRuns(result.runs)}. ${texts.ranges}`}
  </p>
  <table>
    <thead>
      <tr>
        <td></td>
        {#each experiment.view.variants as { name, changes }, index (index)}
          <th scope="col">{shownName(name)} <small class="mono muted">{changes.join(" ")}</small></th>
        {/each}
      </tr>
    </thead>
    <tbody>
      <tr>
        <th scope="row">{texts.answer}</th>
        {#each result.variants as { answer }, index (index)}<td><Prose text="{say(answer)}." /></td>{/each}
      </tr>
    </tbody>
    {#each result.rows as { title, cells }, place (place)}
      <tbody>
        <tr>
          <th scope="row"><Prose text={say(title)} /></th>
          {#each cells as cell, index (index)}
            {@const column = experiment.columns[index]}
            {@const fact = column && experiment.outcomes.run(column)?.facts.find(({ row }) => row === place)}
            <td>
              <Cell {cell} />{#if fact?.cause}<small class="muted">
                  {texts.shownRun}
                  <Prose text={say(fact.cause)} />
                </small>{/if}
            </td>
          {/each}
        </tr>
      </tbody>
    {/each}
  </table>
  {#each result.variants as { name, failed, cut_short }, index (index)}
    {#each cut_short as text, place (place)}<p>
        {t.notKnown} ({shownName(name)}): <span lang="en"><Prose {text} /></span>
      </p>{/each}
    {#each failed as text, place (place)}<p class="wrong">
        {shownName(name)}: <span lang="en"><Prose {text} /></span>
      </p>{/each}
  {/each}
  {#each result.notes as text (text)}<p lang="en"><Prose {text} /></p>{/each}
  {#each assumed as text (text)}<p class="muted">{t.assumed}: <span lang="en"><Prose {text} /></span></p>{/each}
</Sheet>

<style>
  table {
    width: 100%;
    border-collapse: collapse;
  }
  tbody {
    border-top: 1px solid var(--line);
  }
  th,
  td {
    padding: 0.25rem 1rem 0.25rem 0;
    text-align: left;
    vertical-align: baseline;
  }
  small {
    display: block;
    font-weight: 400;
  }
  .wrong {
    color: var(--trouble);
  }
</style>
