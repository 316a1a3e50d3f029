// The page of a run in a real browser, where there is one: the runs of `wrong.py` for each workload, and one of Eddy's own
// nodes, which offer their state.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFileSync, readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { contrastProblems, nameProblems } from "./accessibility.mjs";
import { anomaliesIn, eddy, here, linesOf, root, simulate, store, wrong } from "./eddy.mjs";
import { browser, explorer, open, skip } from "./session.mjs";

const healthy = () => simulate("broadcast", "--node-count", "5", "--time-limit", "5", "--rate", "20", "--latency", "50", "--nemesis",
  "partition", "--nemesis-interval", "1");

const heading = "document.querySelector('#walk aside h3')?.textContent";
const selected = `${explorer}.selection && ${explorer}.selection.kind`;
const isCursorInView = `(() => { const e = ${explorer}; const at = e.view.layout.position[e.cursor]; return at >= e.view.from && at <= e.view.to; })()`;

const WORKLOADS = ["echo", "unique-ids", "broadcast", "g-set", "g-counter", "pn-counter", "kafka", "txn-rw-register", "lin-kv", "txn-list-append"];

for (const workload of WORKLOADS) {
  test(`${workload}: a failing run's page opens, and its anomaly's links lead to the right place`, { skip }, async () => {
    const run = wrong(workload);
    const page = await open(run);
    assert.equal(await page.value("document.querySelector('.verdict').textContent"), "Invalid");
    const links = await page.value("Array.from(document.querySelectorAll('.first-failure a, .anomaly a'), (link) => link.getAttribute('href'))");
    assert.ok(links.length > 0, "the anomalies have links");

    // It opens with what explains the first anomaly, and with nothing else.
    const first = JSON.parse(readFileSync(join(run, "results.json"), "utf8"));
    const proof = anomaliesIn(first)[0].examples[0].operations;
    const opened = await page.value(`(() => { const { run, filter, view } = ${explorer};
      return { proof: ${JSON.stringify(proof)}.map((entry) => filter.operation[run.operationOfEntry.get(entry)]), shown: filter.shown,
        focus: view.layout.position[filter.story.focus] >= view.from && view.layout.position[filter.story.focus] <= view.to }; })()`);
    assert.deepEqual(opened.proof, proof.map(() => true));
    assert.ok(opened.focus && opened.shown > 0, `${opened.shown} messages`);
    const history = readFileSync(join(run, "history.jsonl"), "utf8").trim().split("\n").map((line) => JSON.parse(line));
    for (const link of [...new Set(links)].filter((each) => !each.startsWith("#story")).slice(0, 8)) {
      await page.value(`document.querySelector(':is(.first-failure, .anomaly) a[href="${link}"]').click()`);
      await page.frame();
      const [, kind, number] = /^#(op|m|fault)-(\d+)$/.exec(link);
      assert.match(await page.value(heading), { op: /^Operation / , m: new RegExp(`^Message ${number}:`), fault: new RegExp(`^Fault ${number}:`) }[kind]);
      if (kind === "fault") continue;
      assert.ok(await page.value(isCursorInView), `${link} is in view`);
      if (kind === "op") {
        const time = Math.floor(history[Number(number)].time / 1000);
        const span = await page.value(`(() => { const { run, selection } = ${explorer}; const o = run.operations[selection.index];
          return [run.time[o.invoke], o.complete < 0 ? -1 : run.time[o.complete]]; })()`);
        assert.ok(span.includes(time), `${link} is the operation with an entry at ${time} µs, not ${span}`);
      }
    }
    await page.close(`failing-${workload}`);
  });
}

test("an operation that proves an anomaly stands with its result, and each account leads to its story", { skip }, async () => {
  const page = await open(wrong("g-counter"), { fragment: "#anomalies" });
  const rows = await page.value("Array.from(document.querySelectorAll('.entries tr'), (row) => row.innerText)");
  assert.match(rows[1], /read\s+ok \d+$/);
  const last = await page.value("document.querySelectorAll('a[href^=\"#story\"]').length - 1");
  await page.value(`document.querySelector('a[href="#story-${last}"]').click()`);
  await page.frame();
  assert.ok(await page.value(`${explorer}.filter.story === ${explorer}.run.stories[${last}]`));
  const account = await page.value(`document.querySelector('#account-${last} p').textContent`);
  assert.ok((await page.value("document.querySelector('header').textContent")).includes(account));
  // Also a second time.
  await page.value(`(${explorer}.show(null), document.querySelector('a[href="#story-${last}"]').click())`);
  assert.ok(await page.value(`${explorer}.filter.story === ${explorer}.run.stories[${last}]`));
  // A link to what the story lacks shows the whole run.
  await page.value("location.hash = 'm-30'");
  await page.frame();
  assert.equal(await page.value(`${explorer}.filter.story`), null);
  assert.match(await page.value(heading), /^Message 30:/);
  await page.close();
});

