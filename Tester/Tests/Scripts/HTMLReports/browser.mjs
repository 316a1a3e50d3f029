// A headless Chromium, driven over pipes by the DevTools protocol. No package is needed, and no port is opened.

import { spawn } from "node:child_process";
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";

const NAMES = ["chromium", "chromium-browser", "google-chrome", "google-chrome-stable"];

/** The browser's path; undefined if there is none on this machine. */
export const browserPath = NAMES
  .flatMap((name) => ["/usr/bin", "/usr/local/bin", "/snap/bin"].map((folder) => join(folder, name)))
  .find(existsSync);

export class Browser {
  #next = 1;
  #pending = new Map();
  #listeners = [];

  static async start() {
    const browser = new Browser();
    browser.profile = mkdtempSync(join(tmpdir(), "eddy-browser-"));
    const flags = ["--headless=new", "--no-sandbox", "--disable-gpu", "--remote-debugging-pipe", "--no-first-run",
      `--user-data-dir=${browser.profile}`, "about:blank"];
    browser.process = spawn(browserPath, flags, { stdio: ["ignore", "ignore", "ignore", "pipe", "pipe"] });
    browser.#read(browser.process.stdio[4]);
    return browser;
  }

  #read(stream) {
    let rest = "";
    stream.setEncoding("utf8");
    stream.on("data", (text) => {
      const lines = (rest + text).split("\0");
      rest = lines.pop();
      for (const line of lines) this.#take(JSON.parse(line));
    });
  }

  #take(message) {
    if (message.id === undefined) return this.#listeners.forEach((listener) => listener(message));
    const { resolve, reject } = this.#pending.get(message.id);
    this.#pending.delete(message.id);
    return message.error ? reject(new Error(message.error.message)) : resolve(message.result);
  }

  send(method, params = {}, sessionId = undefined) {
    const id = this.#next;
    this.#next += 1;
    this.process.stdio[3].write(`${JSON.stringify({ id, method, params, sessionId })}\0`);
    return new Promise((resolve, reject) => this.#pending.set(id, { resolve, reject }));
  }

  listen(listener) { this.#listeners.push(listener); }

  /** Opens a file, and waits until it is loaded. */
  async open(path, { width = 1280, height = 900, dark = false, fragment = "" } = {}) {
    const { targetId } = await this.send("Target.createTarget", { url: "about:blank" });
    const { sessionId } = await this.send("Target.attachToTarget", { targetId, flatten: true });
    const page = new Page(this, sessionId, targetId);
    await page.prepare({ width, height, dark });
    await page.go(`${pathToFileURL(path)}${fragment}`);
    return page;
  }

  async close() {
    const ended = new Promise((resolve) => this.process.once("exit", resolve));
    this.send("Browser.close").catch(() => {});
    const timer = setTimeout(() => this.process.kill("SIGKILL"), 5000);
    await ended;
    clearTimeout(timer);
    rmSync(this.profile, { recursive: true, force: true, maxRetries: 5 });
  }
}

/** A page. `problems` are its errors: exceptions, console errors, violations of its policy. */
export class Page {
  problems = [];

  constructor(browser, sessionId, targetId) {
    Object.assign(this, { browser, sessionId, targetId });
    browser.listen((message) => message.sessionId === sessionId && this.#take(message));
  }

  #take({ method, params }) {
    if (method === "Runtime.exceptionThrown") {
      this.problems.push(params.exceptionDetails.exception?.description ?? params.exceptionDetails.text);
    }
    if (method === "Runtime.consoleAPICalled" && ["error", "warning"].includes(params.type)) {
      this.problems.push(params.args.map((each) => each.value ?? each.description).join(" "));
    }
    if (method === "Log.entryAdded" && params.entry.level === "error") this.problems.push(params.entry.text);
    if (method === "Page.loadEventFired") this.loaded?.();
  }

  send(method, params) { return this.browser.send(method, params, this.sessionId); }

  async prepare({ width, height, dark }) {
    for (const domain of ["Page", "Runtime", "Log"]) await this.send(`${domain}.enable`);
    await this.resize(width, height);
    if (dark) await this.send("Emulation.setEmulatedMedia", { features: [{ name: "prefers-color-scheme", value: "dark" }] });
  }

  resize(width, height) {
    return this.send("Emulation.setDeviceMetricsOverride", { width, height, deviceScaleFactor: 1, mobile: width < 500 });
  }

  async go(url) {
    await this.#load(() => this.send("Page.navigate", { url }));
    await this.frame();
  }

  /** Loads the page again, which may be one without scripts. */
  reload() { return this.#load(() => this.send("Page.reload")); }

  async #load(start) {
    const loaded = new Promise((resolve) => { this.loaded = resolve; });
    await start();
    await loaded;
  }

  /** The value of an expression in the page; a promise is waited for. */
  async value(expression) {
    const { result, exceptionDetails } = await this.send("Runtime.evaluate", { expression, returnByValue: true, awaitPromise: true });
    if (exceptionDetails) throw new Error(exceptionDetails.exception?.description ?? exceptionDetails.text);
    return result.value;
  }

  /** Waits until what is scheduled is drawn. */
  frame() { return this.value("new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(() => done(true))))"); }

  async press(key) {
    const text = key.length === 1 ? key : undefined;
    await this.send("Input.dispatchKeyEvent", { type: "keyDown", key, text });
    await this.send("Input.dispatchKeyEvent", { type: "keyUp", key });
    await this.frame();
  }

  async click(x, y) {
    const event = { x, y, button: "left", clickCount: 1 };
    await this.send("Input.dispatchMouseEvent", { ...event, type: "mousePressed" });
    await this.send("Input.dispatchMouseEvent", { ...event, type: "mouseReleased" });
    await this.frame();
  }

  /** The page as PNG. `whole` takes all of it, not only what is in the window. */
  async screenshot(whole = false) {
    const { data } = await this.send("Page.captureScreenshot", { format: "png", captureBeyondViewport: whole });
    return Buffer.from(data, "base64");
  }

  close() { return this.browser.send("Target.closeTarget", { targetId: this.targetId }); }
}
