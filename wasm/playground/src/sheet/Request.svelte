<script lang="ts">
  /** The way of one request in words. Its numbers stand on the map, too. */
  import type { RequestSight } from "../core";
  import { hasFailed, lastHop } from "../picture/nodes/marks";
  import type { Sight } from "../picture/sight.svelte";
  import { texts } from "../messages/mechanism";

  let { sight, request }: { sight: Sight; request: RequestSight } = $props();

  let { receiver, backends, entry } = $derived(request);
  let isFailure = $derived(hasFailed(request));
  let end = $derived(`${texts.ends[request.end]} ${request.status ?? ""}`.trim());
</script>

<div class="request" role="group" aria-label={texts.request}>
  <span>{texts.sent(request.from, request.to)}</span>
  {#if entry !== null}<span><b>1</b> {texts.enters(sight.name(entry))}</span>{/if}
  {#if backends.length > 0}
    <span class="table">
      <span><b>2</b> {texts.table}</span>
      {#each backends as { task, name, address, is_open } (task)}
        <span class="backend" class:picked={task === receiver?.task} aria-current={task === receiver?.task}>
          {name || texts.gone}
          <small>{is_open ? address : texts.closed}</small>
        </span>
      {/each}
      {#if request.backend_count > backends.length}+{request.backend_count - backends.length}{/if}
    </span>
  {/if}
  <strong class:failed={isFailure}>
    {#if receiver}<b>{lastHop(request)}</b> {texts.on(receiver.name || texts.gone, sight.name(receiver.node))}{/if}
    {end}
    {#if request.end !== "waiting"}<span aria-hidden="true">{isFailure ? "✗" : "✓"}</span>{/if}
  </strong>
  <button
    aria-label={texts.closeRequest}
    title={texts.closeRequest}
    onclick={() => (sight.closedAt = request.began_ns)}
  >
    ×
  </button>
</div>

<style>
  .request {
    position: relative;
    display: grid;
    gap: 0.3em;
    margin-bottom: 0.6rem;
    padding: 0.5em 2.2em 0.5em 0.7em;
    border-radius: 10px;
    background: var(--wash);
    font-size: 0.93em;
  }
  b {
    display: inline-block;
    width: 1.35em;
    border-radius: 50%;
    background: var(--accent);
    color: var(--accent-ink);
    line-height: 1.35;
    text-align: center;
  }
  .table {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 0.15em 0.3em;
  }
  .backend {
    padding: 0 0.35em;
    border: 1px solid var(--line-strong);
    border-radius: 0.35em;
    background: var(--raised);
    font-family: var(--mono);
    font-size: max(12px, 0.88em);
  }
  small {
    font-size: max(12px, 0.92em);
    color: var(--muted);
  }
  .picked,
  .picked small {
    border-color: var(--accent);
    background: var(--accent);
    color: var(--accent-ink);
  }
  .failed {
    color: var(--trouble);
  }
  button {
    position: absolute;
    top: 0;
    right: 0;
  }
</style>
