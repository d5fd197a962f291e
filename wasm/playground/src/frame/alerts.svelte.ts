/** Warnings and news about the user's own work. They stay until they are closed or no longer true. */
import { mount } from "svelte";
import Alerts from "./Alerts.svelte";

export interface Choice {
  label: string;
  act: () => void;
}

export interface Alert {
  /** What it is about: a newer one about the same takes its place. */
  about: string;
  text: string;
  choices: Choice[];
  /** Whether it is only news. */
  isNews: boolean;
  /** Lines of the core about it. */
  details: string[];
}

const shown = $state<{ alerts: Alert[] }>({ alerts: [] });
let isMounted = false;

export function withdraw(about: string) {
  shown.alerts = shown.alerts.filter((other) => other.about !== about);
}

export function alert(about: string, text: string, choices: Choice[] = []) {
  show({ about, text, choices, isNews: false, details: [] });
}

export function show(added: Alert) {
  shown.alerts = [...shown.alerts.filter(({ about }) => about !== added.about), added];
  if (!isMounted) mount(Alerts, { target: document.body, props: { shown, onclose: withdraw } });
  isMounted = true;
}
