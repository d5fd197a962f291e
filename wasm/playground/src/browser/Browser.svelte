<script lang="ts">
  /** A published port as a page. Each load is a `curl` in the console, so it takes its turn at the load balancer. */
  import { onDestroy, untrack } from "svelte";
  import Content from "../pages/Content.svelte";
  import { texts } from "../pages/texts";
  import type { Player } from "../simulation/player.svelte";
  import { requestLine } from "./address";
  import { elements } from "./elements";

  let { player }: { player: Player } = $props();

  /** How long after a change of the tasks the visualizer follows. */
  const FOLLOW_MS = 200;

  let address = $derived(player.visit?.address ?? "");
  let line = $derived(requestLine(player.visit?.address ?? ""));
  /** The last answer, and the moment at which it arrives. */
  let answer = $state.raw({ text: "", to: Infinity });
  let isWaiting = $derived((player.frame?.now ?? 0) < answer.to);
  let isVisualizer = $state(false);
  let shown = $derived(elements(isVisualizer ? withoutTaskIds(answer.text) : answer.text));
  let box: HTMLElement | undefined = $state();

  /** An answer can come after the pane is closed, when its derived values can no longer be read. */
  let isOpen = true;
  onDestroy(() => (isOpen = false));

  /** The boxes of the visualizer have no room for the IDs of tasks. */
  function withoutTaskIds(html: string): string {
    return html.replace(/<li>(\S+)\.\w{25} /g, "<li><b>$1</b><br>");
  }

  function onsubmit(event: SubmitEvent) {
    event.preventDefault();
    player.visit = { address: address.trim() };
  }

  async function load() {
    box?.scrollIntoView({ block: "nearest" });
    answer = (line && (await player.type(line))) || { text: texts.badAddress, to: 0 };
    if (isOpen) isVisualizer = shown.title === "Visualizer";
  }

  $effect(() => {
    if (player.visit) untrack(() => void load());
  });

  // The real visualizer refreshes itself. A copy of the swarm is asked, so that a refresh leaves no trace.
  $effect(() => {
    void player.rows;
    if (!isVisualizer || !line || player.clock.typing > 0) return;

    const request = line;
    const timer = setTimeout(async () => {
      const text = await player.sim.ask("peek", request, player.now);
      answer = { text, to: 0 };
    }, FOLLOW_MS);
    return () => clearTimeout(timer);
  });
</script>

<section class="browser" aria-label={texts.browser} bind:this={box}>
  <form {onsubmit}>
    <input bind:value={address} aria-label={texts.address} autocapitalize="off" spellcheck="false" />
    <button>{texts.reload}</button>
    <button
      type="button"
      aria-label={texts.closeBrowser}
      title={texts.closeBrowser}
      onclick={() => (player.visit = null)}
    >
      ×
    </button>
  </form>
  <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
  <div class="window" class:columns={shown.title === "Visualizer" && !isWaiting} tabindex="0" aria-busy={isWaiting}>
    {#if isWaiting}<p>{texts.loading}</p>{:else}
      <Content nodes={shown.nodes}>
        {#snippet special({ tag, text, number, children }, inner)}
          {#if tag === "pre"}<pre>{text}</pre>{:else}<p class="heading" class:first={number === 1}>
              {@render inner(children)}
            </p>{/if}
        {/snippet}
      </Content>
    {/if}
  </div>
  <small class="muted">{texts.plain}</small>
</section>

<style>
  .browser {
    flex: none;
    max-height: 50%;
    overflow: auto;
    padding: 0.4rem 0.6rem 0.2rem;
    border-bottom: 1px solid var(--line-strong);
    background: var(--wash);
  }
  form {
    display: flex;
    margin-bottom: 0.4rem;
    white-space: nowrap;
  }
  input {
    flex: 1;
    min-width: 0;
    padding: 0.2rem 0.8rem;
    border: 1px solid var(--line-strong);
    border-radius: 1rem;
    background: var(--raised);
  }
  /* A page without styles is black on white in either theme. */
  .window {
    height: min(13rem, 24cqh);
    overflow: auto;
    overflow-wrap: anywhere;
    padding: 0 0.8rem;
    border: 1px solid var(--line-strong);
    border-radius: 6px;
    background: #fff;
    color: #111;
    font-family: serif;
  }
  .heading {
    margin: 0.5em 0;
    font-weight: 700;
  }
  .first {
    font-size: 1.7em;
    line-height: 1.2;
  }
  pre {
    white-space: pre-wrap;
  }
  .columns {
    display: grid;
    grid: auto 1fr / auto-flow minmax(6rem, 1fr);
    column-gap: 0.5rem;
    background: #1d3549;
    color: #fff;
    font: 11.5px/1.3 var(--sans);
  }
  .columns :global(ul) {
    margin: 0 0 0.5rem;
    padding: 0.2rem;
    border: 1px solid #7d97ad;
    list-style: none;
  }
  .columns :global(li) {
    margin-bottom: 0.2rem;
    padding: 0.2rem 0.3rem;
    background: #2f5777;
  }
  /* It stays in sight below a long page. */
  @media (max-width: 1000px) {
    .browser {
      position: sticky;
      bottom: 0;
      z-index: 7;
      order: 4;
    }
  }
</style>
