<script lang="ts">
  /** What can be done with a node, each with the line that does it. */
  import type { CutView, NodeView } from "../core";
  import { menu } from "../menu";
  import { t } from "../messages";
  import { nodeActions } from "../node-actions";

  interface Props {
    node: NodeView;
    cuts: CutView[];
    card: HTMLElement;
    run: (line: string) => void;
    onclose: () => void;
  }
  let { node, cuts, card, run, onclose }: Props = $props();

  /** Positions the menu next to its card, inside the viewport. */
  function place(element: HTMLElement) {
    const own = element.getBoundingClientRect();
    const from = card.getBoundingClientRect();
    element.style.left = `${Math.max(8, Math.min(from.right - own.width, innerWidth - own.width - 8))}px`;
    element.style.top = `${Math.max(8, Math.min(from.top + 32, innerHeight - own.height - 8))}px`;
  }
</script>

<div class="menu" role="menu" tabindex="-1" aria-label={t.actions(node.name)} use:place use:menu={onclose}>
  {#each nodeActions(node, cuts) as action (action.line)}
    <button
      role="menuitem"
      onclick={() => {
        run(action.line);
        onclose();
      }}
    >
      {action.label}<span class="mono muted">{action.line}</span>
    </button>
  {/each}
</div>

<style>
  .menu {
    position: fixed;
    z-index: 10;
    width: max-content;
    max-width: calc(100vw - 16px);
    background: var(--raised);
    border: 1px solid var(--line-strong);
    border-radius: 8px;
    padding: 0.25rem;
    display: grid;
    font-size: 12.5px;
  }
  .menu button {
    display: grid;
    text-align: left;
  }
  .menu .mono {
    font-size: 11px;
  }
</style>
