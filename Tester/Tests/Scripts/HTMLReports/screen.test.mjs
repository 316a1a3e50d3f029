// The first screen of a failure's report, and the way from there to everything else.

import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { test } from "node:test";
import { eddy, here, linesOf, root, run, simulate, store, wrong } from "./eddy.mjs";
import { explorer, open, skip } from "./session.mjs";

const SCREEN = { width: 1400, height: 900 };
const PHONE = { width: 390, height: 844 };

const flood = () => simulate("broadcast", "--bin", join(root, "Examples/BuggyNodes/flood.py"), "--node-count", "5", "--rate", "10",
  "--time-limit", "4", "--latency", "100", "--nemesis", "partition", "--nemesis-interval", "1");
const counter = (...flags) => run("simulate", "-w", "g-counter", "--bin", join(here, "maximum.py"), "--node-count", "3", "--time-limit", "3",
  "--seed", "1", ...flags);
const raft = () => simulate("lin-kv", "--bin", join(root, "Tester/Tests/Scripts/RaftLab/reference.py"), "--node-count", "3", "--time-limit", "4",
  "--concurrency", "2n", "--rate", "60", "--latency", "5", "--fault", "on commit#25: partition follower|others for 1.5", "--", "no-log-check");
const deposits = (...flags) => run("simulate", join(root, "Examples", "Deposits"), ...flags);
const talkative = () => wrong("echo", "--env", "TALK=1");

/** Whether an element is drawn, and lies wholly within the window. */
const isOnScreen = (page, selector) => page.value(`(() => { const box = document.querySelector(${JSON.stringify(selector)})?.getBoundingClientRect();
  return box?.height > 0 && box.top >= -1 && box.left >= -1 && box.bottom <= innerHeight + 1 && box.right <= innerWidth + 1; })()`);
const openTab = (page) => page.value("document.querySelector('nav [aria-current]').hash");
const drawnTexts = (page) => page.value(`Array.from(new DOMParser().parseFromString(${explorer}.svg(), "image/svg+xml").querySelectorAll("text"),
  (text) => text.textContent)`);

const FAILURES = {
  workload: flood,
  transactions: () => wrong("txn-list-append"),
  raft,
  aborted: () => wrong("echo", "--env", "CRASH=3"),
  suite: () => deposits("--suite", "api: python3 -m unittest", "--seed", "3"),
  command: () => deposits("--run", "api: python3 -m unittest", "--fault", "kill ledger 0..60", "--seed", "3"),
};

for (const [name, failing] of Object.entries(FAILURES)) {
  test(`the verdict, the example, the diagram and the log fit one screen: ${name}`, { skip }, async () => {
    const page = await open(failing(), SCREEN);
    assert.deepEqual(await page.value("[document.documentElement.scrollWidth, document.documentElement.scrollHeight]"), [1400, 900]);
    for (const selector of [".verdict", ".first-failure p", ".diagram-canvas", "nav"]) assert.ok(await isOnScreen(page, selector), selector);
    if (await page.value(`${explorer}.log !== null`)) assert.ok(await isOnScreen(page, "#merged-log"));
    assert.ok(await page.value(`${explorer}.canvas.clientHeight`) > 300);
    await page.close(`screen-${name}`);
  });
}

test("long causes and explanations push nothing off the screen", { skip }, async () => {
  const page = await open(flood(), SCREEN);
  await page.value(`document.querySelectorAll(".cause p, #account-0 li").forEach((each) => each.append(" and so on".repeat(2000)))`);
  for (const selector of [".verdict", ".causes", ".first-failure p", ".diagram-canvas"]) assert.ok(await isOnScreen(page, selector), selector);
  await page.close();
});

test("an imported history has its explanation beside its figure", { skip }, async () => {
  const output = join(store, "imported");
  spawnSync(eddy, ["check", join(wrong("lin-kv"), "history.jsonl"), "-w", "lin-kv", "--output", output]);
  const page = await open(output, SCREEN);
  for (const selector of [".first-failure p", ".anomaly figure"]) assert.ok(await isOnScreen(page, selector), selector);
  await page.value("document.querySelector('#account-0 a').click()");
  await page.frame();
  await page.frame();
  assert.equal(await openTab(page), "#diagram");
  assert.ok(await page.value(`${explorer}.diagram.boxes.some(({ isSelected }) => isSelected)`));
  await page.close("screen-imported");
});

test("a lost message names its destination, and only the fault that lost it is drawn", { skip }, async () => {
  const page = await open(flood(), SCREEN);
  const destinations = await page.value(`(({ run, diagram }) => diagram.arrows.filter(({ isDrop }) => isDrop)
    .map(({ message }) => run.laneName(run.to[message])))(${explorer})`);
  const texts = await drawnTexts(page);
  assert.ok(destinations.length > 0 && destinations.every((name) => texts.includes(`to ${name}`)), `${texts}`);
  assert.equal(texts.filter((text) => text.startsWith("partition")).length, 1);
  // A link to another fault shows the whole run.
  await page.value(`location.hash = "fault-" + ${explorer}.filter.story.irrelevantFaults[0]`);
  await page.frame();
  assert.ok(await page.value(`${explorer}.filter.faults.length`) > 1);
  await page.close();
});

