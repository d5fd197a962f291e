/** The forms of the picture. Each turns what was entered so far into its fields and its command. */
import { leading, operand, scale } from "./actions";
import type { NodeView, ServiceView, View } from "../core";
import { addNode, forceUpdate, machineNames, nextName, quoted } from "./commands";
import { placementWords } from "../sheet/services/placement";
import { nodeActions } from "./node-actions";
import { texts } from "./texts";

export interface Field {
  label: string;
  value: string;
  /** The only values that are possible, each with its text. */
  options?: Record<string, string>;
  /** The least and the greatest value of a number. */
  range?: { min: number; max: number };
  isOptional?: boolean;
  /** Why the value cannot be used. */
  error?: string;
}

export type Form = (entered: Partial<Record<string, string>>) => {
  title: string;
  fields: Record<string, Field>;
  line: string;
  about?: string;
  /** The moment at which the line is typed, if that is not the present one. */
  at?: number;
  /** A line for a copy of the swarm, and what its output says about the command. */
  forecast?: { line: string; tell: (output: string) => string } | undefined;
};

const REPLICAS = { min: 0, max: 1000 };
const PORTS = { min: 1, max: 65535 };

function nameField(value: string, taken: string[]): Field {
  const error = /^[a-z\d]([\w-]{0,61}[a-z\d])?$/i.test(value) ? "" : texts.nameRule;
  return { label: texts.name, value, error: taken.includes(value) ? texts.isTaken(value) : error };
}

const asOptions = (values: string[]) => Object.fromEntries(values.map((value) => [value, value]));

/** Returns the labels of the nodes, each with its values. */
export function labelsOf({ nodes }: View): Map<string, Set<string>> {
  const labels = new Map<string, Set<string>>();
  for (const [key, value] of nodes.flatMap((node) => Object.entries(node.labels))) {
    labels.set(key, (labels.get(key) ?? new Set<string>()).add(value));
  }
  return labels;
}

/** `preset` has what the button that opens the form already says. */
export function nodeForm(view: View, preset: { role?: string; zone?: string; zoneLabel?: string } = {}): Form {
  const { zoneLabel = "zone" } = preset;

  return ({ role = preset.role ?? "worker", name = nextName(view, role), zone = preset.zone ?? "" }) => {
    const lines = [addNode(view, role, name)];
    if (zone.trim()) lines.push(`docker node update --label-add ${quoted(`${zoneLabel}=${zone.trim()}`)} ${name}`);

    return {
      title: texts.addNode,
      fields: {
        role: { label: texts.role, value: role, options: texts.roles },
        name: nameField(name, machineNames(view)),
        zone: { label: zoneLabel === "zone" ? texts.zone : zoneLabel, value: zone, isOptional: true },
      },
      line: lines.join("\n"),
      about: texts.aboutToken(role),
    };
  };
}

/** A zone is only a label, so it begins with a node: a worker that has no zone yet, or a new one. */
export function zoneForm(view: View): Form {
  const taken = labelsOf(view).get("zone");
  const freeName = [..."abcdefghijklmnopqrstuvwxyz"].find((letter) => !taken?.has(letter)) ?? "";
  const unzoned = view.nodes.filter((node) => node.role === "worker" && !node.has_left && !("zone" in node.labels));
  const options = { ...asOptions(unzoned.map(({ name }) => name)), "": texts.newWorker };

  return ({ zone = freeName, member = unzoned[0]?.name ?? "" }) => {
    const node = unzoned.find(({ name }) => name === member);
    const { line } = node ? labelForm(node)({ value: zone }) : nodeForm(view)({ zone });

    return {
      title: texts.addZone,
      fields: {
        zone: { label: texts.name, value: zone, error: zone.trim() ? "" : texts.zoneRule },
        member: { label: texts.firstNode, value: member, options },
      },
      line,
      about: texts.aboutZone,
    };
  };
}

