<script lang="ts">
  /** The sheet that a mode is about: its lesson, its script, its page or its findings. */
  import type { Player } from "../simulation/player.svelte";
  import type { Opened } from "../works/opened.svelte";

  interface Props {
    player: Player;
    opened: Opened;
    isShown: boolean;
    prefill: (line: string) => void;
    focusConsole: () => void;
    onsearch: () => void;
  }
  let { player, opened, isShown, prefill, focusConsole, onsearch }: Props = $props();

  let { course, reader, stack } = $derived(opened);
  let { experiment } = $derived(player);

  /** On a phone, the focus would open a keyboard over the exercise. */
  const isPhone = matchMedia("(max-width: 699.9px)").matches;

  /** Unlike `{#key}`, a keyed list leaves a part its own value while that part is taken down. */
  const only = <T,>(value: T | null) => (value ? [value] : []);
</script>

{#if course?.current}
  {#await import("../lessons/Lesson.svelte") then { default: Lesson }}
    <Lesson
      {course}
      {player}
      {prefill}
      focus={isPhone ? undefined : focusConsole}
      onopen={(name) => opened.learn(name)}
      onlist={() => opened.list()}
    />
  {/await}
{:else if experiment}
  {#each only(experiment) as shown (shown)}<shown.parts.Script
      experiment={shown}
      onsearch={stack ? () => shown.back() : onsearch}
    />{/each}
{:else if reader}
  {#await import("../pages/Page.svelte") then { default: Page }}
    {#each only(reader) as shown (shown)}<Page reader={shown} {prefill} onclose={() => opened.closePage()} />{/each}
  {/await}
{/if}

<!-- The findings are kept while one of them is watched. -->
{#if stack && !course?.current && !reader}
  {#await import("../stack/Review.svelte") then { default: Review }}
    {#each only(stack) as shown (shown)}
      <div hidden={experiment !== null}>
        <Review stack={shown} {player} isInView={isShown && !experiment} onclose={() => opened.part(true)} />
      </div>
    {/each}
  {/await}
{/if}

<style>
  div {
    display: contents;
  }
</style>
