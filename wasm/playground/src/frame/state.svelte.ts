/** What the parts of the frame show. Every mode has the same parts, in the same places. */

export type Mode = "free" | "tour" | "lesson" | "page" | "stack" | "experiment";

/** `home` is what the mode is about: its lesson, page, findings or script, and otherwise the services. */
export type SheetName = "home" | "services" | "details" | "events" | "file";

/** What the main button does. */
export interface Step {
  label: string;
  act: () => unknown;
  /** The command that the step types. */
  line?: string;
  /** Whether the step leaves the run or changes it unasked. The key that goes on never does that. */
  isOffer?: boolean;
  isDisabled?: boolean;
}

/** A sentence and a step that take the narrator's place. */
export interface Cue {
  sentence: string;
  step: Step;
}

class Frame {
  sheet = $state<SheetName>("home");
  /** The file in the sheet "file"; null for the scenario. */
  file = $state<string | null>(null);
  /** Whether the console shows its output, or only its prompt. */
  isConsoleOpen = $state(false);
  /** On a phone, whether the sheet and the console are shown. */
  isDrawerOpen = $state(false);
  isTable = $state(false);
  /** Set by a lesson, and by a stack while its file is in the place of the picture. */
  cue = $state.raw<Cue | null>(null);

  /** Arranges the parts for a mode that has just begun. */
  enter(mode: Mode) {
    const isRead = mode === "lesson" || mode === "page" || mode === "stack";

    // A scenario that is run from its editor can change the mode, and stays in view.
    if (isRead || this.sheet !== "file") this.sheet = "home";
    this.isConsoleOpen = mode === "lesson";
    this.isDrawerOpen = isRead || this.sheet === "file";
  }

  show(sheet: SheetName) {
    this.sheet = sheet;
    this.isDrawerOpen = true;
  }

  edit(file: string | null) {
    this.file = file;
    this.show("file");
  }

  openConsole() {
    this.isConsoleOpen = true;
    this.isDrawerOpen = true;
  }
}

export const frame = new Frame();
