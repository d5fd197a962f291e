<script lang="ts">
  /** Draws a swarm on a plan. Every mode uses it, and an experiment once for each variant. */
  import { untrack } from "svelte";
  import type { Player } from "../simulation/player.svelte";
  import { Drawing } from "./drawing.svelte";
  import type { Plan } from "./layout/plan";
  import Card from "./nodes/Card.svelte";
  import Machine from "./nodes/Machine.svelte";
  import { sharedLengths } from "./nodes/names";
  import Slots from "./nodes/Slots.svelte";
  import Tally from "./nodes/Tally.svelte";
  import Waiting from "./nodes/Waiting.svelte";
  import Zone from "./nodes/Zone.svelte";
  import { placed } from "./place";
  import Hops from "./requests/Hops.svelte";
  import Requests from "./requests/Requests.svelte";
  import Heartbeats from "./wires/Heartbeats.svelte";
  import Messages from "./wires/Messages.svelte";
  import Registry from "./wires/Registry.svelte";

  interface Props {
    player: Player;
    plan: Plan;
    /** The nodes and services that a page points out. */
    lit: string[];
    /** Whether the learner is to guess what happens, which the tally would give away. */
    isGuessing: boolean;
  }
  let { player, plan, lit, isGuessing }: Props = $props();

  const drawing = new Drawing(
    untrack(() => player),
    () => plan,
  );

  let nodes = $derived(player.view?.nodes ?? []);
  let quorum = $derived(player.sight.facts.quorum);
  let hasManagerBox = $derived([...plan.seats.values()].filter((seat) => seat.isManager).length > 1);
  let shared = $derived(
    new Map([...sharedLengths(player.serviceNames.values()), ...sharedLengths(nodes.map(({ name }) => name))]),
  );
</script>

<div class="picture" style:width="{plan.width}px" style:height="{plan.height}px" style:scale={plan.scale}>
  {#if plan.managers && hasManagerBox}
    <div class="box" {@attach placed(plan.managers)}>
      {#if quorum && !isGuessing}<Tally {quorum} />{/if}
    </div>
  {/if}
  {#each plan.zones as { name, box }, index (name ?? index)}
    {#if name === null}
      <div class="box" {@attach placed(box)}></div>
    {:else}
      <Zone {player} {name} {box} />
    {/if}
  {/each}

  {#if plan.clients.length > 0}<Requests {drawing} />{/if}
  {#if plan.registry}<Registry {drawing} box={plan.registry} />{/if}
  <Heartbeats {drawing} />

  {#each nodes as node (node.id)}
    {@const seat = drawing.seats.get(node.id)}
    {#if seat}<Card {drawing} {node} {seat} {shared} {lit} />{/if}
  {/each}
  {#each player.view?.machines ?? [] as name (name)}
    {@const seat = plan.seats.get(name)}
    {#if seat && !nodes.some((node) => node.name === name)}<Machine {player} {name} {seat} />{/if}
  {/each}

  {#each drawing.racks as filled (filled.service)}<Slots {player} {filled} />{/each}
  {#if plan.tray}
    <div class="tray" {@attach placed(plan.tray)}><Waiting {player} width={plan.tray.width} /></div>
  {/if}

  <Messages {player} {drawing} wire={(from, to) => drawing.wire(from, to)} />
  {#if player.sight.request}<Hops {drawing} request={player.sight.request} />{/if}
</div>

<style>
  .picture {
    position: absolute;
    transform-origin: 0 0;
    font-size: 14px;
    line-height: 1.3;
    /* Hinted letters would have other widths at each scale than those that the plan was made for. */
    text-rendering: geometricPrecision;
  }
  .picture :global(.box) {
    border-radius: 14px;
    outline: 1px solid var(--line);
    outline-offset: -1px;
    background: var(--wash);
  }
</style>
