<script lang="ts">
  /** Asks for the value of a placeholder, and offers those that the cluster has. */
  import { untrack } from "svelte";
  import type { CommandPiece } from "../core";
  import Prose from "../parts/Prose.svelte";
  import type { Reader } from "./reader.svelte";
  import { texts } from "./texts";

  interface Props {
    reader: Reader;
    piece: CommandPiece;
    machine: string;
    onpick: (value: string) => void;
  }
  let { reader, piece, machine, onpick }: Props = $props();

  const asked = untrack(() =>
    reader.player.inTurn(() => reader.player.sim.ask("choices", piece.placeholder ?? "other", machine, reader.moment)),
  );
  let typed = $state("");
  /** For something new, the words of the placeholder make a name. */
  let invented = $derived(
    piece.text
      .toLowerCase()
      .match(/[a-z\d]+/g)
      ?.join("-") ?? "",
  );

  function enter(element: HTMLElement) {
    element.scrollIntoView({ block: "nearest" });
    element.querySelector<HTMLElement>("button, input")?.focus();
  }
</script>

{#await asked then choices}
  <div class="picker" use:enter>
    <span><Prose text={piece.text.startsWith("<") ? texts.pick(piece.text) : texts.pickForeign(piece.text)} /></span>
    {#each choices as { value, about }, place (place)}
      <button class="choice outlined mono" onclick={() => onpick(value)}>
        {value} <span class="muted">{about}</span>
      </button>
    {:else}
      <span class="muted">{texts.none}</span>
      {#if invented.endsWith("name")}<button class="choice outlined mono" onclick={() => onpick(invented)}>
          {invented}
        </button>{/if}
    {/each}
    <form onsubmit={(event) => (event.preventDefault(), onpick(typed))}>
      <input
        bind:value={typed}
        aria-label={texts.other}
        placeholder={texts.other}
        autocapitalize="off"
        spellcheck="false"
      />
      <button class="outlined" disabled={!typed}>{texts.use}</button>
    </form>
  </div>
{/await}

<style>
  .picker {
    display: grid;
    gap: 0.35em;
    max-height: 20em;
    overflow: auto;
    padding: 0.6em 0.7em;
    border-top: 1px solid var(--line);
  }
  .choice {
    text-align: left;
  }
  form {
    display: flex;
    gap: 0.35em;
  }
  input {
    flex: 1;
    min-width: 0;
    padding-inline: 0.55em;
    border: 1px solid var(--line-strong);
    border-radius: 5px;
    background: none;
  }
</style>
