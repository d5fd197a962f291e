<script lang="ts">
  /** A number that a variant sets. Its answer and its picture follow while it is dragged. */
  import type { VariantNumber } from "../core";
  import type { Experiment } from "./experiment.svelte";
  import { amountOf, nounOf } from "./names";
  import { texts } from "./texts";

  let { experiment, number }: { experiment: Experiment; number: VariantNumber } = $props();

  /** The value under the thumb, until the file has it. */
  let wanted = $state<number | null>(null);
  let value = $derived(wanted ?? number.value);
  let amount = $derived(amountOf({ ...number, value }));
  /** The scale never shrinks under the thumb. */
  let widest = 0;
  let most = $derived.by(() => {
    widest = Math.max(widest, number.most);
    return widest;
  });

  /** Whether the present drag has changed the file. */
  let hasChanged = false;
  const begin = () => (hasChanged = false);

  function press(event: KeyboardEvent) {
    begin();
    // The page would move its clock with these keys.
    if (/^(Arrow|Home|End)/.test(event.key)) event.stopPropagation();
  }

  /** Values that the thumb passes while the columns load are skipped. */
  async function follow(next: number) {
    const isLoading = wanted !== null;
    wanted = next;
    if (isLoading) return;

    let tried = number.value;
    while (tried !== wanted) {
      tried = wanted;
      await experiment.setNumber(number, tried, hasChanged);
      hasChanged ||= number.value === tried;
    }
    wanted = null;
  }
</script>

<label class="slider">
  <span class="muted">{texts.inColumn(nounOf(number), number.variant + 1)}</span>
  <input
    type="range"
    min={number.least}
    max={most}
    {value}
    aria-label={texts.inColumn(nounOf(number), number.variant + 1)}
    aria-valuetext={amount}
    onpointerdown={begin}
    onkeydown={press}
    onfocus={begin}
    oninput={({ currentTarget }) => follow(currentTarget.valueAsNumber)}
  />
  <b aria-hidden="true">{amount}</b>
</label>

<style>
  .slider {
    display: grid;
    grid-template-columns: auto minmax(3em, 1fr) 2.2em;
    align-items: center;
    gap: 0 0.4em;
    font-size: max(12px, 0.9em);
  }
  input {
    width: 100%;
    height: 24px;
    margin: 0;
    padding: 0;
    accent-color: var(--accent);
    cursor: ew-resize;
  }
  b {
    white-space: nowrap;
  }
</style>
