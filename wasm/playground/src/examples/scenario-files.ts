/** The scenarios of the project, each a file of its own. Their addresses alone are long. */
export const files = import.meta.glob<string>("../../../../scenarios/*.yaml", { query: "?raw", import: "default" });
