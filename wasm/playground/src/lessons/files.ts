/** The lessons of the project. They are one file, which is fetched when the first lesson is wanted. */
const texts = import.meta.glob<string>("../../../../lessons/*.yaml", { query: "?raw", import: "default", eager: true });

/** Each lesson with the name in its address: `first-service` for `01-first-service.yaml`. */
export const files = Object.entries(texts).map(([path, yaml]) => ({
  name: path.replace(/^.*\/\d+-(.*)\.yaml$/, "$1"),
  yaml,
}));
