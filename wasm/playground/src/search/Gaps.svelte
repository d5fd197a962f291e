<script lang="ts">
  /** What a search has found beside its requirements, and what it has left out or assumed. */
  import type { RatedFinding, Verdict } from "../core";
  import { t, words } from "../messages";
  import Prose from "../widgets/Prose.svelte";
  import Races from "./Races.svelte";
  import { withoutFlags } from "./advice";

  interface Props {
    verdict: Verdict;
    /** The verdict of the search above this one, which is not repeated. The first search lists its findings itself. */
    earlier?: Verdict;
    /** Leaves out how to avoid an assumption. That takes options or scenario keys, which a stack file cannot set. */
    isStack?: boolean;
  }
  let { verdict, earlier, isStack = false }: Props = $props();

  let assumed = $derived(
    verdict.assumed.filter(({ kind }) => !earlier?.assumed.some((assumption) => assumption.kind === kind)),
  );

  const isLike = (a: RatedFinding, b: RatedFinding) => a.kind === b.kind && a.subject.name === b.subject.name;
  /** Data that is left behind without any failure fails the search, and has no requirement. */
  const lacksRequirement = ({ fails, message, kind }: RatedFinding) =>
    !fails || (kind === "data-left-behind" && !message.code.startsWith("finding.after"));
  const isNew = (finding: RatedFinding) => earlier && !earlier.findings?.some((other) => isLike(other, finding));

  let others = $derived((verdict.findings ?? []).filter((finding) => lacksRequirement(finding) && isNew(finding)));
</script>

{#each others as { id, text, message, remedy } (id)}
  {@const advice = remedy ? ` → ${words(remedy.text, remedy)}` : ""}
  <p class="finding"><strong>{t.alsoFound}:</strong> <Prose text={words(text, message) + advice} /></p>
{/each}
{#each verdict.cut_short as gap, index (index)}
  <p class="muted">{t.notKnown}: <span lang="en"><Prose text={withoutFlags(gap)} /></span></p>
{/each}
<Races races={verdict.races} />
{#each assumed as { kind, what, subjects, remedy } (kind)}
  {@const list = subjects.length > 0 ? `: ${subjects.join(", ")}` : ""}
  {@const advice = isStack ? "" : ` → ${remedy}`}
  {@const text = what + list + advice}
  <p class="muted">{t.assumed}: <span lang="en"><Prose {text} /></span></p>
{/each}

<style>
  .muted {
    font-size: 12.5px;
  }
</style>
