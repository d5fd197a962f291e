<script lang="ts">
  /** The change of a swarm that helps, or those that were tried in vain. */
  import type { CheckRemedy, RemedyTrial } from "../core";
  import { texts } from "./texts";

  interface Props {
    trial: CheckRemedy | RemedyTrial | undefined;
    /** How the change was tested. */
    proof: string;
  }
  let { trial, proof }: Props = $props();

  let otherChanges = $derived([
    { title: texts.rejected, changes: trial?.rejected },
    { title: texts.untried, changes: trial?.untried },
  ]);
</script>

{#if trial?.found}
  {@const { what, command, stack_line: stackLine, costs, assumes } = trial.found}
  <p>→ <strong lang="en">{what}</strong></p>
  {#if command}<p><code class="mono">{command}</code></p>{/if}
  {#if stackLine}<p>{texts.inStackFile} <code class="mono">{stackLine}</code></p>{/if}
  <p class="muted">{proof}</p>
  {#if costs.length > 0}<p>{texts.costs} <span lang="en">{costs.join("; ")}</span></p>{/if}
  {#if assumes}<p>{texts.assumes} <span lang="en">{assumes}</span></p>{/if}
{:else}
  <p>{texts.noRemedy}</p>
  {#each otherChanges as { title, changes } (title)}
    {#if changes?.length}<p class="muted">{title} <span lang="en">{changes.join("; ")}</span></p>{/if}
  {/each}
{/if}
