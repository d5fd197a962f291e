/** An edit changes only its own lines of a file. */
import { expect, test } from "vitest";
import { withEndsOf } from "../../src/sheet/files/line-ends";

test.each([
  ["a\r\nb\r\nc\r\n", "a\nB\nnew\nc\n", "a\r\nB\r\nnew\r\nc\r\n"],
  ["a\r\nb\nc\r\nd\n", "a\nb\nC\nd\n", "a\r\nb\nC\r\nd\n"],
  ["a\r\na\r\n", "a\n", "a\r\n"],
  ["a\r\nb", "a\nb\n", "a\r\nb\r\n"],
  ["a\nb\n", "a\n", "a\n"],
])("%j edited to %j is %j", (original, edited, expected) => {
  expect(withEndsOf(original, edited)).toBe(expected);
});
