/** A fix that is applied to the text of a stack file removes its finding, however the file is written. */
import { expect, test } from "vitest";
import { Search } from "../../../pkg/swarmlab_wasm_bg.js";
import type { ReportView } from "../../src/core";
import "../e2e/core";

function lossOfData(text: string, triesRemedies: boolean) {
  const search = Search.ofStack("app", JSON.stringify([["a.yml", text]]));
  while (search.play() < search.runCount);
  const { findings } = JSON.parse(search.report(triesRemedies) ?? "") as ReportView;
  return findings.find(({ finding }) => finding.kind === "data-left-behind");
}

const DB = "  db:\n    image: redis\n    volumes:\n    - data:/data\n";

test.each([
  ["in brackets", '  db: {image: redis, volumes: ["data:/data"], deploy: {replicas: 1}}\n', "\n"],
  [
    "with a list as deep as its key",
    `${DB}    deploy:\n      placement:\n        constraints:\n        - node.role==worker\n`,
    "\n",
  ],
  ["with the line ends of Windows", DB, "\r\n"],
])("a fix is written into a file %s", { timeout: 120_000 }, (_, service, end) => {
  const text = `services:\n${service}# mine\nvolumes: {data: {}}\n`.replaceAll("\n", end);
  const fixed = lossOfData(text, true)?.fixed_files["a.yml"] ?? "";
  expect(fixed).toContain(`${end}# mine${end}`);
  expect(lossOfData(fixed, false)).toBeUndefined();
});
