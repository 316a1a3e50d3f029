// The disks of a run: syncs, full periods and losses of power, on the nodes' lines in the diagram and in a strip below the overview.

// By outcome of a sync: its name, and its colour in the palette.
const SYNC_OUTCOMES = [["fsync", "ok"], ["failed fsync", "fail"], ["interrupted fsync", "info"]];

// The events of a node's disk. `Tester/Sources/Reporting/Report/Disks/EmbeddedDisks.swift` writes the data.
class Disk {
  constructor(data, name) {
    const numbers = decodeColumn(data.syncs, 3 * data.count);
    Object.assign(this, { node: data.node, name: visible(name), full: data.full, losses: data.losses, omitted: data.total - data.count });
    // By outcome: the syncs in the order of their ends, those ends, and the longest duration.
    this.syncs = SYNC_OUTCOMES.map(() => ({ all: [], ends: [], longest: 0 }));
    for (let [at, end] = [0, 0]; at < numbers.length; at += 3) {
      end += signed(numbers[at]);
      const group = this.syncs[numbers[at + 2] % 3];
      group.all.push({ start: end - numbers[at + 1], end, file: data.files[Math.floor(numbers[at + 2] / 3)] });
      group.ends.push(end);
      group.longest = Math.max(group.longest, numbers[at + 1]);
    }
  }

  // What there is to draw from one time to another: objects with the pixels `from` and `to`, `kind`, `colour`, and `text()` for a
  // tooltip. `pixel` places a time, and `timeAt` is its inverse. O(bars × log n), however many syncs a bar stands for.
  marks(from, to, pixel, timeAt) {
    const full = this.full.filter(([start, end]) => start <= to && end >= from).map(([start, end]) => ({
      kind: "full", colour: "open", from: pixel(Math.max(start, from)), to: pixel(Math.min(end, to)),
      text: () => `${this.name}: disk full from ${seconds(start)} to ${seconds(end)}` }));
    const losses = this.losses.filter(({ time }) => time >= from && time <= to).map(({ time, label, files }) => ({
      kind: "loss", colour: "fail", from: pixel(time), to: pixel(time),
      text: () => [`${this.name} at ${seconds(time)}: ${label}`, ...files].join("\n") }));
    return [...full, ...SYNC_OUTCOMES.flatMap((_, outcome) => this.#bars(outcome, from, to, pixel, timeAt)), ...losses];
  }

  // Syncs that end within two pixels of each other are one bar.
  #bars(outcome, from, to, pixel, timeAt) {
    const [{ all, ends, longest }, [name, colour]] = [this.syncs[outcome], SYNC_OUTCOMES[outcome]];
    const bars = [];
    for (let next = countUntil(ends, from - 1); next < all.length && ends[next] <= to + longest;) {
      const [index, first] = [next, all[next]];
      next += 1;
      if (first.start > to) continue;
      next = Math.max(next, countUntil(ends, Math.min(to, timeAt(pixel(first.end) + 2))));
      const [count, { end }, start] = [next - index, all[next - 1], pixel(Math.max(first.start, from))];
      const text = () => `${this.name}: ${count === 1 ? `${name} of ${first.file} at ${seconds(first.start)}, ${duration(end - first.start)}`
        : `${counted(count, name)} from ${seconds(first.start)} to ${seconds(end)}, starting with ${first.file}`}`;
      bars.push({ kind: "sync", colour, text, from: start, to: Math.max(start + 2, pixel(Math.min(end, to))) });
    }
    return bars;
  }
}

// Draws marks along a line and returns their boxes, for `tipAt`. `point(along, aside)` is a pixel; `sides` has by kind of mark
// from where to where it reaches beside the line.
function drawDiskMarks(surface, palette, marks, point, sides) {
  return marks.map(({ kind, colour, from, to, text }) => {
    const [near, far] = sides[kind];
    const reach = kind === "loss" ? 4 : 0;
    const [[x, y], [right, bottom]] = [point(from - reach, near), point(to + reach, far)];
    if (kind === "loss") {
      const corners = [[0, 0], [0, 0.25], [-reach, 0.42], [reach, 0.58], [0, 0.75], [0, 1]].map(([along, part]) => point(from + along, near + part * (far - near)));
      surface.segments(corners.slice(1).flatMap((corner, index) => [...corners[index], ...corner]), { stroke: palette[colour], width: 2 });
    } else surface.rectangle(x, y, right - x, bottom - y, { fill: palette[colour] });
    return { x, y, right, bottom, text };
  });
}

// The tooltip at a pixel; empty for none.
function tipAt(boxes, x, y) {
  return boxes.findLast((box) => x >= box.x - 2 && x <= box.right + 2 && y >= box.y - 2 && y <= box.bottom + 2)?.text() ?? "";
}

// Draws the disks on the lines of their nodes: syncs on one side, full periods on the other, losses across.
function drawDisks({ run, view, surface, palette, placeOf }) {
  const { layout } = view;
  if (layout.times.length === 0) return [];
  const pixel = (time) => view.along(layout.positionOf(time));
  return run.disks.flatMap((disk) => {
    const place = placeOf.get(run.lanes.findIndex((lane) => lane.role === "node" && lane.node === disk.node));
    if (place === undefined) return [];
    const [x, y] = view.point(view.top, place);
    const marks = disk.marks(layout.timeAt(view.from), layout.timeAt(view.to), pixel, (at) => layout.timeAt(view.top + at / view.scale));
    const point = (along, aside) => (view.isAcross ? [x + along, y + aside] : [x + aside, y + along]);
    return drawDiskMarks(surface, palette, marks, point, { sync: [4, 9], full: [-9, -4], loss: [-13, 13] });
  });
}

// The whole run's disks on the overview's scale, a row for each, with a legend.
class DiskStrip {
  constructor(run, palette) {
    Object.assign(this, { run, palette, boxes: [], row: Math.max(3, Math.min(16, Math.floor(128 / run.disks.length))) });
    this.canvas = element("canvas", {
      class: "overview-canvas", role: "img", "aria-label": "Disk activity over time. The Disks section shows the same data as tables.",
      pointermove: ({ offsetX, offsetY }) => { this.canvas.title = tipAt(this.boxes, offsetX, offsetY); } });
    Object.assign(this.canvas.style, { height: `${this.row * run.disks.length}px`, marginTop: "4px", cursor: "default" });
    this.legend = element("div", { class: "toolbar note" });
    this.element = element("div", { id: "walk-disks" }, this.canvas, this.legend);
  }

