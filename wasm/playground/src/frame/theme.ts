/** Light or dark, as it was chosen last; else as the system has it. */
const KEEP = "swarmlab.theme";

function show(theme: string | null) {
  if (theme === "light" || theme === "dark") document.documentElement.dataset["theme"] = theme;
}

export function keepTheme(theme: "light" | "dark") {
  show(theme);
  try {
    localStorage.setItem(KEEP, theme);
  } catch {
    // A closed store remembers nothing.
  }
}

export function restoreTheme() {
  try {
    show(localStorage.getItem(KEEP));
  } catch {
    // As above.
  }
}
