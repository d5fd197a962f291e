/** Finds cycles of static imports. The bundler's own check also counts dynamic imports, which do no harm. */

/** Returns the modules of a cycle, with the first one again at its end, or null if there is none. */
export function findCycle(modules: string[], importsOf: (module: string) => readonly string[]): string[] | null {
  const unvisited = new Set(modules);

  function search(candidates: readonly string[], path: string[]): string[] | null {
    for (const module of candidates) {
      if (path.includes(module)) return [...path.slice(path.indexOf(module)), module];
      if (!unvisited.has(module)) continue;

      unvisited.delete(module);
      const cycle = search(importsOf(module), [...path, module]);
      if (cycle) return cycle;
    }
    return null;
  }

  return search(modules, []);
}