test("operations are found by words, and each leads to its place", { skip }, async () => {
  const page = await open(healthy());
  const list = "Array.from(document.querySelectorAll('.operations button'), (each) => each.textContent)";
  const all = await page.value(`${explorer}.run.operations.length`);
  assert.equal((await page.value(list)).length, Math.min(100, all));
  const search = (text) => page.value(`(() => { const input = document.querySelector('#walk-operation'); input.value = ${JSON.stringify(text)};
    input.dispatchEvent(new Event('input')); })()`);
  await search("broadcast 7 OK");
  const found = await page.value(list);
  assert.equal(found.length, 1);
  assert.match(found[0], /^\d+–\d+ broadcast 7\b/);
  await page.value("document.querySelector('.operations button').click()");
  assert.match(await page.value(heading), /broadcast 7$/);
  assert.ok(await page.value(isCursorInView));
  await search("nothing like this");
  assert.match(await page.value("document.querySelector('.finder p').textContent"), /^0 of/);
  await page.close();
});

test("of many nodes the page says which are in view, and shows the others", { skip }, async () => {
  const few = await open(healthy());
  assert.equal(await few.value("document.querySelector('.lanes').hidden"), true);
  await few.close();
  const page = await open(simulate("broadcast", "--node-count", "25", "--time-limit", "2", "--rate", "20"));
  await page.value(`${explorer}.show(null)`);
  await page.frame();
  const note = "document.querySelector('.lanes span').textContent";
  assert.match(await page.value(note), /^n0 to n\d+ of 25 nodes are in view$/);
  const arrows = "Array.from(document.querySelectorAll('.lanes button'), (arrow) => arrow.disabled)";
  assert.deepEqual(await page.value(arrows), [true, false]);
  for (let turn = 0; turn < 25; turn += 1) await page.value("document.querySelector('.lanes button:last-child').click()");
  await page.frame();
  assert.match(await page.value(note), /to n24 of 25 nodes are in view$/);
  assert.deepEqual(await page.value(arrows), [false, true]);
  await page.close();
});

test("the report of the README's broadcast is small, starts with the diagram, and has the bodies as sent", { skip }, async () => {
  const run = simulate("broadcast", "--node-count", "25", "--rate", "100", "--latency", "100", "--time-limit", "20");
  const { size } = statSync(join(run, "index.html"));
  assert.ok(size < 1.2 * 2 ** 20, `${size} bytes`);
  const page = await open(run);
  assert.deepEqual(await page.value("Array.from(document.querySelectorAll('nav a'), (each) => each.hash).slice(0, 2)"), ["#diagram", "#values"]);
  assert.match(await page.value("document.querySelector('#values ~ .note').textContent"), /time until stable/);
  const sent = new Map(linesOf(run, "messages.jsonl").map(({ id, message }) => [id, JSON.stringify(message.body)]));
  const bodies = await page.value(`Array.from(${explorer}.run.number, (id, index) => [id, ${explorer}.run.bodyOf(index)]).filter(([, body]) => body)`);
  assert.ok(bodies.length > 1500, `${bodies.length} bodies`);
  for (const [id, body] of bodies) assert.ok([sent.get(id), sent.get(id).replace(/^(.{400}).+/, "$1…")].includes(body), body);
  await page.close("first-command");
});

