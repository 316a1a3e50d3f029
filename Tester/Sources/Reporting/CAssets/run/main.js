// Reads the run and shows the walk through it.

const walkRoot = document.getElementById("walk");
const walkData = document.getElementById("run-data");
if (walkRoot && walkData) {
  const run = new Run(JSON.parse(walkData.textContent));
  // Tests drive the walk by this handle.
  window.eddyExplorer = new Explorer(run, walkRoot);
  const logRoot = document.getElementById("merged-log");
  if (logRoot) window.eddyExplorer.log = new MergedLog(logRoot);
}
scrollFiguresToWhatIsWrong();
