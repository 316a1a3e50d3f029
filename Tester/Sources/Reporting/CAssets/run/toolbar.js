// The controls above the diagram. Those that are rarely needed are in menus.

function buildToolbar(explorer) {
  const { run, filter, palette } = explorer;
  const changed = (change) => (...values) => {
    change(...values);
    explorer.filterChanged();
  };
  const choose = (set, index) => changed((isChecked) => (isChecked ? set.add(index) : set.delete(index)));
  const value = element("input", {
    type: "search", id: "walk-value", size: "8", input: changed(() => {
      // Other messages about the value may matter too: all of the run is searched.
      Object.assign(filter, { value: value.value.trim(), story: null });
      part.value = "";
    }) });
  explorer.valueInput = value;
  const part = element("select", { change: () => explorer.show(run.stories[part.value] ?? null) },
    ...run.stories.map((story, index) => element("option", { value: index, selected: story === filter.story }, nameOfStory(story))),
    element("option", { value: "", selected: filter.story === null }, "the whole run"));
  explorer.drawnNote = element("span", { class: "note" });
  const zoom = (factor) => () => {
    explorer.view.zoom(factor, (explorer.view.from + explorer.view.to) / 2);
    explorer.schedule();
  };
  return element("div", { class: "toolbar", role: "group", "aria-label": "Diagram" },
    element("div", {},
      button("+", zoom(1.5), { "aria-label": "Zoom in" }), button("−", zoom(1 / 1.5), { "aria-label": "Zoom out" }),
      button("All", () => {
        explorer.view.show(explorer.view.layout.start, explorer.view.layout.end);
        explorer.schedule();
      }, { "aria-label": "Show the whole run" })),
    run.stories.length > 0 && element("label", {}, "Show ", part),
    element("label", {}, "Filter by value ", value),
    run.operations.length > 0 && menu("Operations", explorer.operationList.element),
    menu("Settings",
      checkbox("Only lost messages", false, changed((isOn) => { filter.onlyLost = isOn; })),
      checkbox("Only causes and effects", false, changed((isOn) => { filter.onlyRelated = isOn; })),
      run.operations.length > 0 && run.lanes.some((lane) => lane.role === "setup") &&
        checkbox("Setup", filter.hasSetup, changed((isOn) => { filter.hasSetup = isOn; })),
      filter.story === null && run.marks.some((mark) => mark.isChatter) &&
        checkbox("All log lines", filter.hasChatter, changed((isOn) => { filter.hasChatter = isOn; })),
      filter.story === null && run.raft !== undefined &&
        checkbox(`Idle heartbeats (${run.raft.isHeartbeat.filter(Boolean).length.toLocaleString("en-US")})`, filter.hasHeartbeats,
          changed((isOn) => { filter.hasHeartbeats = isOn; })),
      checkbox("Compress idle time", explorer.view.layout.compact, (isOn) => explorer.setCompact(isOn)),
      checkbox("Horizontal time axis", explorer.view.isAcross, (isOn) => explorer.setAcross(isOn)),
      element("div", {}, button("SVG", () => explorer.saveSVG(), { "aria-label": "Save the view as SVG" }),
        button("Mermaid", () => explorer.saveMermaid(), { "aria-label": "Save the view as a Mermaid sequence diagram" })),
      group(run.nodeNoun === "service" ? "Services" : "Nodes", run.nodes.map((name, index) => checkbox(name, true, choose(filter.nodes, index)))),
      group("Message types", run.types.map((name, index) => checkbox(name, filter.types.has(index), choose(filter.types, index), palette.ofType(index))))),
    menu("Keys", buildKeys(run)), explorer.drawnNote);
}

// Only one menu is open at a time, and Escape closes it.
function menu(name, ...content) {
  const keydown = ({ key }) => {
    if (key !== "Escape") return;
    made.open = false;
    made.firstChild.focus();
  };
  const made = element("details", { class: "menu", name: "menu", keydown }, element("summary", {}, name), element("div", {}, ...content));
  return made;
}

const group = (name, choices) => element("fieldset", {}, element("legend", {}, name), ...choices);

function nameOfStory({ name, entry, value, failure, moment, time }) {
  if (failure !== undefined || moment !== undefined) return visible(`${shortened(name, 40)} at ${seconds(time)}`);
  return visible(shortened(`${name}: ${value === undefined ? `operation ${entry}` : `value ${value}`}`, 40));
}

const KEYS = [
  ["j, k", "next, previous event"], ["], [", "next effect, previous cause of the selection"],
  ["arrow keys", "pan"], ["+, −, 0", "zoom in, zoom out, show all"], ["Home, End", "start, end of the run"],
  ["/", "filter by value"], ["Enter", "center the selection"], ["Escape", "clear the selection"],
];

const RAFT_KEYS = [["n, p", "next, previous Raft state change"], ["N, P", "next, previous role or term change"]];

function buildKeys(run) {
  const keys = run.raft ? [...RAFT_KEYS, ...KEYS] : KEYS;
  return element("div", { class: "keys", id: "walk-keys" }, element("p", {}, "When the diagram has focus:"),
    element("dl", {}, ...keys.map(([key, text]) => element("div", {}, element("dt", {}, key), element("dd", {}, text)))));
}
