// Loads the page's scripts into Node.js, in the order in which Tester/Sources/Reporting/CAssets/ReportScripts.c embeds them.

import { readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";

const root = join(dirname(fileURLToPath(import.meta.url)), "..", "..", "..", "..");
const folder = join(root, "Tester", "Sources", "Reporting", "CAssets");

/** The declarations of a page's scripts. `leaveOut` names files that need a browser. */
export function load(page, names, leaveOut = ["main"]) {
  const listed = readFileSync(join(folder, "ReportScripts.c"), "utf8").matchAll(new RegExp(`#embed "(${page}/(\\w+)\\.js)"`, "g"));
  const text = Array.from(listed).filter(([, , name]) => !leaveOut.includes(name))
    .map(([, path]) => readFileSync(join(folder, path), "utf8")).join("\n");
  return new Function(`"use strict";${text}\nreturn { ${names.join(", ")} };`)();
}