/** Lets something happen to a node. It offers what the swarm allows at the moment that is entered. */
export function eventForm(run: { view: View | null; now: number }): Form {
  // The next tenth of a second comes after what the picture shows.
  const present = String(Math.ceil(run.now / 1e8) / 10);

  return ({ seconds = present, name: chosenName, what }) => {
    const { view } = run;
    const nodes = view?.nodes.filter((node) => !node.has_left) ?? [];
    const name = chosenName ?? nodes.at(-1)?.name ?? "";
    const isTime = /^\d{1,5}(\.\d{1,3})?$/.test(seconds);

    const node = nodes.find((candidate) => candidate.name === name);
    const actions = node && view ? nodeActions(node, view, true) : [];
    const action = actions.find(({ label }) => label === what) ?? actions[0];

    return {
      title: texts.newEvent,
      ...(isTime && { at: Math.round(Number(seconds) * 1e9) }),
      fields: {
        seconds: { label: texts.seconds, value: seconds, error: isTime ? "" : texts.timeRule },
        name: { label: texts.node, value: name, options: asOptions(nodes.map((candidate) => candidate.name)) },
        what: { label: texts.event, value: action?.label ?? "", options: asOptions(actions.map(({ label }) => label)) },
      },
      line: action?.line ?? "",
      about: texts.aboutEvent,
    };
  };
}

export const labelForm =
  (node: NodeView): Form =>
  ({ key = "zone", value = "a" }) => ({
    title: texts.labelOf(node.name),
    fields: { key: { label: texts.key, value: key }, value: { label: texts.value, value } },
    line: `docker node update --label-add ${quoted(`${key.trim()}=${value.trim()}`)} ${operand(node)}`,
    about: texts.aboutLabel,
  });

/** Returns the constraints that a new service is offered, each with its words. */
function placeOptions(view: View): Record<string, string> {
  const byLabel = [...labelsOf(view)].flatMap(([key, values]) =>
    [...values].map((value) => `node.labels.${key}==${value}`),
  );
  const constraints = ["node.role==worker", "node.role==manager", ...byLabel];
  return {
    "": texts.anywhere,
    ...Object.fromEntries(constraints.map((constraint) => [constraint, placementWords(constraint)])),
  };
}

/** Returns a placement preference for each label, with its words. */
const spreadOptions = (view: View) =>
  Object.fromEntries([...labelsOf(view).keys()].map((key) => [`spread=node.labels.${key}`, texts.spreadOver(key)]));

/** Asks where the scheduler would put the tasks of a new service, and counts them by the values of a label. */
function spreadForecast(view: View, label: string, name: string, operands: string) {
  const at = `@${leading(view)?.name}`;
  const create = `${at} docker service create --detach ${operands} >/dev/null`;
  const list = `${at} docker service ps --filter desired-state=running --format '{{.Node}}' ${quoted(name)}`;

  function tell(output: string): string {
    const counts = new Map<string, number>();
    for (const hostname of output.split("\n")) {
      const node = view.nodes.find((candidate) => candidate.name === hostname && !candidate.has_left);
      if (!node) continue;

      const group = label in node.labels ? `${label}=${node.labels[label]}` : texts.unlabelled;
      counts.set(group, (counts.get(group) ?? 0) + 1);
    }

    const shares = [...counts].sort(([a], [b]) => a.localeCompare(b));
    return shares.length > 0 ? texts.shares(shares.map(([group, count]) => texts.share(count, group))) : "";
  }

  return { line: `${create}; sleep 1; ${list}`, tell };
}

/** Returns a warning if some active nodes lack the label of a placement preference. */
function unlabelledWarning(view: View, label: string): string {
  const activeNodes = view.nodes.filter((node) => !node.has_left && node.availability === "active");
  const unlabelled = activeNodes.find((node) => !(label in node.labels));
  return unlabelled ? texts.aboutUnlabelled(label, unlabelled.name) : "";
}

