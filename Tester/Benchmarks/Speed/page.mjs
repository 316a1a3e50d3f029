// Measures a run's HTML report in headless Chromium, and writes Tester/Benchmarks/Speed/Results/page.md: size, time to open, and frames while the
// view moves. No graphics card is used: the browser draws with the processor. Times are medians and 95th percentiles.
//
// Run it with `make page-figures`, which builds what it needs.

import { execFileSync } from "node:child_process";
import { mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { Browser } from "../../Tests/Scripts/HTMLReports/browser.mjs";

const root = join(dirname(fileURLToPath(import.meta.url)), "..", "..", "..");
const eddy = join(root, ".build", "release", "eddy");
const FRAMES = 90;
const ROUNDS = 5;

const RUNS = {
  "25 nodes, 2,000 operations": ["--rate", "100", "--time-limit", "20"],
  "25 nodes, 7,000 operations, `--direct`": ["--rate", "100", "--time-limit", "70", "--", "--direct"],
};

// In the page: the time from one frame to the next, in milliseconds, while `step` moves the view.
const MEASURE = `async (name) => {
  const e = window.eddyExplorer, v = e.view;
  const steps = {
    "zooming on the whole run": [() => v.show(v.layout.start, v.layout.end), (i) => v.zoom(i % 2 ? 1.02 : 0.98, (v.from + v.to) / 2)],
    "scrolling with 5% of the run in view": [() => v.show(v.layout.start, v.layout.start + (v.layout.end - v.layout.start) / 20), () => { v.top += 8 / v.scale; v.clamp(); }],
    "scrubbing through time": [() => v.show(v.layout.start, v.layout.start + 100), (i) => e.lookAt(e.run.time[2000 + 3 * i])],
  };
  const [prepare, step] = steps[name];
  prepare();
  const frames = [];
  let last = performance.now();
  for (let i = 0; i < ${FRAMES}; i += 1) {
    step(i);
    e.schedule();
    await new Promise((done) => requestAnimationFrame(done));
    frames.push(performance.now() - last);
    last = performance.now();
  }
  return frames.slice(5);
}`;

const quantile = (values, part) => [...values].sort((a, b) => a - b)[Math.floor(part * (values.length - 1))];

async function measure(browser, path) {
  const loads = [];
  let frames;
  for (let round = 0; round < ROUNDS; round += 1) {
    const page = await browser.open(path, { width: 1280, height: 900 });
    loads.push(await page.value("performance.getEntriesByType('navigation')[0].loadEventEnd"));
    if (round === ROUNDS - 1) {
      frames = {};
      for (const name of ["zooming on the whole run", "scrolling with 5% of the run in view", "scrubbing through time"]) {
        frames[name] = await page.value(`(${MEASURE})("${name}")`);
      }
      frames.messages = await page.value("window.eddyExplorer.run.messageCount");
    }
    await page.close();
  }
  return { load: quantile(loads, 0.5), frames };
}

const lines = [
  "# HTML report performance",
  "",
  "`make page-figures` writes this page. Each row measures the HTML report of a broadcast run with 100 ms between nodes",
  "and seed 1. The browser is headless Chromium at 1280 by 900 pixels, without a GPU.",
  "",
  "The last three columns give the median time per frame, with the 95th percentile in parentheses. A frame time of",
  "16.7 ms equals 60 frames per second.",
  "",
];
const names = ["zooming on the whole run", "scrolling with 5% of the run in view", "scrubbing through time"];
lines.push(`| run | messages | size | load time | ${names.join(" | ")} |`);
lines.push(`| ${Array(4 + names.length).fill("---").join(" | ")} |`);
const browser = await Browser.start();
for (const [name, flags] of Object.entries(RUNS)) {
  const store = mkdtempSync(join(tmpdir(), "eddy-page-"));
  execFileSync(eddy, ["simulate", "-w", "broadcast", "--node-count", "25", "--latency", "100", "--seed", "1", "--store", store, ...flags], { stdio: "pipe" });
  const folder = join(store, "broadcast");
  const path = join(folder, readdirSync(folder).filter((entry) => /^\d/.test(entry))[0], "index.html");
  const { load, frames } = await measure(browser, path);
  const times = names.map((each) => `${quantile(frames[each], 0.5).toFixed(1)} ms (${quantile(frames[each], 0.95).toFixed(1)} ms)`);
  lines.push(`| ${name} | ${frames.messages.toLocaleString("en-US")} | ${(statSync(path).size / 1e6).toFixed(2)} MB | ${Math.round(load)} ms | ${times.join(" | ")} |`);
  rmSync(store, { recursive: true });
}
await browser.close();
console.log(lines.join("\n"));
writeFileSync(join(root, "Tester", "Benchmarks", "Speed", "Results", "page.md"), `${lines.join("\n")}\n`);
