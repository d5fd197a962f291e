<script lang="ts">
  /** One remark of a stop in words. Its names wear their marks from the picture of `swarm`. */
  import Headline from "../narrator/Headline.svelte";
  import { ruleText } from "../narrator/rules";
  import Prose from "../widgets/Prose.svelte";
  import type { Column } from "./column.svelte";
  import type { Remark } from "./speech";
  import { translated } from "./written";

  let { text, swarm }: { text: Remark["text"]; swarm: Column } = $props();
</script>

{#if "note" in text}
  <Prose text={translated(text.note)} />
{:else if "rule" in text}
  <Prose text={ruleText(text.rule, swarm)} />
{:else}
  <Headline player={swarm} message={"cause" in text ? text.cause : text.event} />
{/if}
