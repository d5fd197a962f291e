<script lang="ts">
  import type { Player } from "../player.svelte";
  import { at } from "../actions";
  import { t, told } from "../messages";
  import { taskName } from "../tasks";
  let { player }: { player: Player } = $props();

  /** More than these are counted. */
  const COUNT_MAX = 4;

  /** Failed requests are told with the client whose they are. */
  let failures = $derived(
    player.requests.flatMap((one) =>
      one.notices.map((notice) => {
        const { what, wayOut } = told(notice);
        return { what: t.requestsOf(one.client, what), wayOut, isWanted: false };
      }),
    ),
  );
  let all = $derived([
    ...(player.view?.notices ?? []).map((notice) => ({ ...told(notice), isWanted: notice.is_wanted })),
    ...failures,
  ]);
  let services = $derived(player.serviceNames);

  /** A line in backticks does what it says; that about a task shows the task. */
  function run(line: string) {
    const name = /^explain (.*)$/.exec(line)?.[1];
    const task = name && player.tasks.findLast((one) => taskName(one, services) === name);
    if (task) player.selected = task.id;
    else void player.type(at(line, player.manager, ""));
  }
</script>

{#if all.length > 0}
  <div class="notices">
    <h2>{t.notices}</h2>
    <ul>
      {#each all.slice(0, COUNT_MAX) as notice, index (index)}
        <li class:wanted={notice.isWanted}>
          {notice.what}.
          {#if notice.wayOut}
            <span class="out">
              {#each notice.wayOut.split("`") as part, place (place)}{#if place % 2 === 1}<button
                    class="mono"
                    onclick={() => run(part)}
                  >
                    {part}
                  </button>{:else}{part}{/if}{/each}
            </span>
          {/if}
        </li>
      {/each}
    </ul>
    {#if all.length > COUNT_MAX}<p class="muted">{t.moreNotices(all.length - COUNT_MAX)}</p>{/if}
  </div>
{/if}

<style>
  .notices {
    padding: 0.7rem 1.1rem 0.9rem;
    border-bottom: 1px solid var(--line);
    font-size: 13px;
  }
  ul {
    list-style: none;
    margin: 0.35rem 0 0;
    padding: 0;
    display: grid;
    gap: 0.55rem;
  }
  li {
    padding-left: 0.7rem;
    border-left: 2px solid var(--trouble);
    overflow-wrap: anywhere;
  }
  .wanted {
    border-color: var(--line-strong);
  }
  .out {
    display: block;
    color: var(--muted);
  }
  button {
    display: inline;
    padding: 0 0.2rem;
    margin: 0 -0.2rem;
    color: var(--accent);
    font-size: 12px;
    text-align: left;
  }
  p {
    margin: 0.5rem 0 0;
  }
  @media (max-width: 1000px) {
    .notices {
      padding-inline: 1.25rem;
    }
  }
</style>
