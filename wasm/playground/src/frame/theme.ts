/** Light or dark, as it was chosen last; else as the system has it. */
const KEEP = "swarmlab.theme";

function show(theme: string | null) {
  if (theme === "light" || theme === "dark") document.documentElement.dataset["theme"] = theme;
}

export function switchTheme() {
  const chosen = document.documentElement.dataset["theme"];
  const isDark = chosen ? chosen === "dark" : matchMedia("(prefers-color-scheme: dark)").matches;
  const theme = isDark ? "light" : "dark";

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
