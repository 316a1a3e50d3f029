// What a page has in sight when it opens: on a screen, on a telephone and on paper.

import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { eddy, here, linesOf, root, simulate, store, textOf, wrong } from "./eddy.mjs";
import { browser, explorer, open, skip } from "./session.mjs";

const PHONE = { width: 360, height: 740 };

/** The texts that the diagram draws, each with `x`, `y` and `fill`. */
const drawnTexts = (page) => page.value(`Array.from(new DOMParser().parseFromString(${explorer}.svg(), "image/svg+xml").querySelectorAll("text"),
  (text) => ({ text: text.textContent, x: Number(text.getAttribute("x")), y: Number(text.getAttribute("y")), fill: text.getAttribute("fill") }))`);

const busyRegister = () => simulate("lin-kv", "--bin", join(root, "Examples/BuggyNodes/linkv.py"), "--node-count", "3", "--concurrency", "10n",
  "--rate", "1000", "--latency", "20", "--time-limit", "1");

for (const [name, options] of Object.entries({ screen: {}, phone: PHONE })) {
  test(`every story opens fitted to its operations, with the wrong answer marked: ${name}`, { skip }, async () => {
    for (const run of [busyRegister(), wrong("broadcast"), wrong("txn-list-append")]) {
      const page = await open(run, options);
      for (let story = 0; story < await page.value(`${explorer}.run.stories.length`); story += 1) {
        if (story > 0) await page.value(`location.hash = "story-${story}"`);
        await page.frame();
        const hidden = await page.value(`(() => { const { run, filter, view, diagram } = ${explorer};
          const isInSight = ({ x, y, width, height }) => x > 70 && y > 40 && x + width < view.width && y + height < view.height;
          return [...filter.story.proof].filter((entry) => !diagram.boxes.some((box) => box.operation === run.operationOfEntry.get(entry) && isInSight(box))); })()`);
        assert.deepEqual(hidden, []);
        const marked = (await drawnTexts(page)).filter(({ text }) => text.startsWith("wrong answer"));
        assert.deepEqual(marked.map(({ fill }) => fill), [await page.value(`${explorer}.palette.fail`)]);
        assert.match(await page.value("document.querySelector('#walk').innerText"),
          new RegExp(`\\b${await page.value(`${explorer}.filter.shown`)} of ${linesOf(run, "messages.jsonl").length.toLocaleString("en-US")} messages`));
      }
      await page.close();
    }
  });
}

/** An expression: whether an element is drawn, and lies within the width of the window and of the figure around it. */
const isInSight = (selector) => `(() => { const element = document.querySelector("${selector}");
  const [box, frame] = [element, element?.closest("figure")].map((each) => each?.getBoundingClientRect());
  return box?.width > 0 && box.left >= Math.max(0, frame.left) && box.right <= Math.min(innerWidth, frame.right) + 1; })()`;

test("a figure that is wider than the page opens at its red bar", { skip }, async () => {
  const page = await open(busyRegister(), { ...PHONE, fragment: "#anomalies" });
  assert.ok(await page.value(isInSight(".anomaly rect.wrong")));
  await page.close();
});

test("on paper the figure and the diagram of the proof are whole", { skip }, async () => {
  const page = await open(busyRegister(), { width: 700 });
  assert.equal(await page.value(isInSight("svg.lamport")), false);
  await page.send("Emulation.setEmulatedMedia", { media: "print" });
  for (const selector of [".anomaly .plot", "svg.lamport", ".lamport .op.wrong"]) assert.ok(await page.value(isInSight(selector)), selector);
  await page.close();
});

test("Escape selects nothing, and leaves the page where it is", { skip }, async () => {
  const page = await open(wrong("broadcast"), { ...PHONE, fragment: "#m-30" });
  const place = await page.value("scrollY");
  await page.press("Escape");
  assert.deepEqual(await page.value(`[${explorer}.selection, location.hash, scrollY > 0 && scrollY]`), [null, "", place]);
  await page.value("new Promise((done) => { addEventListener('hashchange', () => done(true)); history.back(); })");
  assert.equal(await page.value(`${explorer}.selection.kind`), "message");
  await page.close();
});

test("the diagram of an aborted run opens at the crash, which may be long after the last message", { skip }, async () => {
  const run = wrong("echo", "--env", "CRASH=3", "--fault", "pause n0 2..9", "--fault", "pause n1 2..9", "--operations", "70");
  const page = await open(run);
  assert.ok((await drawnTexts(page)).some(({ text }) => /^aborted: node n2 crashed/.test(text)));
  assert.equal(Math.round(await page.value(`${explorer}.run.end`) / 1e5), 30);
  assert.ok(await page.value(`${explorer}.run.operations.some(({ complete }) => complete < 0)`));
  assert.doesNotMatch(await page.value("document.querySelector('#walk').innerText"), /undefined/);
  assert.match(textOf(join(run, "..", ".."), "index.html"), />aborted: node n2 crashed/);
  await page.close("aborted");
});

