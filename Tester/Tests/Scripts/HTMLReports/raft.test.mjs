// The Raft states in a report: the logs at a broken rule, the steps through state changes, and idle heartbeats.

import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { test } from "node:test";
import { nameProblems } from "./accessibility.mjs";
import { eddy, root, simulate, textOf } from "./eddy.mjs";
import { load } from "./scripts.mjs";
import { explorer, open, skip } from "./session.mjs";

const failing = () => simulate("lin-kv", "--bin", join(root, "Tester/Tests/Scripts/RaftLab/reference.py"), "--node-count", "3", "--time-limit", "4",
  "--concurrency", "2n", "--rate", "60", "--latency", "5", "--fault", "on commit#25: partition follower|others for 1.5",
  "--", "no-log-check");

const momentOf = (run) => JSON.parse(textOf(run, "results.json")).raft.anomalies[0].examples[0].moment;

/** The texts and the classes of the shapes in each node's row of a drawing of logs. */
const rows = (page, selector) => page.value(`[...document.querySelectorAll("${selector} .member")]
  .map((row) => [...row.children].map((part) => part.textContent + [...part.classList]))`);

test("the panel on the first screen and the static diagram show the same logs at the broken rule", { skip }, async () => {
  const page = await open(failing());
  assert.ok(await page.value("document.querySelector('.raft-panel .raft-logs').getBoundingClientRect().bottom < 600"));
  assert.equal(await page.value(`${explorer}.instant`), Math.floor(momentOf(failing()).time / 1000));
  const first = await rows(page, ".raft-panel");
  assert.ok(first.flat().includes("…"));
  assert.deepEqual(await rows(page, ".lamport"), first);
  assert.match(await page.value(`${explorer}.svg()`), />failure at [^]*>leader, term \d+</);
  assert.deepEqual(await nameProblems(page), []);
  await page.close("raft-first-screen");
});

test("keys step through the state changes, and idle heartbeats can be shown", { skip }, async () => {
  const page = await open(failing(), { fragment: "#story-0", dark: true });
  const change = () => page.value("document.querySelector('.raft-change').textContent");
  const number = momentOf(failing()).change + 1;
  for (const [key, expected] of [["p", number - 1], ["n", number], ["n", number + 1]]) {
    await page.press(key);
    assert.match(await change(), new RegExp(`^Change ${expected} of`));
  }
  assert.equal(await page.value(`${explorer}.filter.story`), null);
  await page.press("P");
  assert.match(await change(), /: leader, term/);
  const folded = await page.value(`${explorer}.filter.shown`);
  await page.value("[...document.querySelectorAll('label')].find((label) => label.textContent.startsWith('Idle heartbeats')).click()");
  assert.ok(await page.value(`${explorer}.filter.shown`) > folded);
  await page.close("raft-steps");
});

test("eddy diagram and eddy logs find the broken rule in the stored run", { skip }, () => {
  const output = (...words) => spawnSync(eddy, [...words, failing()], { encoding: "utf8" }).stdout;
  assert.equal(output("diagram", "-o", "-"), textOf(failing(), "messages.svg"));
  assert.match(output("logs"), /! the anomaly shows in the Raft state of n\d/);
});

test("an excerpt of the changes starts with each node's earlier state, and knows its time range", () => {
  const { RaftStates } = load("run", ["RaftStates"]);
  const raft = new RaftStates({
    members: [0], total: 100, skipped: 50, count: 2, hasGap: false, heartbeats: "", texts: ["", "leader", "leader, term 2", "down, term 2"],
    changes: [[700, 0, 1, 2, 0, 0, 4, 0, 0, 0, 2, 5], [0, 0, 1, 2, 0, 0, 4, 3, 6], [30, 0, 0, 3, 0, 0, 4, 4]] }, 0);
  assert.deepEqual([0, 1, 2].map((count) => raft.after(count)[0].log), [[0, 0, 2, 5], [0, 0, 2, 6], [0, 0, 2, 6]]);
  assert.deepEqual([raft.from, raft.to], [700, 730]);
  assert.deepEqual([raft.step(0, 1, false), raft.step(0, 1, true), raft.step(2, 1, false)], [1, 2, undefined]);
});
