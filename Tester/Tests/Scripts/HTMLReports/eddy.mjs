// Runs of the built `eddy`, in a store that is removed after the tests, and their files.

import { spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, realpathSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { after } from "node:test";
import { fileURLToPath } from "node:url";

export const here = dirname(fileURLToPath(import.meta.url));
export const root = join(here, "..", "..", "..", "..");
/** The program's path; undefined if it is not built. */
export const eddy = process.env.EDDY ?? ["release", "debug"].map((mode) => join(root, ".build", mode, "eddy")).find(existsSync);

export const store = mkdtempSync(join(tmpdir(), "eddy-pages-"));
after(() => rmSync(store, { recursive: true, force: true }));

const runs = new Map();

/** Runs `eddy simulate` or `eddy test`, once for the same words, and returns the directory of the run, whatever its verdict. */
export function run(command, ...words) {
  const key = JSON.stringify([command, words]);
  if (!runs.has(key)) {
    const folder = join(store, `${runs.size}`);
    const { stdout, stderr } = spawnSync(eddy, [command, "--store", folder, ...words], { encoding: "utf8" });
    if (!existsSync(join(folder, "latest", "index.html"))) throw new Error(`${stdout}${stderr}`);
    runs.set(key, realpathSync(join(folder, "latest")));
  }
  return runs.get(key);
}

export const simulate = (workload, ...flags) => run("simulate", "-w", workload, "--seed", "3", ...flags);

/** A run of `wrong.py`. */
export const wrong = (workload, ...flags) =>
  simulate(workload, "--bin", join(here, "wrong.py"), "--node-count", "3", "--concurrency", "2n", "--time-limit", "6", "--rate", "30",
    "--latency", "100", ...flags, "--", workload);

export const textOf = (directory, name) => readFileSync(join(directory, name), "utf8");

/** The objects in a file that has one on each line. */
export const linesOf = (directory, name) => textOf(directory, name).split("\n").filter(Boolean).map((line) => JSON.parse(line));

/** The anomalies in a file of results, wherever they stand. */
export function anomaliesIn(value) {
  if (typeof value !== "object" || value === null) return [];
  return Object.entries(value).flatMap(([key, inner]) => (key === "anomalies" ? inner : anomaliesIn(inner)));
}
