/** Where a phone has no room for all pictures, it shows all answers and one picture. Smaller ones could not be read. */
import { MediaQuery } from "svelte/reactivity";
import type { Column } from "./column.svelte";
import type { Experiment } from "./experiment.svelte";

const phone = new MediaQuery("max-width: 699.9px");
/** Two columns need this height, together with the header, the timeline and the narrator. */
const tall = new MediaQuery("min-height: 840px");

export const showsOnePicture = ({ columns }: Experiment) => phone.current && columns.length > (tall.current ? 2 : 1);

export const isFolded = (experiment: Experiment, column: Column) =>
  showsOnePicture(experiment) && column !== experiment.active;