test("the diagram of the README's broadcast opens on one value that reaches all nodes", { skip }, async () => {
  const run = simulate("broadcast", "--node-count", "25", "--rate", "100", "--latency", "100", "--time-limit", "20");
  const page = await open(run);
  const heading = await page.value("document.querySelector('.story').textContent");
  assert.match(heading, /^How value \d+ reached all nodes/);
  const value = Number(/\d+/.exec(heading)[0]);
  const ids = await page.value(`${explorer}.diagram.arrows.map(({ message }) => ${explorer}.run.number[message])`);
  const drawn = linesOf(run, "messages.jsonl").filter(({ id, dest }) => ids.includes(id) && dest.startsWith("n"));
  assert.deepEqual([drawn.length, new Set(drawn.map(({ dest }) => dest)).size], [25, 25]);
  for (const { message: { body } } of drawn) assert.ok(body.message === value || body.entries.some((row) => row.includes(value, 3)));
  assert.ok((await page.value(`${explorer}.svg()`)).includes(`gossip with ${value}`));
  assert.equal(await page.value(`${explorer}.filter.mark.some(Boolean)`), false);
  assert.equal(await page.value("document.querySelector('.lanes').hidden"), true);
  await page.close();
});

test("the first screen shows a value's whole route", { skip }, async () => {
  const run = simulate("broadcast", "--node-count", "25", "--rate", "100", "--latency", "100", "--time-limit", "3");
  const page = await open(run, { width: 1200, height: 800 });
  const bottom = await page.value(`${explorer}.canvas.getBoundingClientRect().top + Math.max(...${explorer}.diagram.arrows.map(({ y2 }) => y2))`);
  assert.ok(bottom > 0 && bottom < 800, `${bottom}`);
  await page.close();
});

test("write skew is not explained by later copies of a value", { skip }, async () => {
  const run = simulate("txn-list-append", "--bin", join(root, "Examples/BuggyNodes/txn.py"), "--consistency-models", "serializable",
    "--node-count", "3", "--concurrency", "2", "--rate", "5", "--time-limit", "4", "--latency", "100", "--receivers", "independent",
    "--key-count", "2", "--max-txn-length", "2", "--seed", "24");
  const page = await open(run);
  const account = await page.value("document.querySelector('header').textContent");
  assert.match(account, /G2-item/);
  assert.doesNotMatch(account, /last steps/);
  await page.close();
});

test("a fault that the account names stands out", { skip }, async () => {
  const page = await open(simulate("broadcast", "--bin", join(root, "Examples/BuggyNodes/flood.py"), "--node-count", "3", "--rate", "3",
    "--time-limit", "2", "--latency", "100", "--nemesis", "partition", "--partitions", "one", "--nemesis-interval", "2"));
  assert.deepEqual(await page.value(`Array.from(${explorer}.named)`), [0]);
  const outlined = `${explorer}.svg().includes('stroke-width="3"')`;
  assert.equal(await page.value(outlined), true);
  await page.value(`${explorer}.show(null)`);
  assert.equal(await page.value(outlined), false);
  await page.close("named-fault");
});

test("scrubbing shows the states that the run has recorded", { skip }, async () => {
  const run = healthy();
  const page = await open(run);
  const states = ["{}", "{}", "{}", "{}", "{}"].map(() => Buffer.alloc(0));
  const rows = readFileSync(join(run, "states.jsonl"), "utf8").trim().split("\n").map((line) => JSON.parse(line));
  assert.ok(rows.length > 100);
  let next = 0;
  for (const instant of [0.5, 1.25, 3, 2, 5].sort()) {
    for (; next < rows.length && rows[next].time < (Math.floor(instant * 1e6) + 1) * 1000; next += 1) {
      const { node, prefix, suffix, middle } = rows[next];
      const old = states[node];
      states[node] = Buffer.concat([old.subarray(0, prefix), Buffer.from(middle), old.subarray(old.length - suffix)]);
    }
    await page.value(`${explorer}.lookAt(${instant * 1e6})`);
    const shown = await page.value(`${explorer}.run.nodes.map((_, node) => ${explorer}.statePanel.states.at(node, ${instant * 1e6}).members)`);
    assert.deepEqual(shown, states.map((state) => JSON.parse(state.toString())));
    const table = await page.value("document.querySelector('.states').textContent");
    for (const name of ["n0", "n4"]) assert.ok(table.includes(name));
  }
  await page.close("states");
});

