// The disks on a page: their marks, and the strip and the tooltips in a browser.

import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { test } from "node:test";
import { eddy, here, linesOf, simulate, store, textOf } from "./eddy.mjs";
import { column, runData, unsigned } from "./runs.mjs";
import { load } from "./scripts.mjs";
import { explorer, open, skip } from "./session.mjs";

const { Disk, Run, faultBehind } = load("run", ["Disk", "Run", "faultBehind"]);

/** A disk with syncs, each [end, duration, outcome] in microseconds. */
function disk(syncs, rest = {}) {
  const numbers = syncs.flatMap(([end, duration, outcome], index) => [unsigned(end - (syncs[index - 1]?.[0] ?? 0)), duration, outcome]);
  return new Disk({ node: 0, files: ["wal"], count: syncs.length, total: syncs.length, syncs: column(numbers), full: [], losses: [], ...rest }, "n0");
}

test("dense syncs are few bars, and a failed one among them is its own", () => {
  const dense = disk(Array.from({ length: 10000 }, (_, index) => [100 * (index + 1), 50, index === 5000 ? 1 : 0]));
  const marks = dense.marks(0, 1e6, (time) => time / 1e4, (pixel) => pixel * 1e4);
  assert.ok(marks.length <= 51, `${marks.length} bars`);
  assert.equal(marks.filter(({ colour }) => colour === "ok").reduce((sum, { text }) => sum + Number(/(\d+) fsyncs/.exec(text())[1]), 0), 9999);
  assert.equal(marks.at(-1).text(), "n0: failed fsync of wal at 0.500\u00a0s, 0.05\u00a0ms");
});

test("what reaches into the view is drawn up to its edge, and nothing else", () => {
  const marks = disk([[5, 2, 0], [300, 150, 2], [400, 10, 2]], { full: [[0, 120]], losses: [{ time: 300, label: "", files: [] }] })
    .marks(100, 200, (time) => time, (pixel) => pixel);
  assert.deepEqual(marks.map(({ kind, from, to }) => [kind, from, to]), [["full", 100, 120], ["sync", 150, 200]]);
});

test("a message to a node without power is lost to that fault", () => {
  const down = (number, node) => ({ number, kind: "power-loss", start: 0, marks: [{ node, tint: "down" }] });
  const data = runData({ messages: [[0, 1, "ping"]], events: [["send", 0, 1], ["drop", 0, 2]], faults: [down(0, 0), down(1, 1)] });
  data.events.causes = ["kill"];
  assert.equal(faultBehind(new Run(data), 1).number, 1);
});

test("the page has each sync, and a loss of power has a tooltip on its node's line", { skip }, async () => {
  const run = simulate("lin-kv", "--node-count", "3", "--time-limit", "3", "--rate", "20", "--latency", "10", "--fault", "power-loss n1 2..2.5");
  const page = await open(run);
  const syncs = linesOf(run, "disks.jsonl").filter(({ type }) => type === "sync").length;
  assert.ok(syncs > 0);
  assert.equal(await page.value(`${explorer}.run.disks.flatMap((disk) => disk.syncs.flatMap(({ all }) => all)).length`), syncs);
  assert.match(await page.value("document.querySelector('#walk-disks').textContent"), /fsync.*power loss/);
  await page.value("document.querySelector('#loss-2\\\\.000 a').click()");
  await page.frame();
  const tip = await page.value(`(() => { const { canvas, diagram } = ${explorer};
    const box = diagram.diskBoxes.find((each) => each.text().includes("power loss")), { left, top } = canvas.getBoundingClientRect();
    canvas.dispatchEvent(new PointerEvent("pointermove", { clientX: left + box.x + 1, clientY: top + box.y + 4 }));
    return canvas.title; })()`);
  assert.match(tip, /^n1 at 2\.000\u00a0s: power loss/);
  await page.close("disks");
});

const forgetful = (...words) => ["--bin", join(here, "forgetful.py"), "--node-count", "1", "--time-limit", "2", "--rate", "10",
  "--fault", "power-loss n0 1..1.1", "--", "{dir}", ...words];
const printed = (...words) => Object.values(spawnSync(eddy, words, { encoding: "utf8" }).output).join("");

test("the account of a program's run links to the table of losses, and a later check says the same", { skip }, async () => {
  const run = simulate("g-set", ...forgetful("set"));
  const [cause] = JSON.parse(textOf(run, "results.json"))["likely-causes"];
  assert.match(cause, /^n0 did not fsync `requests` before the power loss at 1\.000 s\. It lost the write /);
  assert.ok(printed("check", run).replaceAll("\n  ", " ").includes(cause));
  const page = await open(run);
  const row = await page.value("document.getElementById(document.querySelector('a[href^=\"#loss\"]').hash.slice(1)).textContent");
  assert.match(row, /n0requests\d+ writes/);
  await page.close();
});

test("a node that does not start again has what its disk lost in the report", { skip }, () => {
  const { failure } = JSON.parse(textOf(simulate("g-set", ...forgetful("set", "fussy")), "results.json"));
  assert.match(failure, /On n0, power was lost at 1\.000 s, and `requests` lost \d+ writes/);
});

test("the line of a seed names the file", { skip }, () => {
  assert.match(printed("simulate", "-w", "g-set", "--seeds", "1..1", "--store", join(store, "sweep"), ...forgetful("set")),
    /^seed 1: lost; a power loss on n0 discarded the value from requests: /m);
});
