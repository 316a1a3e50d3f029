// The timeline of a failing run's page, and its merged log, in a browser.

import assert from "node:assert/strict";
import { join } from "node:path";
import { test } from "node:test";
import { root, simulate } from "./eddy.mjs";
import { explorer, open, skip } from "./session.mjs";

const failing = () => simulate("echo", "--bin", join(root, "Tester/Tests/CommandLineTests/Nodes/asserting.py"), "--node-count", "2",
  "--time-limit", "3", "--rate", "10", "--fault", "pause n0 0.1..0.3; partition n0|n1 0.2..2",
  "--exec", "0.5:n1:echo '<b>needle</b>'", "--", "4");

const texts = (page, selector) => page.value(`[...document.querySelectorAll("${selector}")].map((each) => each.textContent)`);

test("the header has the failure, and the timeline a track for each fault and node", { skip }, async () => {
  const page = await open(failing(), { fragment: "#timeline" });
  assert.match((await texts(page, ".first-failure"))[0], /Assertion "few requests" was false/);
  assert.deepEqual(await texts(page, ".track > span"), ["", "failure", "fault 0: pause n0", "fault 1: partition n0 | n1", "n0", "n1"]);
  assert.ok(await page.value("document.querySelector('.timeline').getBoundingClientRect().bottom < 720"));
  const widths = await page.value("[...document.querySelectorAll('.track .fault')].map((bar) => bar.getBoundingClientRect().width)");
  assert.ok(Math.abs(widths[1] / widths[0] - 9) < 0.2, `${widths}`);
  await page.close("timeline");
});

test("the log is text, can be searched, and leads to the diagram and back", { skip }, async () => {
  const page = await open(failing());
  await page.value(`{ const search = document.querySelector(".log-tools input"); search.value = "[EXEC] <b>"; search.dispatchEvent(new Event("input")); }`);
  assert.deepEqual(await texts(page, "#merged-log > div:not([hidden], .fault) > span"), ["[exec] <b>needle</b>"]);
  await page.value("document.querySelector('#merged-log > .line:not([hidden]) > a').click()");
  await page.value("new Promise((resolve) => setTimeout(resolve, 300))");
  assert.equal(await page.value(`${explorer}.instant`), 500000);
  assert.equal(await page.value(`${explorer}.filter.story`), null);
  assert.deepEqual(await texts(page, "#merged-log > .current > span"), ["[exec] <b>needle</b>"]);
  await page.close("log");
});
