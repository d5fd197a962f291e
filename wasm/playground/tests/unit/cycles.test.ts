/** The check that keeps the single file from hanging. */
import { expect, test } from "vitest";
import { findCycle } from "../../single-file/cycles";

const cycleIn = (imports: Record<string, string[]>) => findCycle(Object.keys(imports), (name) => imports[name] ?? []);

test("a cycle of imports is named, and a shared import is none", () => {
  expect(cycleIn({ main: ["a"], a: ["b"], b: ["a"] })).toEqual(["a", "b", "a"]);
  expect(cycleIn({ main: ["a", "b"], a: ["b"], b: ["library"] })).toBeNull();
});
