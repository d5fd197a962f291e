/** Where a name is cut if there is no room for it. */

/** A shorter beginning is not worth an ellipsis. */
const SHARED_MIN = 5;

/** For each name, the length of the words at its beginning that another one has, too. */
export function sharedLengths(names: Iterable<string>): Map<string, number> {
  const sorted = [...new Set(names)].sort();

  const shared = (name: string, other = "") => {
    let length = 0;
    while (length < name.length && name[length] === other[length]) length += 1;
    const words = /^.*[-_.]/.exec(name.slice(0, length))?.[0].length ?? 0;
    return words < SHARED_MIN ? 0 : words;
  };

  return new Map(
    sorted.map((name, at) => [name, Math.max(shared(name, sorted[at - 1]), shared(name, sorted[at + 1]))]),
  );
}
