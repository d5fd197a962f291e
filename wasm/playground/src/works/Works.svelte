<script lang="ts">
  /** The user's works, to be opened, renamed and deleted. */
  import { t } from "../messages";
  import { OWN } from "../examples/scenarios";
  import Modal from "../widgets/Modal.svelte";
  import { keep, remove, rename } from "./keep";
  import { labelOf } from "./labels";
  import type { Opened } from "./opened.svelte";
  import { texts } from "./texts";
  import type { Work } from "./works";

  let { opened, onclose }: { opened: Opened; onclose: () => void } = $props();

  /** The works that were deleted here, which can be brought back until the list is closed. */
  let deleted = $state.raw<Work[]>([]);
  let listed = $derived([...opened.works, ...deleted].sort((a, b) => b.id - a.id));

  async function deleteWork({ id }: Work) {
    // A change that is saved later would bring the work back.
    await opened.save();
    deleted = [...deleted, ...opened.works.filter((work) => work.id === id)];
    remove(id);
    opened.refreshWorks();
  }

  function bringBack(work: Work) {
    return keep(work, null, () => {
      deleted = deleted.filter((other) => other !== work);
      opened.refreshWorks();
    });
  }

  function renameWork({ id }: Work, name: string) {
    rename(id, name.trim());
    opened.refreshWorks();
  }

  function open({ id }: Work) {
    opened.open(OWN + id);
    onclose();
  }
</script>

<Modal title={t.works} {onclose}>
  {#if listed.length === 0}<p class="muted">{texts.noWorks}</p>{/if}
  <ul>
    {#each listed as work (work.id)}
      {@const label = labelOf(work, listed)}
      <li aria-label={label}>
        {#if deleted.includes(work)}
          <s class="muted">{label}</s>
          <button class="outlined" onclick={() => bringBack(work)}>{texts.bringBack}</button>
        {:else}
          <input
            aria-label={texts.workName}
            value={work.name ?? ""}
            placeholder={label}
            onchange={({ currentTarget }) => renameWork(work, currentTarget.value)}
          />
          <button class="outlined" onclick={() => open(work)}>{texts.openWork}</button>
          <button onclick={() => deleteWork(work)}>{texts.deleteWork}</button>
        {/if}
      </li>
    {/each}
  </ul>
  {#if listed.length > 0}<p class="muted">{texts.aboutWorks}</p>{/if}
</Modal>

<style>
  ul {
    margin: 0;
    padding: 0;
    list-style: none;
  }
  li {
    display: flex;
    align-items: center;
    gap: 8px;
    margin-top: 8px;
  }
  input,
  s {
    flex: 1;
    min-width: 0;
  }
  input::placeholder {
    color: var(--ink);
  }
</style>