test("a counter shows where its values diverge, without the faults that it does not need", { skip }, async () => {
  const page = await open(counter("--rate", "50", "--nemesis", "partition", "--nemesis-interval", "1"), SCREEN);
  assert.deepEqual(await page.value(`[${explorer}.run.faults.length > 0, ${explorer}.filter.faults]`), [true, []]);
  assert.ok(await isOnScreen(page, ".divergence"));
  const text = await page.value("document.querySelector('.divergence p').textContent");
  const [, value, sum, entry] = /returned (\d+) instead of (\d+) \(operation (\d+)\)/.exec(text).map(Number);
  const history = linesOf(counter("--rate", "50", "--nemesis", "partition", "--nemesis-interval", "1"), "history.jsonl");
  const adds = history.slice(0, entry).filter(({ type, f }) => type === "ok" && f === "add");
  assert.deepEqual([value, sum], [history[entry].value, adds.reduce((total, add) => total + add.value, 0)]);
  assert.ok((await drawnTexts(page)).some((each) => each.startsWith("total ")));
  await page.close("screen-counter");
});

test("a small run shows all its operations, and its gossip without the repetitions", { skip }, async () => {
  const page = await open(counter("--rate", "10", "--operations", "17"), SCREEN);
  assert.ok(await page.value(`${explorer}.diagram.boxes.length === ${explorer}.run.totalOperations`));
  const gossip = (await drawnTexts(page)).filter((text) => text.startsWith("total "));
  assert.ok(new Set(gossip).size > 1 && gossip.length < 30, `${gossip}`);
  await page.close("screen-small");
});

test("the log follows the selection, and the diagram stays where it is", { skip }, async () => {
  const page = await open(talkative(), SCREEN);
  const box = () => page.value(`JSON.stringify(${explorer}.canvas.getBoundingClientRect())`);
  await page.value(`${explorer}.show(null)`);
  await page.frame();
  const [before, rows] = [await box(), []];
  for (const part of [0.1, 0.9]) {
    await page.value(`(({ run, log }) => ${explorer}.visit(run.operations.find(({ invoke }) =>
      run.time[invoke] >= Math.max(1, log.rows[Math.floor(${part} * log.rows.length)].time - 1000)).invoke))(${explorer})`);
    await page.frame();
    for (const selector of ["#merged-log .current", ".details", ".verdict"]) assert.ok(await isOnScreen(page, selector), selector);
    rows.push(await page.value(`${explorer}.log.rows.findIndex(({ row }) => row.matches(".current"))`));
  }
  assert.ok(rows[0] < rows[1], `${rows}`);
  assert.equal(await box(), before);
  await page.close("screen-selection");
});

for (const [name, options] of Object.entries({ screen: SCREEN, phone: PHONE })) {
  test(`a link opens the tab that holds its target: ${name}`, { skip }, async () => {
    const page = await open(flood(), { ...options, fragment: "#options" });
    assert.ok(await isOnScreen(page, "#options + dl dt"));
    const links = [["op-2", "#diagram", ".diagram-canvas"], ["anomalies", "#anomalies", ".anomaly h3"], ["story-1", "#diagram", ".diagram-canvas"]];
    for (const [fragment, tab, selector] of links) {
      await page.value(`location.hash = "${fragment}"`);
      await page.frame();
      assert.deepEqual([await openTab(page), await isOnScreen(page, selector)], [tab, true], fragment);
    }
    await page.close(`tabs-${name}`);
  });
}

test("the keyboard reaches the diagram, the menus and the tabs", { skip }, async () => {
  const page = await open(flood(), SCREEN);
  const press = async (key, windowsVirtualKeyCode, text) => {
    for (const type of ["keyDown", "keyUp"]) await page.send("Input.dispatchKeyEvent", { type, key, windowsVirtualKeyCode, text });
    await page.frame();
  };
  const tabTo = async (selector) => {
    for (let count = 0; !await page.value(`document.activeElement.matches("${selector}")`); count += 1) {
      assert.ok(count < 60, selector);
      await press("Tab", 9);
    }
  };
  await tabTo(".menu summary");
  await press("Enter", 13, "\r");
  assert.ok(await isOnScreen(page, ".menu[open] > div"));
  await press("Escape", 27);
  assert.equal(await page.value("document.querySelector('.menu[open]')"), null);
  await tabTo(".diagram-canvas");
  await page.press("j");
  assert.ok(await isOnScreen(page, ".details h3"));
  await tabTo("nav [href='#anomalies']");
  await press("Enter", 13, "\r");
  assert.equal(await openTab(page), "#anomalies");
  await page.close();
});

test("on paper and without scripts, no section is hidden", { skip }, async () => {
  const page = await open(talkative(), SCREEN);
  const hidden = () => page.value("Array.from(document.querySelectorAll('section')).filter((each) => each.offsetHeight === 0).length");
  assert.ok(await hidden() > 0);
  await page.send("Emulation.setEmulatedMedia", { media: "print" });
  assert.equal(await hidden(), 0);
  await page.send("Emulation.setEmulatedMedia", { media: "screen" });
  await page.send("Emulation.setScriptExecutionDisabled", { value: true });
  await page.reload();
  assert.equal(await hidden(), 0);
  await page.close("no-script");
});
