<script lang="ts">
  /** A form that shows its command while it is filled in, and then types it. */
  import { untrack } from "svelte";
  import { perform } from "./actions";
  import Prose from "../widgets/Prose.svelte";
  import type { Player } from "../simulation/player.svelte";
  import type { Form } from "./forms";
  import { texts } from "./texts";

  interface Props {
    player: Player;
    form: Form;
    /** Puts the command into the console, for options that the form lacks. */
    edit: ((line: string) => void) | undefined;
    onclose: () => void;
  }
  let { player, form, edit, onclose }: Props = $props();

  /** A copy of the swarm is asked when the form has not changed for so long. */
  const PAUSE_MS = 200;

  let entered = $state<Record<string, string>>({});
  let { title, fields, line, about, at, forecast } = $derived(form(entered));
  let error = $derived(Object.values(fields).find((field) => field.error)?.error);

  let dialog: HTMLDialogElement | undefined = $state();
  $effect(() => dialog?.showModal());

  // The picture shows the moment that is entered.
  $effect(() => {
    const wanted = at;
    if (wanted !== undefined) untrack(() => player.clock.seek(wanted));
  });

  let outlook = $state("");
  $effect(() => {
    outlook = "";
    if (!forecast || error) return;

    const asked = forecast;
    let isCurrent = true;
    const timer = setTimeout(async () => {
      const output = await player.sim.ask("peek", asked.line, Math.max(player.now, player.clock.queuedUntil));
      if (isCurrent) outlook = asked.tell(output);
    }, PAUSE_MS);
    return () => {
      isCurrent = false;
      clearTimeout(timer);
    };
  });

  function editInConsole() {
    dialog?.close();
    edit?.(line);
  }
</script>

<dialog bind:this={dialog} {onclose} aria-label={title}>
  <form method="dialog" onsubmit={() => perform(player, line)}>
    <h2>{title}</h2>
    {#each Object.entries(fields) as [key, { label, value, options, range, isOptional, error }] (key)}
      <label for="field-{key}">{label}</label>
      {#if options}
        <select id="field-{key}" {value} onchange={(event) => (entered[key] = event.currentTarget.value)}>
          {#each Object.entries(options) as [choice, text] (choice)}<option value={choice}>{text}</option>{/each}
        </select>
      {:else}
        <input
          id="field-{key}"
          type={range ? "number" : "text"}
          min={range?.min}
          max={range?.max}
          {value}
          required={!isOptional}
          aria-invalid={!!error}
          oninput={(event) => (entered[key] = event.currentTarget.value)}
          autocomplete="off"
          autocapitalize="off"
          spellcheck="false"
        />
      {/if}
    {/each}
    {#if error}<p role="alert">{error}</p>{/if}
    <div class="command" role="group" aria-label={texts.command}>
      {#each line.split("\n") as command, place (place)}
        <p>
          {#each command.split(/(?<= )/) as word, index (index)}<span>{word}</span>{/each}
        </p>
      {/each}
    </div>
    {#if outlook}<p role="status">{outlook}</p>{/if}
    {#if about}<p class="muted"><Prose text={about} /></p>{/if}
    <div class="buttons">
      <button class="primary" disabled={!!error}>{texts.run}</button>
      {#if edit}<button type="button" onclick={editInConsole}>{texts.edit}</button>{/if}
      <button type="button" onclick={() => dialog?.close()}>{texts.cancel}</button>
    </div>
  </form>
</dialog>

<style>
  dialog {
    width: 34rem;
    padding: 1.1rem 1.25rem;
    font-size: 14px;
  }
  form {
    display: grid;
    grid-template-columns: fit-content(45%) minmax(0, 1fr);
    align-items: center;
    gap: 0.6rem 1rem;
  }
  form > :is(h2, p, div) {
    grid-column: 1 / -1;
  }
  h2 {
    color: inherit;
    font-size: 16px;
  }
  p {
    margin: 0;
  }
  input,
  select {
    padding: 0.35rem 0.5rem;
    border: 1px solid var(--line-strong);
    border-radius: 5px;
    background: var(--paper);
  }
  [role="alert"] {
    color: var(--trouble);
  }
  .command {
    padding: 0.5rem 0.7rem;
    border-radius: 5px;
    background: var(--wash);
    font-family: var(--mono);
  }
  .command p::before {
    content: "$ " / "";
    color: var(--muted);
  }
  /* An option is not broken at its hyphens. */
  .command span {
    display: inline-block;
    white-space: pre-wrap;
    overflow-wrap: anywhere;
  }
  .buttons {
    display: flex;
    flex-wrap: wrap;
    gap: 0.4rem;
  }
  .primary {
    padding: 0.4rem 1.2rem;
    font-weight: 600;
  }
</style>
