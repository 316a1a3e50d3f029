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

// For each bug, its screenshots: the name, the tab, and a script to run first.
const [DIAGRAM, ANOMALIES] = [["diagram", "#diagram", ""], ["explanation", "#anomalies", ""]];
const SCREENSHOTS = [
  [["explanation", "#values", ""], DIAGRAM],
  [DIAGRAM],
  [ANOMALIES, ["diagram", "#diagram", "e.lookAt(720000)"]],
  [ANOMALIES, DIAGRAM],
  [ANOMALIES, DIAGRAM],
];

const commands = [...text.matchAll(/```sh\n(eddy simulate[^`]*)```\n\n```\n([^`]*)```/g)];
assert.equal(commands.length, SCREENSHOTS.length);
const browser = await Browser.start();
try {
  for (const [index, command] of commands.entries()) {
    const path = run(command, index + 1);
    for (const [name, fragment, action] of SCREENSHOTS[index]) {
      const page = await browser.open(path, { width: 1280, height: fragment === "#diagram" ? 800 : 560, fragment });
      await page.value(`(() => { const e = window.eddyExplorer; ${action}; })()`);
      // The log follows shortly after the time slider moves.
      await page.value("new Promise((done) => setTimeout(() => done(true), 300))");
      writeFileSync(join(root, "docs", "images", `walk-${index + 1}-${name}.png`), await page.screenshot());
      await page.close();
    }
  }
} finally {
  await browser.close();
  rmSync(store, { recursive: true });
}
