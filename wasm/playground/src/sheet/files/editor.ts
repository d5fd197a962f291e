/**
 * The editor of the scenario. Mistakes come from the core's own parser, completions from the
 * schema that its types write. It lives in a shadow root, where its style sheets are allowed by
 * the policy of the page.
 */
import { autocompletion, closeBrackets, completionKeymap } from "@codemirror/autocomplete";
import { defaultKeymap, history, historyKeymap } from "@codemirror/commands";
import { yaml } from "@codemirror/lang-yaml";
import { HighlightStyle, indentUnit, syntaxHighlighting } from "@codemirror/language";
import { lintGutter, linter, setDiagnostics, type Diagnostic as Lint } from "@codemirror/lint";
import { EditorState, type Extension } from "@codemirror/state";
import { EditorView, drawSelection, highlightActiveLine, keymap, lineNumbers } from "@codemirror/view";
import { tags } from "@lezer/highlight";
import type { Diagnostic } from "../../simulation/protocol";
import { completeScenario } from "./schema";

export type ViCommand = "w" | "wq" | "wq!" | "x" | "q" | "q!";

export interface Options {
  text: string;
  label: string;
  /** Says what is wrong with a scenario. Other files are not checked. */
  check?: (yaml: string) => Promise<Diagnostic[]>;
  /** Whether lines are marked from outside. */
  hasMarks?: boolean;
  change: (yaml: string) => void;
  play: () => void;
  /** Gets the commands with which a tutorial leaves vi. They are no part of the text. */
  vi?: (command: ViCommand) => void;
}

export interface Handle {
  text(): string;
  replace(text: string): void;
  show(diagnostics: Diagnostic[]): void;
  reveal(diagnostic: Diagnostic): void;
  focus(): void;
  mark(lines: { line: number; severity: Lint["severity"]; message: string }[]): void;
  revealLine(line: number): void;
}

const CHECK_DELAY_MS = 250;

const look = EditorView.theme({
  "&": { height: "100%", backgroundColor: "transparent", color: "var(--ink)", fontSize: "max(var(--least), 12.5px)" },
  "&.cm-focused": { outline: "none" },
  ".cm-scroller": { fontFamily: "var(--mono)", lineHeight: "1.5" },
  ".cm-content": { caretColor: "var(--accent)" },
  ".cm-cursor": { borderLeftColor: "var(--accent)" },
  ".cm-gutters": { backgroundColor: "transparent", color: "var(--muted)", border: "none" },
  ".cm-activeLine": { backgroundColor: "color-mix(in srgb, var(--accent) 5%, transparent)" },
  ".cm-selectionBackground, &.cm-focused .cm-selectionBackground": {
    backgroundColor: "color-mix(in srgb, var(--accent) 22%, transparent) !important",
  },
  ".cm-tooltip": {
    backgroundColor: "var(--raised)",
    border: "1px solid var(--line-strong)",
    borderRadius: "7px",
    maxWidth: "30rem",
  },
  ".cm-tooltip-autocomplete > ul > li[aria-selected]": {
    backgroundColor: "var(--accent)",
    color: "var(--accent-ink)",
  },
  ".cm-completionInfo": { padding: "0.4rem 0.6rem", fontFamily: "var(--sans)" },
  ".cm-diagnostic": { fontFamily: "var(--sans)" },
});

const colours = HighlightStyle.define([
  { tag: [tags.propertyName, tags.definition(tags.propertyName)], color: "var(--accent)" },
  { tag: tags.comment, color: "var(--muted)", fontStyle: "italic" },
  { tag: [tags.punctuation, tags.separator], color: "var(--muted)" },
]);

/** Left to itself, Chromium gives what is typed over a selection an inline style, which the page's policy forbids. */
const overtyping = EditorView.domEventHandlers({
  beforeinput({ inputType, data }, view) {
    if (inputType !== "insertText" || data === null || view.state.selection.main.empty) return false;
    view.dispatch(view.state.replaceSelection(data), { userEvent: "input.type", scrollIntoView: true });
    return true;
  },
});

/** The page takes files that are dropped. Left to itself, the editor would also insert their texts. */
const noFileDrops = EditorView.domEventHandlers({ drop: ({ dataTransfer }) => !!dataTransfer?.files.length });

