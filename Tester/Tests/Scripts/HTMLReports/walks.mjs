// Regenerates the screenshots of docs/tutorials/read-a-report.md by running the tutorial's commands.
//
// `make page-walks` calls this script. Set EDDY to use another binary than the release build. The script fails if a
// run does not print the verdict that the tutorial quotes.

import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { Browser } from "./browser.mjs";

const root = join(dirname(fileURLToPath(import.meta.url)), "..", "..", "..", "..");
const text = readFileSync(join(root, "docs", "tutorials", "read-a-report.md"), "utf8");
const eddy = process.env.EDDY ?? join(root, ".build", "release", "eddy");
const store = mkdtempSync(join(tmpdir(), "eddy-walks-"));

/** Runs a command of the tutorial, and returns the path of the run's HTML report. */
function run([, command, verdict], number) {
  const words = command.replace(/\\\n/g, " ").trim().split(/\s+/);
  const { stdout, stderr } = spawnSync(eddy, [...words.slice(1), "--store", join(store, `${number}`)], { cwd: root, encoding: "utf8" });
  const output = stdout + stderr;
  assert.ok(output.includes(verdict.trim()), `${command}\n${output}`);
  return /^Page: (.*)$/m.exec(output)[1];
}

const EXPLANATION = ["#anomalies", ".anomaly"];
const DIAGRAM = [".split", ".split"];
const WITH_STATE = [".split", "#walk .state"];

// For each bug, its screenshots: the name, a script to run first, and the first and last element to show.
const SCREENSHOTS = [
  [["explanation", "", ["#anomalies", "section:has(#values)"]], ["diagram", "", DIAGRAM]],
  [["diagram", "", DIAGRAM]],
  [["explanation", "", EXPLANATION], ["diagram", "e.lookAt(720000)", WITH_STATE]],
  [["explanation", "", EXPLANATION], ["diagram", "", WITH_STATE]],
  [["explanation", "", EXPLANATION], ["diagram", "", DIAGRAM]],
];

/** The report from the top of one element to the bottom of another, as PNG. */
async function screenshot(page, [first, last]) {
  // What is out of view has no final height until it is painted.
  await page.value(`document.querySelectorAll("section, .state").forEach(({ style }) => { style.contentVisibility = "visible"; })`);
  const clip = await page.value(`(() => { const [a, b] = ["${first}", "${last}"].map((each) => document.querySelector(each).getBoundingClientRect());
    const x = Math.min(a.left, b.left) - 12; return { x, y: scrollY + a.top - 6, width: Math.max(a.right, b.right) - x + 12, height: b.bottom - a.top + 12, scale: 1 }; })()`);
  const { data } = await page.send("Page.captureScreenshot", { format: "png", captureBeyondViewport: true, clip });
  return Buffer.from(data, "base64");
}

const commands = [...text.matchAll(/```sh\n(eddy simulate[^`]*)```\n\n```\n([^`]*)```/g)];
assert.equal(commands.length, SCREENSHOTS.length);
const browser = await Browser.start();
try {
  for (const [index, command] of commands.entries()) {
    const path = run(command, index + 1);
    for (const [name, action, elements] of SCREENSHOTS[index]) {
      const page = await browser.open(path, { width: 1200, height: 900 });
      await page.value(`(() => { const e = window.eddyExplorer; ${action}; })()`);
      // The node state updates shortly after the time slider moves.
      await page.value("new Promise((done) => setTimeout(() => done(true), 300))");
      writeFileSync(join(root, "docs", "images", `walk-${index + 1}-${name}.png`), await screenshot(page, elements));
      await page.close();
    }
  }
} finally {
  await browser.close();
  rmSync(store, { recursive: true });
}
