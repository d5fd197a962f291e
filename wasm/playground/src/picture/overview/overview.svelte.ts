/** How the user looks at one swarm: which services are marked, and how its nodes are grouped. */
import type { NodeView, ServiceView } from "../../core";
import type { Sight } from "../sight.svelte";
import type { Player } from "../../simulation/player.svelte";
import { countByNode, isShown } from "../../simulation/tasks";
import { grouped, keysOf, labelOf, ROLE, usualKey, ZONE, type Group } from "./groups";
import { texts } from "../../messages/overview";

/** More services than this are a list with a search field. */
const SERVICE_COUNT_MAX = 6;

/** Every word is part of the name, which begins with the stack, or of the image. A digest would match by chance. */
function matches({ name, image }: ServiceView, query: string): boolean {
  const text = `${name} ${image.replace(/@.*$/, "")}`.toLowerCase();
  return query
    .toLowerCase()
    .split(/\s+/)
    .every((word) => text.includes(word));
}

export class Overview {
  query = $state("");
  /** What the user wants the nodes grouped by. It is kept while no node has that label. */
  wanted = $state<string | null>(null);
  /** With its name, because after an undo another service can get its number. */
  #chosen = $state.raw<{ id: number; name: string } | null>(null);

  readonly nodes: NodeView[];
  readonly hasList: boolean;

  readonly isSearching: boolean;
  /** The services that the search leaves. */
  readonly found: ServiceView[];
  readonly selected: ServiceView | null;
  /** The numbers of the services whose tasks stand out; null if all are alike. */
  readonly marked: Set<number | null> | null;
  readonly keys: string[];
  /** What the nodes are grouped by; empty if they are not. */
  readonly key: string;
  readonly groups: Group[] | null;
  /** The label whose values are boxes in the picture; empty for none. */
  readonly zoneLabel: string;
  /** How many tasks are drawn on each node, and how many of them are marked. */
  readonly counts: Map<number | null, number>;
  readonly markedCounts: Map<number | null, number>;
  /** Whether free resources are worth showing. */
  readonly hasCapacity: boolean;

  constructor(
    readonly player: Player,
    readonly sight: Sight,
  ) {
    const services = $derived(player.view?.services ?? []);
    this.nodes = $derived(player.view?.nodes ?? []);
    this.hasList = $derived(services.length > SERVICE_COUNT_MAX);

    this.isSearching = $derived(this.hasList && this.query.trim() !== "");
    this.found = $derived(this.isSearching ? services.filter((service) => matches(service, this.query)) : services);
    this.selected = $derived(
      this.found.find(({ id, name }) => id === this.#chosen?.id && name === this.#chosen.name) ?? null,
    );
    this.marked = $derived.by(() => {
      if (this.selected) return new Set([this.selected.id]);
      return this.isSearching ? new Set(this.found.map((service) => service.id)) : null;
    });

    // A lesson needs the room, and shows only what it is about.
    this.keys = $derived(player.isLesson ? [] : keysOf(this.nodes));
    const wanted = $derived(this.wanted ?? usualKey(this.keys));
    this.key = $derived(this.keys.includes(wanted) ? wanted : "");
    this.zoneLabel = $derived.by(() => {
      // The picture always sets the managers apart.
      if (wanted === "" || wanted === ROLE) return "";
      return labelOf(this.key || ZONE);
    });
    this.groups = $derived(this.key ? grouped(this.nodes, this.key) : null);

    const drawn = $derived(player.tasks.filter((task) => isShown(task, player.fadeMs)));
    this.counts = $derived(countByNode(drawn));
    this.markedCounts = $derived(countByNode(drawn.filter((task) => this.marked?.has(task.service))));
    this.hasCapacity = $derived(
      sight.facts.quorum !== null && (sight.hasDetails || (!player.isLesson && sight.hasReservations)),
    );
  }

  /** Selects a service, or none if it is the selected one. */
  toggle(service: ServiceView) {
    this.#chosen = this.selected?.id === service.id ? null : service;
  }

  /** The search is about all services, so it ends a selection. */
  search(query: string) {
    this.query = query;
    this.#chosen = null;
  }

  /** Takes one step back: from a service to the search, and from there to everything. */
  back() {
    this.search(this.selected ? this.query : "");
  }

  /** The class of a task of this service. */
  emphasis(service: number | null): "" | "marked" | "dimmed" {
    if (!this.marked) return "";
    return this.marked.has(service) ? "marked" : "dimmed";
  }

  /** What a click on a service does. */
  readonly hint = texts.markAbout;
}
