/** The forms of the picture. Each turns what was entered so far into its fields and its command. */
import { operand, scale } from "./actions";
import type { NodeView, ServiceView, View } from "../core";
import { addNode, forceUpdate, machineNames, nextName, quoted } from "./commands";
import { texts } from "./texts";

export interface Field {
  label: string;
  value: string;
  /** The only values that are possible, each with its text. */
  options?: Record<string, string>;
  /** The least and the greatest value of a number. */
  range?: [number, number];
  isOptional?: boolean;
  /** Why the value cannot be used. */
  error?: string;
}

export type Form = (entered: Partial<Record<string, string>>) => {
  title: string;
  fields: Record<string, Field>;
  line: string;
  about?: string;
};

const REPLICAS: [number, number] = [0, 1000];
const PORTS: [number, number] = [1, 65535];

function nameField(value: string, taken: string[]): Field {
  const error = /^[a-z\d]([\w-]{0,61}[a-z\d])?$/i.test(value) ? "" : texts.nameRule;
  return { label: texts.name, value, error: taken.includes(value) ? texts.isTaken(value) : error };
}

const listed = (values: string[]) => Object.fromEntries(values.map((one) => [one, one]));

export const nodeForm =
  (view: View, firstRole = "worker"): Form =>
  ({ role = firstRole, name = nextName(view, role) }) => ({
    title: texts.addNode,
    fields: {
      role: { label: texts.role, value: role, options: texts.roles },
      name: nameField(name, machineNames(view)),
    },
    line: addNode(view, role, name),
    about: texts.aboutToken(role),
  });

export const labelForm =
  (node: NodeView): Form =>
  ({ key = "zone", value = "a" }) => ({
    title: texts.labelOf(node.name),
    fields: { key: { label: texts.key, value: key }, value: { label: texts.value, value } },
    line: `docker node update --label-add ${quoted(`${key.trim()}=${value.trim()}`)} ${operand(node)}`,
    about: texts.aboutLabel,
  });

export function serviceForm({ services }: View): Form {
  const taken = services.map(({ name }) => name);
  let free = "web";
  for (let number = 2; taken.includes(free); number += 1) free = `web${number}`;
  return ({ name = free, image = "nginx", replicas = "3", port = "", target = "80" }) => ({
    title: texts.create,
    fields: {
      name: nameField(name, taken),
      image: { label: texts.image, value: image },
      replicas: { label: texts.replicas, value: replicas, range: REPLICAS },
      port: { label: texts.port, value: port, range: PORTS, isOptional: true },
      ...(port && { target: { label: texts.targetPort, value: target, range: PORTS } }),
    },
    line: `docker service create --name ${name} --replicas ${replicas}${port && ` --publish ${port}:${target}`} ${quoted(image.trim())}`,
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
  const present = service.image.replace(/@.*$/, "");
  return ({ image = present }) => ({
    title: texts.updateOf(service.name),
    fields: { image: { label: texts.image, value: image } },
    line:
      image.trim() === present
        ? forceUpdate(service)
        : `docker service update --image ${quoted(image.trim())} ${service.name}`,
    about: texts.aboutUpdate,
  });
}

export function constraintForm(service: ServiceView, { nodes }: View): Form {
  const known: Record<string, string[]> = {};
  for (const [key, value] of nodes.flatMap(({ labels }) => Object.entries(labels)))
    (known[`node.labels.${key}`] ??= []).push(value);
  known["node.hostname"] = nodes.map(({ name }) => name).reverse();
  known["node.role"] = ["worker", "manager"];
  const keys = Object.keys(known);
  return ({ key = keys[0] ?? "", comparison = "==", value: chosen }) => {
    const values = known[key] ?? [];
    const value = values.find((one) => one === chosen) ?? values[0] ?? "";
    return {
      title: texts.constrainOf(service.name),
      fields: {
        key: { label: texts.constraint, value: key, options: listed(keys) },
        comparison: { label: texts.comparison, value: comparison, options: texts.comparisons },
        value: { label: texts.value, value, options: listed(values) },
      },
      line: `docker service update --constraint-add ${quoted(key + comparison + value)} ${service.name}`,
      about: texts.aboutConstraint,
    };
  };
}