export function serviceForm(view: View): Form {
  const taken = view.services.map(({ name }) => name);
  let freeName = "web";
  for (let number = 2; taken.includes(freeName); number += 1) freeName = `web${number}`;

  const spreads = { "": texts.overNodes, ...spreadOptions(view), single: texts.onePerNode };

  return ({ name = freeName, image = "nginx", replicas = "3", where = "", spread = "", port = "", target = "80" }) => {
    const flags = [`--name ${name}`, `--replicas ${replicas}`];
    if (where) flags.push(`--constraint ${quoted(where)}`);
    if (spread) flags.push(spread === "single" ? "--replicas-max-per-node 1" : `--placement-pref ${quoted(spread)}`);
    if (port) flags.push(`--publish ${port}:${target}`);

    const operands = `${flags.join(" ")} ${quoted(image.trim())}`;
    const label = /^spread=node\.labels\.(.+)/.exec(spread)?.[1];

    return {
      title: texts.create,
      fields: {
        name: nameField(name, taken),
        image: { label: texts.image, value: image },
        replicas: { label: texts.replicas, value: replicas, range: REPLICAS },
        where: { label: texts.where, value: where, options: placeOptions(view) },
        spread: { label: texts.spreading, value: spread, options: spreads },
        port: { label: texts.port, value: port, range: PORTS, isOptional: true },
        ...(port && { target: { label: texts.targetPort, value: target, range: PORTS } }),
      },
      line: `docker service create ${operands}`,
      ...(label && { about: unlabelledWarning(view, label), forecast: spreadForecast(view, label, name, operands) }),
    };
  };
}

export function spreadForm(service: ServiceView, view: View): Form {
  const options = spreadOptions(view);
  return ({ spread = Object.keys(options)[0] ?? "" }) => ({
    title: texts.spread(service.name),
    fields: { spread: { label: texts.spreading, value: spread, options } },
    line: `docker service update --placement-pref-add ${quoted(spread)} --force ${service.name}`,
    about: texts.aboutSpread,
  });
}

export const scaleForm =
  (service: ServiceView): Form =>
  ({ replicas = String((service.replicas ?? 0) + 1) }) => ({
    title: texts.scaleOf(service.name),
    fields: { replicas: { label: texts.replicas, value: replicas, range: REPLICAS } },
    line: scale(service, Number(replicas)),
  });

export function updateForm(service: ServiceView): Form {
  const currentImage = service.image.replace(/@.*$/, "");
  return ({ image = currentImage }) => ({
    title: texts.updateOf(service.name),
    fields: { image: { label: texts.image, value: image } },
    line:
      image.trim() === currentImage
        ? forceUpdate(service)
        : `docker service update --image ${quoted(image.trim())} ${service.name}`,
    about: texts.aboutUpdate,
  });
}

export function constraintForm(service: ServiceView, { nodes }: View): Form {
  const valuesByKey: Record<string, string[]> = {};
  for (const [key, value] of nodes.flatMap(({ labels }) => Object.entries(labels))) {
    (valuesByKey[`node.labels.${key}`] ??= []).push(value);
  }
  valuesByKey["node.hostname"] = nodes.map(({ name }) => name).reverse();
  valuesByKey["node.role"] = ["worker", "manager"];
  const keys = Object.keys(valuesByKey);

  return ({ key = keys[0] ?? "", comparison = "==", value: chosen }) => {
    const values = valuesByKey[key] ?? [];
    const value = values.find((candidate) => candidate === chosen) ?? values[0] ?? "";

    return {
      title: texts.constrainOf(service.name),
      fields: {
        key: { label: texts.constraint, value: key, options: asOptions(keys) },
        comparison: { label: texts.comparison, value: comparison, options: texts.comparisons },
        value: { label: texts.value, value, options: asOptions(values) },
      },
      line: `docker service update --constraint-add ${quoted(key + comparison + value)} ${service.name}`,
      about: texts.aboutConstraint,
    };
  };
}
