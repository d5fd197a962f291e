<script lang="ts">
  /** How far an update has come, and what it waits for. */
  import type { UpdateSight, UpdateWait } from "../../core";
  import { colour } from "../../picture/palette";
  import type { Player } from "../../simulation/player.svelte";
  import { lacksAddress, taskName } from "../../simulation/tasks";
  import { versionOf } from "../../picture/nodes/marks";
  import { left, texts } from "../../messages/mechanism";

  let { player, update }: { player: Player; update: UpdateSight } = $props();

  /** More tasks are only counted. */
  const NAME_COUNT_MAX = 3;

  let name = $derived(player.serviceNames.get(update.service) ?? "?");
  let unallocated = $derived(
    new Set(player.tasks.filter(lacksAddress).map((one) => taskName(one, player.serviceNames))),
  );
  const kindOf = ({ kind, task }: UpdateWait) => (kind === "node" && unallocated.has(task ?? "") ? "address" : kind);
  let kinds = $derived([...new Set(update.waits.map(kindOf))]);

  function subject(waits: UpdateWait[]): string {
    const until = waits[0]?.until_ns ?? null;
    if (until !== null) return left(until, player.frame?.now ?? 0);
    const names = waits.slice(0, NAME_COUNT_MAX).map((one) => one.task);
    return names.join(", ") + (waits.length > NAME_COUNT_MAX ? ` +${waits.length - NAME_COUNT_MAX}` : "");
  }
</script>

<p class="doing update">
  <strong>{update.is_rollback ? texts.rollingBack(name) : texts.updating(name)}</strong>
  {#if update.tasks.length > 0}
    <span>
      <i class="old"></i>
      {texts.old}
      {versionOf(update, true)} →
      <i style:background={colour(update.service)}></i>
      {texts.new}
      {versionOf(update, false)}
    </span>
  {/if}
  <span class="muted">
    {texts.done(update.done, update.slots)} · {texts.atOnce(update.parallelism)}, {update.starts_first
      ? texts.startsFirst
      : texts.stopsFirst}
  </span>
  {#if update.is_paused}<strong class="paused">{texts.paused}</strong>{/if}
  <span class="waits">
    {kinds.map((kind) => texts.waits[kind](subject(update.waits.filter((one) => kindOf(one) === kind)))).join(" · ")}
  </span>
</p>

<style>
  i {
    display: inline-block;
    width: 0.8em;
    height: 0.8em;
    border-radius: 50%;
  }
  .old {
    border-radius: 12%;
    background: var(--outdated);
  }
  .paused {
    color: var(--trouble);
  }
  /* A line of its own, so that the picture does not jump when the words change. */
  .waits {
    flex: 1 0 100%;
    min-height: 1lh;
    font-weight: 600;
    color: var(--accent);
  }
  /* Several updates need the room more. */
  :global(.strips:has(.update + .update)) .waits {
    flex: 1 1 auto;
  }
  /* So do the tasks on a low screen. */
  @media (max-height: 700px) {
    .waits {
      flex: 1 1 auto;
    }
  }
  .paused + .waits {
    display: none;
  }
</style>
