/** The revisions that the lessons have replaced. They are fetched when work that was begun in one goes on. */
const texts = import.meta.glob<string>("../../../../lessons/earlier/*.yaml", {
  query: "?raw",
  import: "default",
  eager: true,
});

export const earlier = (name: string, revision: number) =>
  Object.entries(texts).find(([path]) => path.endsWith(`/${name}.${revision}.yaml`))?.[1];
