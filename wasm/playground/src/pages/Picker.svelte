<script lang="ts">
  /** Asks for the value of a placeholder, and offers those that the cluster has. */
  import { onMount } from "svelte";
  import type { PlaceholderChoice } from "../core";
  import Prose from "../widgets/Prose.svelte";
  import { texts } from "./texts";

  interface Props {
    /** The placeholder. */
    text: string;
    choices: PlaceholderChoice[];
    onpick: (value: string) => void;
  }
  let { text, choices, onpick }: Props = $props();

  let typed = $state("");
  let element: HTMLElement | undefined = $state();

  export function focus() {
    element?.scrollIntoView({ block: "nearest" });
    element?.querySelector<HTMLElement>("button, input")?.focus();
  }
  onMount(focus);

  function onsubmit(event: SubmitEvent) {
    event.preventDefault();
    onpick(typed);
  }
</script>

<div class="picker" bind:this={element}>
  <span><Prose text={/^\w/.test(text) ? texts.pickForeign(text) : texts.pick(text)} /></span>
  {#each choices as { value, about }, place (place)}
    <button class="choice outlined mono" onclick={() => onpick(value)}>
      {value} <span class="muted">{about}</span>
    </button>
  {:else}
    <span class="muted">{texts.none}</span>
  {/each}
  <form {onsubmit}>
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
    font-size: 1em;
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
