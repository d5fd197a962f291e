/** Light or dark, as it was chosen last; else as the system has it. */
const THEME_KEY = "swarmlab.theme";

function show(theme: string | null) {
  if (theme === "light" || theme === "dark") document.documentElement.dataset["theme"] = theme;
}

export function switchTheme() {
  const chosen = document.documentElement.dataset["theme"];
  const isDark = chosen ? chosen === "dark" : matchMedia("(prefers-color-scheme: dark)").matches;
  const theme = isDark ? "light" : "dark";

  show(theme);
  try {
    localStorage.setItem(THEME_KEY, theme);
  } catch {
    // A closed store remembers nothing.
  }
}

export function restoreTheme() {
  try {
    show(localStorage.getItem(THEME_KEY));
  } catch {
    // With a closed store, the system's theme stays.
  }
}
