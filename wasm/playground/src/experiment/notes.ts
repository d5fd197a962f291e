/** Where several variants have a note of their own at one stop, each note stands in its column. */
import type { StopComment } from "../core";
import type { Column } from "./column.svelte";
import type { Experiment } from "./experiment.svelte";
import { translated } from "./written";

/** Returns the notes that stand in their columns. A column that shows its answer has no room for one. */
export function notesInColumns({ stop, columns, isHidden }: Experiment): StopComment[] {
  const ownNotes = stop?.comments.filter(({ variants, text }) => "note" in text && variants.length === 1) ?? [];
  if (ownNotes.length < 2 || isHidden) return [];

  return ownNotes.filter(({ variants }) =>
    columns.some((column) => column.index === variants[0] && !column.isAnswered),
  );
}

export function noteIn(experiment: Experiment, column: Column): string {
  const notes = notesInColumns(experiment).filter(({ variants }) => variants.includes(column.index));
  return notes.map(({ text }) => ("note" in text ? translated(text.note) : "")).join(" ");
}
