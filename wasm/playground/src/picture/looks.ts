/** A version of a service has a colour and a shape. Its tasks, its requests and its name in a sentence all wear them. */
import type { Version } from "../simulation/versions";
import { colour } from "./palette";

const FIGURES = ["circle", "square", "diamond", "leaf"] as const;

export interface Livery {
  colour: string;
  figure: (typeof FIGURES)[number];
}

/** The colour of every second version of a service that is alone. It is seen on both papers. */
export const VIOLET = "#8250d8";

/** Among several services the colour has to tell the service, which leaves the figure to tell the version. */
export function liveryOf(service: number | null, version?: Version): Livery {
  const number = version?.number ?? 0;
  return {
    colour: version?.wasAlone && number % 2 === 1 ? VIOLET : colour(service),
    figure: FIGURES[number % FIGURES.length] ?? "circle",
  };
}
