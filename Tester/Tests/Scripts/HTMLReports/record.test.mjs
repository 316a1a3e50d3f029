// Assertions and commands on a page: their marks, and a failure in a browser and in a stored run.

import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { test } from "node:test";
import { eddy, linesOf, root, simulate, textOf } from "./eddy.mjs";
import { runData } from "./runs.mjs";
import { load } from "./scripts.mjs";
import { explorer, open, skip } from "./session.mjs";

const { Filter, Layout, Run, fragmentOf, selectionOfFragment } = load("run", ["Filter", "Layout", "Run", "fragmentOf", "selectionOfFragment"]);

/** A run with commands on one node, each [start, end] in milliseconds. The last one fails. */
function commands(...spans) {
  const all = spans.flatMap((span, index) => span.map((time, isEnd) => ({
    time, lane: 1, text: "", id: `command-${index}`, span: span.map((each) => 1000 * each), outcome: "passed",
    sign: !isEnd ? "start" : index === spans.length - 1 ? "failed" : "passed" }))).sort((a, b) => a.time - b.time);
  const failure = all.findIndex(({ sign }) => sign === "failed");
  return new Run(runData({
    marks: all, events: all.map(({ time }, index) => ["log", index, time]), markCount: 0, signCount: all.length,
    stories: [{ name: "command", proof: [], operations: [], messages: [], marks: [failure], failure }] }));
}

test("commands that run at once have columns of their own, which later ones use again", () => {
  const filter = new Filter(commands([-5, 10], [2, 4], [3, 12], [6, 8]));
  assert.deepEqual(filter.commands.map(({ column }) => column), [0, 1, 2, 1]);
  assert.equal(filter.summary, "0 messages and 8 marks shown");
});

test("the start and the end of a command at one instant do not cover each other", () => {
  const run = commands([1, 1]);
  const { position } = new Layout(run, true, new Filter(run));
  assert.ok(position[1] > position[0]);
});

test("a story without operations is about its failure, and a link leads to the end of a command", () => {
  const run = commands([0, 9], [2, 4]);
  assert.equal(run.time[run.stories[0].focus], 4000);
  assert.equal(new Filter(run, run.stories[0]).commands.length, 1);
  assert.deepEqual(selectionOfFragment(run, "command-0"), { kind: "mark", index: 3 });
  assert.equal(fragmentOf(run, { kind: "mark", index: 1 }), "command-1");
});

const failing = () => simulate("echo", "--bin", join(root, "Tester/Tests/CommandLineTests/Nodes/asserting.py"), "--node-count", "1",
  "--time-limit", "2", "--rate", "5", "--fault", "pause n0 0..0.1", "--", "4");

test("the page opens at a failed assertion, and its table leads to the details", { skip }, async () => {
  const page = await open(failing());
  assert.equal(await page.value(`${explorer}.diagram.signs.filter(({ isFailed }) => isFailed).length`), 1);
  await page.value("document.querySelector('[aria-labelledby=assertions] a').click()");
  await page.frame();
  assert.match(await page.value("document.querySelector('.details').textContent"), /^×false: few requests.*a node\.py:7\n\{"count": ?4\}/);
  await page.close("record");
});

test("a stored run has its record, and gives the same account and picture", { skip }, () => {
  const run = failing();
  const printed = (...words) => spawnSync(eddy, words, { encoding: "utf8" }).stdout;
  assert.ok(linesOf(run, "events.jsonl").some(({ message, condition }) => message === "few requests" && condition === false));
  const { explanation, circumstances } = JSON.parse(textOf(run, "results.json")).assertions.anomalies[0].examples[0];
  assert.match(circumstances.join("\n"), /^This failure also occurs without faults \(.*\)\.$/);
  assert.ok(printed("check", run).includes([...explanation.split("\n"), circumstances[0]].join("\n  ")));
  assert.match(printed("diagram", run, "-o", "-"), />false: few requests</);
});

test("faults between two events of a story have room of their own", () => {
  const run = commands([0, 9000]);
  run.stories[0].marks.add(0);
  run.faults = [{ start: 1000, end: 2000 }, { start: 3000, end: 4000 }];
  const layout = new Layout(run, true, new Filter(run, run.stories[0]));
  for (const { start, end } of run.faults) assert.ok(layout.positionOf(end) - layout.positionOf(start) >= 1);
});
