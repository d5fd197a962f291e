<script lang="ts">
  /** The experiments of the project, and variants of the swarm that is open. */
  import { menu } from "../widgets/menu";
  import { t } from "../messages";
  import Prose from "../widgets/Prose.svelte";
  import type { Player } from "../simulation/player.svelte";
  import { QUESTIONS, type QuestionGroup } from "../examples/questions";
  import { entry } from "../examples/topics";
  import Offers from "./Offers.svelte";
  import Modal from "../widgets/Modal.svelte";
  import { reason, texts } from "./texts";

  interface Props {
    player: Player;
    /** Opens an experiment of the project. Without it, none is listed. */
    onchoose?: (name: string) => void;
    onclose: () => void;
  }
  let { player, onchoose, onclose }: Props = $props();

  let typed = $state("");
  let failure = $state("");

  async function onsubmit(event: Event) {
    event.preventDefault();
    // A command has spaces of its own, so it takes the rest of the line.
    const set = typed.trim().match(/run=.*|\S+/g) ?? [];
    const { vary } = await import(".");
    vary(player.active, { what: set.join(", "), set }).then(onclose, (why: unknown) => (failure = reason(why)));
  }
</script>

<Modal title={onchoose ? t.whatIf : texts.addVariant} {onclose}>
  <div class="halves">
    {#if onchoose}
      <section class="groups">
        {#each Object.entries(QUESTIONS) as [group, names] (group)}
          <div>
            <h3>{texts.groups[group as QuestionGroup]}</h3>
            <ul>
              {#each names.map(entry) as { name, title } (name)}
                <li>
                  <button
                    onclick={() => {
                      onchoose(name);
                      onclose();
                    }}
                  >
                    {title}
                  </button>
                </li>
              {/each}
            </ul>
          </div>
        {/each}
      </section>
    {/if}
    {#if !player.isLesson}
      <section>
        <h3>{texts.own}</h3>
        <div role="menu" tabindex="-1" aria-label={texts.own} use:menu={onclose}>
          <Offers player={player.active} subject="swarm" {onclose} />
        </div>
        <p class="muted">{texts.ownAbout}</p>
        <form {onsubmit}>
          <label>
            {texts.changes}<input
              class="mono"
              bind:value={typed}
              placeholder="managers=7 workers=4"
              autocapitalize="off"
              spellcheck="false"
            />
          </label>
          <button class="outlined" disabled={!typed.trim()}>{texts.add}</button>
        </form>
        {#if failure}<p class="failure" role="alert"><Prose text={failure} /></p>{/if}
      </section>
    {/if}
  </div>
</Modal>

<style>
  :global(dialog[open]):has(.groups) {
    width: min(92rem, 100cqw - 2rem);
  }
  .halves {
    display: flex;
    flex-wrap: wrap;
    gap: 0 2.5rem;
  }
  section {
    flex: 1 1 22rem;
    min-width: 0;
  }
  .groups {
    flex: 3 1 40rem;
    columns: 20rem 2;
    column-gap: 2rem;
  }
  .groups > div {
    display: flow-root;
    break-inside: avoid;
  }
  h3 {
    color: var(--muted);
  }
  ul {
    list-style: none;
    margin: 0;
    padding: 0;
  }
  li {
    border-top: 1px solid var(--line);
  }
  li button {
    width: 100%;
    padding-block: 0.4rem;
    font-size: 14px;
    text-align: left;
  }
  form {
    display: flex;
    align-items: end;
    gap: 0.5rem;
  }
  label {
    flex: 1;
  }
  form input {
    width: 100%;
    padding: 0.4rem 0.5rem;
    border: 1px solid var(--line-strong);
    border-radius: 5px;
    background: var(--paper);
  }
  .failure {
    color: var(--trouble);
    white-space: pre-wrap;
  }
</style>
