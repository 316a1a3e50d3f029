// One browser for the tests of a file.

import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, before } from "node:test";
import { Browser, browserPath } from "./browser.mjs";
import { eddy } from "./eddy.mjs";

export const skip = browserPath === undefined ? "no Chromium on this machine" : eddy === undefined ? "eddy is not built" : false;
const screenshots = process.env.SCREENSHOTS;

/** The walk through the run, as an expression in a page. */
export const explorer = "window.eddyExplorer";

export let browser;
before(async () => { if (!skip) browser = await Browser.start(); });
after(() => browser?.close());

/** Opens the page of a run. Closing it asserts that it had no error, and takes a picture if it is given a name. */
export async function open(run, options) {
  const page = await browser.open(join(run, "index.html"), options);
  const close = page.close.bind(page);
  page.close = async (name) => {
    if (screenshots && name) writeFileSync(join(screenshots, `${name}.png`), await page.screenshot());
    assert.deepEqual(page.problems, []);
    return close();
  };
  return page;
}
