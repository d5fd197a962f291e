<script lang="ts">
  /**
   * The icon of a task: a ring that fills as the task gets closer to running. It is one element, because
   * hundreds of SVG icons cost several milliseconds in every frame.
   */
  import type { Look } from "../simulation/tasks";
  let { look, colour }: { look: Look; colour: string } = $props();
</script>

<i class={look} style:color={colour}></i>

<style>
  i {
    display: block;
    flex: none;
    width: 1em;
    height: 1em;
    margin: 0.075em;
    border: max(2px, 0.13em) solid;
    border-radius: 50%;
    forced-color-adjust: none;
    print-color-adjust: exact;
  }
  .waiting {
    border-style: dotted;
  }
  .assigned {
    background: radial-gradient(closest-side, currentColor 45%, transparent 55%);
  }
  .preparing {
    background: conic-gradient(currentColor 50%, transparent 0);
  }
  .starting {
    background: conic-gradient(currentColor 75%, transparent 0);
  }
  .running,
  .leaving {
    background: currentColor;
    border-style: none;
  }
  .complete,
  .stopped,
  .failed {
    opacity: 0.75;
  }
  :is(.leaving, .complete, .stopped, .failed)::after {
    content: "";
    display: block;
    height: 100%;
    background: currentColor;
  }
  /* An arrow, a tick, a dash and a cross. */
  .leaving::after {
    background: var(--paper);
    clip-path: polygon(42% 18%, 58% 18%, 58% 50%, 78% 50%, 50% 84%, 22% 50%, 42% 50%);
  }
  .complete::after {
    clip-path: polygon(12% 56%, 26% 42%, 42% 57%, 74% 20%, 88% 34%, 43% 85%);
  }
  .stopped::after {
    clip-path: inset(40% 16%);
  }
  .failed::after {
    clip-path: polygon(
      28% 15%,
      50% 37%,
      72% 15%,
      85% 28%,
      63% 50%,
      85% 72%,
      72% 85%,
      50% 63%,
      28% 85%,
      15% 72%,
      37% 50%,
      15% 28%
    );
  }
  /* Each animated icon is a compositor layer, so only maps with few tasks have them. */
  :global(.animated) .waiting {
    animation: turn 6s linear infinite;
  }
  :global(.animated) :is(.preparing, .starting) {
    animation: breathe 1.2s ease-in-out infinite alternate;
  }
  @keyframes turn {
    to {
      transform: rotate(360deg);
    }
  }
  @keyframes breathe {
    to {
      opacity: 0.55;
    }
  }
</style>