/** Takes a command of vi out of the text when Enter ends it. It has to follow Escape, or to be all of its line. */
function viKeys(obey: (command: ViCommand) => void): Extension {
  let escapedAt: number | null = null;

  function noteEscape({ state }: EditorView) {
    escapedAt = state.selection.main.head;
    return false;
  }

  function takeCommand(view: EditorView) {
    const to = view.state.selection.main.head;
    const line = view.state.doc.lineAt(to);
    const typed = /:(wq!?|q!?|w|x)$/.exec(line.text.slice(0, to - line.from))?.[0];
    if (!typed) return false;

    const from = to - typed.length;
    if (from !== escapedAt && line.text.trim() !== typed) return false;

    view.dispatch({ changes: { from, to } });
    obey(typed.slice(1) as ViCommand);
    return true;
  }

  return keymap.of([
    { key: "Escape", run: noteEscape },
    { key: "Enter", run: takeCommand },
  ]);
}

const lint = (diagnostics: Diagnostic[], length: number): Lint[] =>
  diagnostics.map(({ span, severity, code, message, help }) => ({
    from: Math.min(span.start, length),
    to: Math.min(Math.max(span.end, span.start), length),
    severity,
    source: code,
    message: help ? `${message}\n${help}` : message,
  }));

/** The marks of mistakes, and for a scenario its checks and completions. */
function assistance({ check, hasMarks }: Options): Extension[] {
  if (!check) return hasMarks ? [lintGutter()] : [];

  const findMistakes = async (view: EditorView) => {
    const diagnostics = await check(view.state.doc.toString());
    return lint(diagnostics, view.state.doc.length);
  };
  return [
    lintGutter(),
    linter(findMistakes, { delay: CHECK_DELAY_MS }),
    autocompletion({ override: [completeScenario], icons: false }),
  ];
}

function keys(options: Options): Extension {
  function play() {
    options.play();
    return true;
  }

  // Tab belongs to the page: Ctrl-] and Ctrl-[ move lines.
  return keymap.of([
    { key: "Mod-Enter", run: play },
    { key: "Mod-s", run: play, preventDefault: true },
    ...completionKeymap,
    ...defaultKeymap,
    ...historyKeymap,
  ]);
}

function mountView(host: HTMLElement, options: Options): EditorView {
  const root = host.attachShadow({ mode: "open" });
  const inner = document.createElement("div");
  const sheet = new CSSStyleSheet();
  sheet.replaceSync(":host > div { height: 100% }");
  root.adoptedStyleSheets = [sheet];
  root.append(inner);

  return new EditorView({
    root,
    parent: inner,
    state: EditorState.create({
      doc: options.text,
      extensions: [
        lineNumbers(),
        history(),
        drawSelection(),
        highlightActiveLine(),
        closeBrackets(),
        yaml(),
        indentUnit.of("  "),
        syntaxHighlighting(colours),
        look,
        EditorView.lineWrapping,
        overtyping,
        noFileDrops,
        options.vi ? viKeys(options.vi) : [],
        ...assistance(options),
        EditorView.contentAttributes.of({ "aria-label": options.label, tabindex: "0" }),
        EditorView.updateListener.of((update) => {
          if (update.docChanged) options.change(update.state.doc.toString());
        }),
        keys(options),
      ],
    }),
  });
}

export function create(host: HTMLElement, options: Options): Handle {
  const view = mountView(host, options);

  /** Returns the range of a line without its indentation. */
  function rangeOf(line: number) {
    const { to, text } = view.state.doc.line(Math.min(line, view.state.doc.lines));
    return { from: to - text.trimStart().length, to };
  }

  return {
    mark(lines) {
      const marks = lines.map((mark) => ({ ...mark, ...rangeOf(mark.line) }));
      view.dispatch(setDiagnostics(view.state, marks));
    },
    revealLine(line) {
      view.dispatch({ selection: { anchor: rangeOf(line).from }, scrollIntoView: true });
      view.focus();
    },
    text: () => view.state.doc.toString(),
    replace(text) {
      view.dispatch({ changes: { from: 0, to: view.state.doc.length, insert: text } });
    },
    show(diagnostics) {
      view.dispatch(setDiagnostics(view.state, lint(diagnostics, view.state.doc.length)));
    },
    reveal(diagnostic) {
      const at = Math.min(diagnostic.span.start, view.state.doc.length);
      view.dispatch({ selection: { anchor: at }, effects: EditorView.scrollIntoView(at, { y: "center" }) });
      view.focus();
    },
    focus: () => view.focus(),
  };
}
