/** Highlights the lines that a fix has changed in the editor, until the next edit. */
import { StateEffect, StateField } from "@codemirror/state";
import { Decoration, EditorView, type DecorationSet } from "@codemirror/view";

const highlight = StateEffect.define<DecorationSet>();
const highlighted = StateField.define<DecorationSet>({
  create: () => Decoration.none,
  update: (old, { effects, docChanged }) =>
    effects.find((effect) => effect.is(highlight))?.value ?? (docChanged ? Decoration.none : old),
  provide: (field) => [
    EditorView.decorations.from(field),
    EditorView.theme({
      ".cm-line.changed": {
        backgroundColor: "color-mix(in srgb, var(--good) 14%, transparent)",
        boxShadow: "inset 3px 0 var(--good)",
      },
    }),
  ],
});

/** Scrolls the editor in `host` to some lines, and highlights them. */
export function showChanged(host: HTMLElement, lines: number[]) {
  const content = host.shadowRoot?.querySelector("div");
  const view = content && EditorView.findFromDOM(content);
  if (!view) return;

  const { doc } = view.state;
  const starts = [...new Set(lines)].map((line) => doc.line(Math.min(line, doc.lines)).from);
  if (!view.state.field(highlighted, false)) view.dispatch({ effects: StateEffect.appendConfig.of(highlighted) });

  const marks = Decoration.set(starts.map((at) => Decoration.line({ class: "changed" }).range(at)));
  const anchor = starts.at(-1) ?? 0;
  view.dispatch({
    selection: { anchor },
    effects: [highlight.of(marks), EditorView.scrollIntoView(anchor, { y: "center" })],
  });
  view.focus();
}
