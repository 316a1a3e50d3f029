// The record of a run in the diagram: commands are bars beside their service's line, assertions and events are squares on it.
// They are marks with a `sign`; `Tester/Sources/Reporting/Report/Assertions/EmbeddedRecord.swift` writes them.

// By sign: its colour in the palette, and its meaning.
const SIGNS = {
  start: ["open", "test command started"], passed: ["ok", "passed or reached"], failed: ["fail", "failed"],
  killed: ["open", "killed (not a failure)"], event: ["legal", "event"], hold: ["legal", "hold (the suite's clock is stopped)"],
};

// The commands of which a filter shows the start or the end, in the order of their starts. `first` and `last` are these marks,
// `column` keeps those of a lane apart that run at once, and `columns` is the number of them on its lane. O(marks × columns).
function commandsShown(run, filter) {
  const byID = new Map();
  run.marks.forEach((mark, index) => {
    if (mark.span === undefined || !filter.mark[index]) return;
    if (!byID.has(mark.id)) byID.set(mark.id, { lane: mark.lane, start: mark.span[0], end: mark.span[1], outcome: mark.outcome });
    byID.get(mark.id)[mark.sign === "start" ? "first" : "last"] = index;
  });
  const commands = [...byID.values()].sort((a, b) => a.start - b.start);
  const ends = run.lanes.map(() => []);
  for (const command of commands) {
    const free = ends[command.lane].findIndex((end) => end < command.start);
    command.column = free < 0 ? ends[command.lane].length : free;
    ends[command.lane][command.column] = command.end;
  }
  for (const command of commands) command.columns = ends[command.lane].length;
  return commands;
}

// Draws the commands in view, and returns their boxes.
function drawCommands({ run, view, surface, palette, placeOf, scene: { filter, selection } }) {
  const { layout } = view;
  const position = (mark, otherwise) => (mark === undefined ? otherwise : layout.position[run.markEvent[mark]]);
  const boxes = [];
  for (const { lane, start, end, first, last, outcome, column, columns } of filter.commands) {
    const from = position(first) ?? layout.startOf(start);
    const to = position(last) ?? (end >= layout.times.at(-1) ? layout.end + 1 : layout.positionOf(end));
    if (to < view.from || from > view.to || !placeOf.has(lane)) continue;
    const step = Math.max(2, Math.min(9, (view.laneGap / 2 - 14) / columns));
    const [aside, breadth] = [-13 - step * (column + 1), Math.max(1, step - 2)];
    const [x, y] = view.point(Math.max(from, view.from), placeOf.get(lane));
    const length = Math.max(2, (Math.min(to, view.to) - Math.max(from, view.from)) * view.scale);
    const box = view.isAcross ? { x, y: y + aside, width: length, height: breadth } : { x: x + aside, y, width: breadth, height: length };
    surface.rectangle(box.x, box.y, box.width, box.height, { fill: palette[SIGNS[outcome][0]], opacity: outcome === "failed" ? 0.9 : 0.55 });
    if (selection?.kind === "mark" && [first, last].includes(selection.index)) {
      surface.rectangle(box.x, box.y, box.width, box.height, { stroke: palette.focus, width: 2 });
    }
    boxes.push({ ...box, mark: last ?? first });
  }
  return boxes;
}

// Draws the marks of the record that are in view, and returns their places. Of a crowd only failures are all drawn.
function drawSigns({ run, view, surface, palette, placeOf, scene: { filter, selection } }) {
  const last = run.lanes.map(() => -Infinity);
  const signs = [];
  for (const index of run.signs) {
    const { lane, sign } = run.marks[index];
    const position = view.layout.position[run.markEvent[index]];
    if (!filter.mark[index] || position < view.from || position > view.to || !placeOf.has(lane)) continue;
    const isSelected = selection?.kind === "mark" && selection.index === index;
    if (view.along(position) - last[lane] < 5 && sign !== "failed" && !isSelected) continue;
    last[lane] = view.along(position);
    const [x, y] = view.point(position, placeOf.get(lane));
    signs.push({ x, y, mark: index, isFailed: sign === "failed" });
  }
  signs.sort((a, b) => a.isFailed - b.isFailed);
  for (const { x, y, mark, isFailed } of signs) {
    const half = isFailed ? 6.5 : 3.5;
    surface.rectangle(x - half, y - half, 2 * half, 2 * half, { fill: palette[SIGNS[run.marks[mark].sign][0]], stroke: isFailed ? palette.ink : undefined });
  }
  return signs.reverse();
}

// The meanings of the signs that occur.
function recordLegend(run, palette) {
  const signs = new Set(run.signs.map((index) => run.marks[index].sign));
  const omitted = run.totalSigns - run.signs.length;
  return element("div", { class: "toolbar note", id: "walk-record" },
    ...Object.entries(SIGNS).filter(([sign]) => signs.has(sign)).map(([, [colour, text]]) => element("span", { class: "choice" }, swatchOf(palette[colour]), text)),
    signs.has("start") && element("span", {}, "Bars next to a line are test commands."),
    omitted > 0 && element("span", {}, `Not shown: ${counted(omitted, "more mark")}. See events.jsonl.`));
}
