<script lang="ts">
  import type { Player } from "../player.svelte";
  import type { Handle } from "../editor";
  import { isStack, type Named } from "../files";
  import { t } from "../messages";
  interface Props {
    player: Player;
    /** A file of the node that is typed at. It need not be there yet. */
    name: string;
    onclose: () => void;
    ondeploy: (file: Named) => void;
  }
  let { player, name, onclose, ondeploy }: Props = $props();

  let host: HTMLElement | undefined = $state();
  let handle = $state.raw<Handle | null>(null);
  let text = $state("");
  let kept = $derived(player.files.find((one) => one.name === name)?.text);
  let isChanged = $derived(text !== (kept ?? ""));

  $effect(() => {
    const element = host;
    if (!element || handle) return;
    let isGone = false;
    void import("../editor").then(({ create }) => {
      if (isGone) return;
      text = kept ?? "";
      handle = create(element, { text, label: name, change: (now) => (text = now), play: () => void save() });
      handle.focus();
    });
    return () => (isGone = true);
  });

  const save = () => player.write({ name, text });
</script>

<div class="tools">
  {#if isChanged || kept !== undefined}<span class="muted">{isChanged ? t.changed : t.saved}</span>{/if}
  {#if isStack(text)}
    <button
      class="outlined"
      onclick={async () => {
        if (isChanged) await save();
        ondeploy({ name, text });
      }}
    >
      {t.deploy}
    </button>
  {/if}
  <button class:primary={isChanged} class="outlined" disabled={!isChanged} onclick={save}>{t.saveFile}</button>
  <button onclick={onclose} aria-label={t.dismiss} title={t.dismiss}>×</button>
</div>
<div class="host" bind:this={host}></div>

<style>
  .tools {
    position: absolute;
    right: 0.9rem;
    top: -2rem;
    display: flex;
    align-items: center;
    gap: 0.5rem;
    font-size: 12.5px;
  }
  .tools button {
    padding-block: 0.1rem;
  }
  .host {
    height: 100%;
    overflow: hidden;
  }
</style>
