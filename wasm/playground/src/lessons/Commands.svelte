<script lang="ts">
  /** A text with code in backticks. A click on a command puts it into the console. */
  import { t } from "../messages";

  interface Props {
    text: string;
    prefill: (line: string) => void;
  }
  let { text, prefill }: Props = $props();

  const COMMAND = /^(@[\w-]+|(@[\w-]+ )?(docker|curl|cat|echo|printf|on|tick|explain) \S.*)$/s;
</script>

{#each text.split("`") as part, place (place)}{#if place % 2 === 0}{part}{:else if COMMAND.test(part)}<button
      class="mono"
      title={t.course.typeIt}
      onclick={() => prefill(`${part} `)}
    >
      {part}
    </button>{:else}<code>{part}</code>{/if}{/each}

<style>
  code,
  button {
    font-family: var(--mono);
    font-size: 0.92em;
    overflow-wrap: anywhere;
  }
  button {
    display: inline;
    padding: 0 0.15rem;
    margin: 0 -0.15rem;
    color: var(--accent);
    text-align: left;
  }
</style>