test("eddy diagram draws the proof, or the end of an aborted run, as the run did", { skip }, () => {
  const draw = (run) => spawnSync(eddy, ["diagram", run, "-o", "-"], { encoding: "utf8" }).stdout;
  const invalid = wrong("broadcast", "--nemesis", "partition", "--nemesis-interval", "1");
  assert.ok(draw(invalid) === textOf(invalid, "messages.svg"));
  assert.match(draw(wrong("echo", "--env", "CRASH=3")), />3\.000 s, aborted: node n\d crashed/);
});

const crowded = () => simulate("lin-kv", "--node-count", "5", "--concurrency", "100", "--rate", "200", "--time-limit", "2", "--latency", "10",
  "--fault", "pause n0 1..1.5", "--fault", "pause n1 1..1.6");

test("among a hundred clients a node is in view", { skip }, async () => {
  for (const options of [{}, PHONE]) {
    const page = await open(crowded(), options);
    assert.match(await page.value("document.querySelector('.lanes span').textContent"), /^n0 (to n\d of 5 nodes are|of 5 nodes is) in view$/);
    await page.close();
  }
});

test("labels of faults that begin together stand apart", { skip }, async () => {
  const page = await open(crowded(), { fragment: "#fault-0" });
  for (const [isAcross, axis] of [[false, "y"], [true, "x"]]) {
    await page.value(`(${explorer}.setAcross(${isAcross}), ${explorer}.lookAt(1e6))`);
    const [first, second] = (await drawnTexts(page)).filter(({ text }) => text.startsWith("pause"));
    assert.ok(Math.abs(first[axis] - second[axis]) >= (isAcross ? 48 : 12));
  }
  await page.close();
});

test("a compare-and-set that finds another value is not red", { skip }, async () => {
  const page = await open(simulate("lin-kv", "--node-count", "1", "--concurrency", "2", "--time-limit", "1", "--rate", "20"));
  assert.ok(await page.value(`${explorer}.diagram.boxes.some((box) => ${explorer}.run.operations[box.operation].outcome === "fail")`));
  assert.equal(await page.value(`${explorer}.svg().includes(${explorer}.palette.fail) || document.querySelector(".operations .fail") !== null`), false);
  await page.close();
});

test("the lines of a talkative node are counted, and drawn on demand", { skip }, async () => {
  const page = await open(wrong("echo", "--env", "TALK=1"));
  await page.value(`${explorer}.show(null)`);
  await page.frame();
  const dots = () => page.value(`${explorer}.diagram.dots.length`);
  assert.equal(await dots(), 0);
  assert.match(await page.value("document.querySelector('#walk').innerText"), /\d of [\d,]+ log lines shown/);
  await page.value("Array.from(document.querySelectorAll('.toolbar label')).find((label) => label.textContent === 'All log lines').click()");
  await page.frame();
  assert.ok(await dots() > 0);
  await page.close();
});

test("transactions are written as their steps", { skip }, async () => {
  const page = await open(wrong("txn-list-append"));
  await page.value(`${explorer}.visit(${explorer}.run.operations.find(({ result }) => /append/.test(result)).invoke)`);
  const text = await page.value("document.querySelector('#walk aside').innerText");
  assert.match(text, /append \d+ \d+/);
  assert.doesNotMatch(text, /\["/);
  await page.close();
});

test("comparisons and grades are no wider than a telephone", { skip }, async () => {
  const folder = join(store, "narrow");
  const runs = [[], ["--nemesis", "loss", "--nemesis-interval", "1"]].map((flags) => wrong("broadcast", ...flags));
  spawnSync(eddy, ["compare", ...runs, "--store", store]);
  writeFileSync(join(store, "plan.json"), JSON.stringify({ name: "Distributed_systems_first_assignment", challenges: [{ challenge: "1", points: 10 }], runs: 1 }));
  spawnSync(eddy, ["grade", join(store, "plan.json"), "--bin", join(here, "wrong.py"), "--output", folder, "--", "echo"]);
  for (const path of [join(store, "compare.html"), join(folder, "submission", "grade.html")]) {
    const page = await browser.open(path, PHONE);
    assert.deepEqual(await page.value("[document.querySelector('table') !== null, document.documentElement.scrollWidth]"), [true, PHONE.width], path);
    await page.close();
  }
});