  draw(overview, fonts) {
    const { run, palette, row } = this;
    const surface = new CanvasSurface(this.canvas, fonts);
    surface.begin(overview.width, row * run.disks.length, palette.panel);
    this.boxes = run.disks.flatMap((disk, index) => {
      const middle = (index + 0.5) * row;
      const marks = disk.marks(run.start, run.end, (time) => overview.x(time), (x) => overview.time(x));
      const sides = { sync: [-row / 4, row / 4], full: [-row / 2, row / 2], loss: [-row / 2, row / 2] };
      surface.segments([0, middle, overview.width, middle], { stroke: palette.line });
      const boxes = drawDiskMarks(surface, palette, marks, (along, aside) => [along, middle + aside], sides);
      if (row >= 12) surface.text(overview.width - 4, middle, disk.name, { size: 10, fill: palette.muted, halo: palette.panel, align: "right" });
      return boxes;
    });
    this.#explain();
  }

  // Only what occurs is explained.
  #explain() {
    const { run: { disks }, palette } = this;
    const item = (sign, text) => element("span", { class: "choice" }, sign, text);
    const bolt = element("b", { "aria-hidden": "true" }, "ϟ");
    bolt.style.color = palette.fail;
    const omitted = disks.reduce((sum, disk) => sum + disk.omitted, 0);
    this.legend.replaceChildren(element("a", { href: "#disks" }, "Disks"), ...[
      ...SYNC_OUTCOMES.map(([name, colour], outcome) => disks.some((disk) => disk.syncs[outcome].all.length > 0) && item(swatchOf(palette[colour]), name)),
      disks.some((disk) => disk.full.length > 0) && item(swatchOf(palette.open), "disk full"),
      disks.some((disk) => disk.losses.length > 0) && item(bolt, "power loss"),
      omitted > 0 && item("", `Not shown: ${counted(omitted, "fsync")}. See disks.jsonl.`),
    ].filter(Boolean));
  }
}
