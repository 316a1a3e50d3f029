// The report on a finding of --suite, and HTTP messages.

import assert from "node:assert/strict";
import { join } from "node:path";
import { test } from "node:test";
import { root, run } from "./eddy.mjs";
import { load } from "./scripts.mjs";
import { explorer, open, skip } from "./session.mjs";

const { httpOf } = load("run", ["httpOf"]);

test("an HTTP body is read from later segments, from base64 and from a text that is cut off", () => {
  const segment = (number, data) => JSON.stringify({ tcp: "data", from: "a:1", to: "b:2", number, ...data });
  const read = (rest) => httpOf({
    types: ["HTTP 200", "HTTP 200 body"], type: [0, 1], messageCount: 2,
    bodyOf: (index) => [segment(1, { text: "HTTP/1.1 200 OK\r\n\r\n" }), rest][index] }, 0).body;
  assert.equal(read(segment(2, { bytes: btoa("\xC3\xA9") })), "é");
  assert.equal(read(segment(2, { bytes: btoa("\x1F\x8B") })), "(binary data)");
  assert.equal(read(`${segment(2, { text: '{"a"' }).slice(0, -3)}…`), '{"a');
});

test("the first screen has the finding, the diagram with the hold, and the body of a selected answer", { skip }, async () => {
  const page = await open(run("simulate", join(root, "Examples", "Deposits"), "--suite", "api: python3 -m unittest", "--seed", "3"), { height: 800 });
  const box = (selector, side) => page.value(`document.querySelector("${selector}").getBoundingClientRect().${side}`);
  assert.equal(await page.value("document.querySelector('main').textContent.split('reported no error').length"), 2);
  assert.ok(await box(".diagram-canvas", "top") < 400);
  assert.ok(await page.value(`${explorer}.diagram.signs.some(({ mark }) => ${explorer}.run.marks[mark].sign === "hold")`));
  await page.value(`${explorer}.select({ kind: "message", index: ${explorer}.run.type.indexOf(${explorer}.run.types.indexOf("HTTP 201")) })`);
  assert.ok(await box(".http-body", "bottom") < 800);
  await page.close("suite");
});

test("no label covers the cross of the lost reply", { skip }, async () => {
  const found = run("simulate", join(root, "Examples", "Deposits"), "--suite", "api: python3 -m unittest", "--seed", "3");
  for (const width of [400, 900, 1280]) {
    const page = await open(found, { width, height: 700 });
    for (const isAcross of [false, true]) {
      await page.value(`${explorer}.setAcross(${isAcross})`);
      await page.frame();
      // Only the cross's own box may be there.
      assert.equal(await page.value(`(({ arrows, labels }) => { const { x2, y2 } = arrows.find(({ isDrop }) => isDrop);
        return labels.taken.filter(({ x, y, width, height }) => x < x2 + 6 && x2 - 6 < x + width && y < y2 + 4 && y2 - 4 < y + height).length;
      })(${explorer}.diagram)`), 1);
    }
    await page.close();
  }
});
