<script lang="ts">
  /** How an update goes, and what it waits for. The slots in the picture show how far it has come. */
  import type { UpdateSight, UpdateWait } from "../../core";
  import type { Player } from "../../simulation/player.svelte";
  import { lacksAddress, taskName } from "../../simulation/tasks";
  import { left, texts } from "../../messages/mechanism";

  let { player, update }: { player: Player; update: UpdateSight } = $props();

  /** More tasks are only counted. */
  const NAME_COUNT_MAX = 3;

  let title = $derived(update.is_rollback ? texts.rollback : texts.update);
  let order = $derived(update.starts_first ? texts.startsFirst : texts.stopsFirst);

  let unallocated = $derived(
    new Set(player.tasks.filter(lacksAddress).map((task) => taskName(task, player.serviceNames))),
  );
  const kindOf = ({ kind, task }: UpdateWait) => (kind === "node" && unallocated.has(task ?? "") ? "address" : kind);
  let kinds = $derived([...new Set(update.waits.map(kindOf))]);

  function subject(waits: UpdateWait[]): string {
    const until = waits[0]?.until_ns ?? null;
    if (until !== null) return left(until, player.frame?.now ?? 0);

    const names = waits
      .slice(0, NAME_COUNT_MAX)
      .map((wait) => wait.task)
      .join(", ");
    const hiddenCount = waits.length - NAME_COUNT_MAX;
    return hiddenCount > 0 ? `${names} +${hiddenCount}` : names;
  }
</script>

<div class="update">
  <p class="muted">
    {title}: {texts.atOnce(update.parallelism)}, {order}
  </p>
  {#if update.is_paused}<p class="paused">{texts.paused}</p>{/if}
  {#each kinds as kind (kind)}
    <p>{texts.waits[kind](subject(update.waits.filter((wait) => kindOf(wait) === kind)))}</p>
  {/each}
</div>

<style>
  p {
    margin: 0.2rem 0 0;
    font-size: 0.93em;
  }
  .paused {
    color: var(--trouble);
    font-weight: 600;
  }
</style>