test("filters, keys and causes work without a mouse", { skip }, async () => {
  const page = await open(wrong("broadcast"));
  await page.value(`${explorer}.show(null)`);
  const shown = () => page.value(`${explorer}.filter.shown`);
  const all = await shown();
  await page.value("document.querySelector('#walk-value').focus()");
  await page.press("1");
  const some = await shown();
  assert.ok(some > 0 && some < all, `${some} of ${all}`);
  await page.press("Backspace");
  assert.equal(await page.value("(() => { const input = document.querySelector('#walk-value'); input.value = ''; input.dispatchEvent(new Event('input')); return document.activeElement.id; })()"), "walk-value");
  assert.equal(await shown(), all);

  await page.value("document.querySelector('.diagram-canvas').focus()");
  await page.press("j");
  assert.notEqual(await page.value(selected), null);
  const first = await page.value(`${explorer}.cursor`);
  await page.press("j");
  assert.ok(await page.value(`${explorer}.cursor`) > first);
  await page.press("k");
  assert.equal(await page.value(`${explorer}.cursor`), first);
  // Along a message and back.
  await page.value(`${explorer}.visit(${explorer}.run.send[5])`);
  await page.press("]");
  assert.equal(await page.value(`${explorer}.run.kind[${explorer}.cursor]`), 0);
  await page.press("[");
  assert.equal(await page.value(`${explorer}.cursor`), await page.value(`${explorer}.run.send[5]`));
  assert.match(await page.value("document.querySelector('.status').textContent"), /sends message/);
  const before = await page.value(`${explorer}.view.scale`);
  await page.press("+");
  assert.ok(await page.value(`${explorer}.view.scale`) > before);
  await page.press("0");
  assert.ok(await page.value(`${explorer}.view.from <= ${explorer}.view.layout.start && ${explorer}.view.to >= ${explorer}.view.layout.end - 1e-6`));
  await page.press("Escape");
  assert.equal(await page.value(`${explorer}.selection`), null);
  await page.press("/");
  assert.equal(await page.value("document.activeElement.id"), "walk-value");
  await page.close();
});

test("a click selects what is under it, and the address names it", { skip }, async () => {
  const page = await open(wrong("broadcast"));
  await page.value("document.querySelector('.diagram-canvas').scrollIntoView({ block: 'center' })");
  await page.frame();
  const [x, y, message] = await page.value(`(() => { const e = ${explorer}; const box = e.canvas.getBoundingClientRect();
    const arrow = e.diagram.arrows.find((each) => Math.hypot(each.x2 - each.x1, each.y2 - each.y1) > 60 && each.y1 > 60 && each.y2 < e.view.height);
    return [box.left + (arrow.x1 * 2 + arrow.x2) / 3, box.top + (arrow.y1 * 2 + arrow.y2) / 3, arrow.message]; })()`);
  await page.click(x, y);
  assert.equal(await page.value(selected), "message");
  assert.equal(await page.value("location.hash"), `#m-${await page.value(`${explorer}.run.number[${message}]`)}`);
  await page.value("history.back()");
  await page.close();
});

test("the layouts, directions and exports are drawn", { skip }, async () => {
  const page = await open(healthy());
  for (const [isCompact, isAcross] of [[false, false], [false, true], [true, true], [true, false]]) {
    await page.value(`(${explorer}.setCompact(${isCompact}), ${explorer}.setAcross(${isAcross}), ${explorer}.draw(), 0)`);
    assert.ok(await page.value(`${explorer}.diagram.arrows.length`) > 0);
  }
  // Each drawn message is in the SVG, which parses.
  const kinds = await page.value(`(() => { const e = ${explorer}; const surface = e.svg();
    const parsed = new DOMParser().parseFromString(surface, "image/svg+xml");
    return [parsed.querySelector("parsererror")?.textContent ?? "", parsed.querySelectorAll("path, rect, text").length]; })()`);
  assert.equal(kinds[0], "");
  assert.ok(kinds[1] > 20);
  await page.close("across");
});

test("a page without scripts has a picture, and says what it lacks", { skip }, async () => {
  const page = await browser.open(join(wrong("broadcast"), "index.html"));
  await page.send("Emulation.setScriptExecutionDisabled", { value: true });
  await page.reload();
  const { root: document } = await page.send("DOM.getDocument", { depth: -1 });
  const { nodeId } = await page.send("DOM.querySelector", { nodeId: document.nodeId, selector: "svg.lamport" });
  assert.notEqual(nodeId, 0);
  await page.close();
});

