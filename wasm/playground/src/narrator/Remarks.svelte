<script lang="ts">
  /** One remark under the headline, such as what the swarm waits for. The reasons and the rest are behind More. */
  import { at } from "../build/actions";
  import { eventText, t, told } from "../messages";
  import Prose from "../widgets/Prose.svelte";
  import type { Player } from "../simulation/player.svelte";
  import { shownDescription } from "../examples/scenarios";
  import { taskName } from "../simulation/tasks";
  import { capitalized, noteAt, sentence, sentences } from "./sentences";
  import Timer from "./Timer.svelte";

  /** `isBrief` leaves out the commands that help. `hasRoom` unfolds the remarks. */
  let { player, isBrief, hasRoom }: { player: Player; isBrief: boolean; hasRoom: boolean } = $props();

  /** Further notices are only counted. */
  const COUNT_MAX = 4;

  let isOpen = $state(false);
  let timer = $derived(player.timers[0]);
  let notices = $derived([
    ...(player.view?.notices ?? []).map((notice) => {
      const { what, wayOut } = told(notice);
      return { what: notice.subject ? what : capitalized(what, notice.message), wayOut };
    }),
    ...player.requests.flatMap(({ client, notices }) =>
      notices.map(told).map((one) => ({ ...one, what: t.requestsOf(client, one.what) })),
    ),
  ]);
  let isWhole = $derived(isOpen || hasRoom);
  let stop = $derived(player.stop);
  /** A scene has the learner's eyes, so nothing else is said during it. */
  let scene = $derived(isWhole ? null : player.marked?.scene);
  let shown = $derived(notices.slice(0, isWhole ? COUNT_MAX : timer || player.marked ? 0 : 1));
  let details = $derived(
    sentences([
      ...(stop?.details ?? []).filter(({ text }) => !stop?.headline.text.includes(text)),
      ...(player.mechanism?.situation ?? []),
    ]),
  );
  /** The author's note on the step that has led here. It need not hold once the user has changed the run. */
  let note = $derived(
    player.terminal.log.length > 0 || hasRoom ? undefined : noteAt(player.lines, player.stops, player.frame?.now ?? 0),
  );
  let title = $derived(player.view?.title ?? "");
  let description = $derived(player.view?.description ?? "");

  /** A line in backticks does what it says. One that explains a task selects the task. */
  function run(line: string) {
    const name = /^explain (.*)$/.exec(line)?.[1];
    const task = name && player.tasks.findLast((one) => taskName(one, player.serviceNames) === name);
    if (task) player.selected = task.id;
    else void player.type(at(line, player.manager, ""));
  }
</script>

{#if (isWhole || !stop) && details}<p class="situation"><Prose text={details} /></p>{/if}
{#if player.marked?.scene === "victory" && player.view?.nodes.some(({ state }) => state === "unknown")}
  {#await import("../picture/texts") then { texts }}<p>{texts.unknown}</p>{/await}
{/if}
{#if timer && !scene}<p><Timer {player} {timer} label={sentence(timer.message)} /></p>{/if}
{#each shown as { what, wayOut }, index (index)}
  <p class="notice">
    {what}.
    {#each isBrief ? [] : wayOut.split("`") as part, place (place)}{#if place % 2 === 1}<button
          class="line-to-run"
          onclick={() => run(part)}
        >
          {part}
        </button>{:else}{part}{/if}{/each}
  </p>
{:else}
  {#if note}<p><Prose text={eventText(note)} /></p>{:else if player.future?.quiet && player.now >= player.future.end}<p>
      {t.quietFrom}
    </p>{/if}
{/each}
{#if shown.length === COUNT_MAX && notices.length > COUNT_MAX}<p>{t.moreNotices(notices.length - COUNT_MAX)}</p>{/if}
{#if isOpen && !hasRoom && !isBrief}
  {#await shownDescription(title, description) then text}<p class="about"><Prose {text} /></p>{/await}
{/if}
{#if !hasRoom}
  <button class="unfold" aria-expanded={isOpen} onclick={() => (isOpen = !isOpen)}>
    {isOpen ? t.narrator.less : t.narrator.more}
  </button>
{/if}

<style>
  p {
    margin: 0.15em 0 0;
  }
  p:has(+ [aria-expanded="false"]) {
    display: inline;
  }
  .situation,
  .about {
    color: var(--ink);
  }
  button {
    padding: 0 0.15em;
    color: var(--accent);
    text-align: left;
  }
  .line-to-run {
    font-family: var(--mono);
  }
</style>
