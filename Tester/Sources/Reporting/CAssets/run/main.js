// Reads the run and shows the walk through it.

const run = new Run(JSON.parse(document.getElementById("run-data").textContent));
for (const story of run.stories) widenStory(run, story);
const logRoot = document.getElementById("merged-log");
const log = logRoot && new MergedLog(logRoot);
const walkRoot = document.getElementById("walk");
// Without messages, the first example's figure says more than a diagram of its operations.
const figure = run.messageCount === 0 ? document.querySelector(".anomaly > h3 + figure") : null;
const tabs = new Tabs(figure ?? walkRoot, log?.element);
// Tests drive the walk by this handle.
window.eddyExplorer = new Explorer(run, walkRoot, log, tabs);
tabs.follow();
