<script lang="ts">
  /**
   * The mark of a task: hollow while it does not serve yet, full while it serves, and pale when it is gone. It is one
   * element, because hundreds of SVG icons cost several milliseconds in every frame.
   */
  import type { Look } from "../simulation/tasks";
  import type { Livery } from "./looks";
  import type { Trouble } from "./nodes/troubles";

  interface Props {
    look: Look;
    colour: string;
    figure?: Livery["figure"];
    trouble?: Trouble | undefined;
    /** Whether the task waits for its health check. */
    isChecked?: boolean;
  }
  let { look, colour, figure = "circle", trouble, isChecked = false }: Props = $props();
</script>

<i
  class="glyph {look}"
  class:troubled={trouble}
  class:barred={trouble === "refusing"}
  class:checked={isChecked && !trouble}
  data-figure={figure}
  style:color={colour}
></i>

<style>
  i {
    display: inline-block;
    flex: none;
    width: 1em;
    height: 1em;
    border: max(1px, 0.14em) solid;
    border-radius: 50%;
    font-size: var(--glyph, 0.86em);
    vertical-align: -0.1em;
    forced-color-adjust: none;
    print-color-adjust: exact;
  }
  /* A square looks larger than a circle. A transform on each of hundreds of marks would slow every frame down. */
  [data-figure="square"] {
    width: 0.92em;
    height: 0.92em;
    margin: 0.04em;
    border-radius: 16%;
  }
  [data-figure="diamond"] {
    border-radius: 10%;
    rotate: 45deg;
    scale: 0.8;
  }
  [data-figure="leaf"] {
    border-radius: 60% 0;
  }

  .waiting {
    border-style: dotted;
  }
  .assigned {
    background: radial-gradient(closest-side, currentColor 45%, transparent 55%);
  }
  .running {
    border: 0;
    background: currentColor;
  }
  .leaving {
    background: linear-gradient(transparent 50%, currentColor 0);
  }
  .complete,
  .stopped,
  .failed {
    border: 0;
    background: color-mix(in srgb, currentColor 28%, transparent);
  }

  /* A tick, a cross, a plus, an exclamation mark and a slash. All stay upright on a diamond. */
  :is(.complete, .failed, .checked, .troubled)::after {
    content: "";
    display: block;
    height: 100%;
  }
  [data-figure="diamond"]::after {
    rotate: -45deg;
  }
  .complete::after {
    background: currentColor;
    clip-path: polygon(12% 56%, 26% 42%, 42% 57%, 74% 20%, 88% 34%, 43% 85%);
  }
  .failed::after {
    --stroke: transparent 42%, var(--down) 0 58%, transparent 0;
    background: linear-gradient(45deg, var(--stroke)), linear-gradient(-45deg, var(--stroke));
    scale: 0.75;
  }
  .checked::after {
    --arm: linear-gradient(var(--good) 0 0) center no-repeat;
    background: var(--arm), var(--arm);
    background-size:
      0.18em 0.56em,
      0.56em 0.18em;
  }
  .troubled {
    --sign: var(--down);
  }
  .troubled:not(.barred) {
    box-shadow:
      0 0 0 0.06em var(--raised),
      0 0 0 0.17em var(--down);
  }
  .troubled.running {
    --sign: var(--raised);
  }
  .troubled::after {
    background: linear-gradient(var(--sign) 60%, transparent 0 76%, var(--sign) 0) center / 0.18em 0.66em no-repeat;
  }
  .barred::after {
    background: linear-gradient(-45deg, transparent 40%, var(--drain) 0 60%, transparent 0);
  }
</style>