for (const [name, options] of Object.entries({
  light: {}, dark: { dark: true }, phone: { width: 360, height: 740 }, "4K": { width: 3840, height: 2160 } })) {
  test(`everybody can use it: ${name}`, { skip }, async () => {
    const page = await open(wrong("broadcast", "--nemesis", "partition", "--nemesis-interval", "2"), { ...options, fragment: "#m-30" });
    for (const tab of await page.value("Array.from(document.querySelectorAll('nav a'), (link) => link.hash).reverse()")) {
      await page.value(`location.hash = "${tab}"`);
      await page.frame();
      assert.deepEqual(await nameProblems(page), [], tab);
      assert.deepEqual(await contrastProblems(page), [], tab);
      assert.ok(await page.value("document.documentElement.scrollWidth <= innerWidth"), `${tab} is no wider than the window`);
    }
    await page.close(name);
  });
}

test("what a hostile node prints never runs", { skip }, async () => {
  const run = wrong("echo", "--env", "HOSTILE=1");
  // Lines of a megabyte do not make a page of many.
  assert.ok(statSync(join(run, "index.html")).size < 1_500_000);
  const page = await open(run);
  assert.equal(await page.value("typeof window.attacked"), "undefined");
  assert.equal(await page.value("document.querySelectorAll('img, iframe, object, svg script').length"), 0);
  assert.equal(await page.value("document.querySelectorAll('script').length"), 2);
  // Everything is looked at once, so that each text is shown.
  await page.value(`(() => { for (let event = 0; event < ${explorer}.run.eventCount; event += 7) ${explorer}.visit(event); })()`);
  assert.doesNotMatch(await page.value("document.body.innerText"), /[\u202e\u0007]/);
  const svg = await page.value(`new DOMParser().parseFromString(${explorer}.svg(), "image/svg+xml").querySelectorAll("parsererror, script").length`);
  assert.equal(svg, 0);
  await page.close("hostile");
});

test("the checks of names and contrast find what is planted", { skip }, async () => {
  const page = await browser.open(join(wrong("echo"), "index.html"));
  await page.value(`(() => { const button = document.createElement("button"); button.id = "planted"; document.querySelector("main").append(button);
    const pale = document.createElement("p"); pale.textContent = "pale"; pale.style.color = "#bbb"; document.querySelector("main").append(pale); })()`);
  assert.equal((await nameProblems(page)).length, 1);
  assert.equal((await contrastProblems(page)).length, 1);
  await page.close();
});

test("the list of runs is sorted by its columns, and two runs are compared", { skip }, async () => {
  const folder = join(store, "list");
  for (const [workload, seed] of [["echo", "3"], ["broadcast", "12"], ["echo", "12"]]) {
    execFileSync(eddy, ["simulate", "-w", workload, "--node-count", "3", "--time-limit", "1", "--seed", seed, "--store", folder], { stdio: "pipe" });
  }
  const page = await browser.open(join(folder, "index.html"));
  const column = (number) => page.value(`Array.from(document.querySelectorAll("tbody tr"), (row) => row.cells[${number}].textContent)`);
  const press = (number) => page.value(`document.querySelectorAll("th button")[${number}].click()`);
  await press(4);
  assert.deepEqual(await column(4), ["3", "12", "12"], "numbers are sorted as numbers");
  assert.equal(await page.value(`document.querySelectorAll("th")[4].getAttribute("aria-sort")`), "ascending");
  await press(4);
  assert.deepEqual(await column(4), ["12", "12", "3"]);
  await press(1);
  assert.deepEqual(await column(1), ["broadcast", "echo", "echo"]);
  assert.deepEqual([await nameProblems(page), await contrastProblems(page), page.problems], [[], [], []]);
  await page.close();

  const runs = readdirSync(join(folder, "echo")).filter((name) => /^\d/.test(name)).map((name) => join(folder, "echo", name));
  execFileSync(eddy, ["compare", ...runs, "--store", folder], { stdio: "pipe" });
  const comparison = await browser.open(join(folder, "compare.html"));
  assert.equal(await comparison.value("document.querySelectorAll('svg.lamport').length"), 2);
  assert.deepEqual([await nameProblems(comparison), await contrastProblems(comparison), comparison.problems], [[], [], []]);
  await comparison.close();
});
