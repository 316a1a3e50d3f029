// Draws the part of a run that is in view, as a Lamport diagram: lanes for clients, nodes and services, arrows for
// messages, boxes for operations, tints for faults.

// The largest number of messages drawn at a time. Of more only every second, fourth, … is drawn, and the view says so.
const DRAWN_MESSAGES = 600;
// The same while the view moves, so that a frame takes less than 1/60 s. It is more than LABELLED_MESSAGES, so that labels
// stay while the view moves.
const MOVING_MESSAGES = 300;
// The least distance of the ends of two operations in a crowd, in pixels, at rest and while the view moves.
const CROWD_STEP = 6, MOVING_CROWD_STEP = 14;
// A story is drawn whole up to this number of messages.
const STORY_MESSAGES = 5000;
// At most this many messages get labels and arrow heads; more would not be readable.
const LABELLED_MESSAGES = 220;

class Diagram {
  constructor(run, palette) {
    Object.assign(this, { run, palette, arrows: [], boxes: [], dots: [], diskBoxes: [], commandBoxes: [], signs: [], labels: new Labels(run, palette) });
  }

  // Draws a view on a surface. `scene` has `filter`, `related` (or null), `selection` (or null), `instant`, `cursor`, and
  // `isMoving` while the view moves.
  draw(surface, view, scene) {
    Object.assign(this, { surface, view, scene, arrows: [], boxes: [], dots: [] });
    this.placeOf = scene.filter.placeOf;
    surface.begin(view.width, view.height, this.palette.paper);
    this.#drawFaults();
    this.#drawLanes();
    this.laneLabels = drawRaftLanes(this);
    this.diskBoxes = drawDisks(this);
    this.commandBoxes = drawCommands(this);
    this.#drawInstant();
    const isSparse = this.#drawMessages();
    this.#drawOperations();
    this.#drawAbort();
    this.signs = drawSigns(this);
    this.labels.draw(this, isSparse, this.boxes.length <= LABELLED_MESSAGES);
    this.#drawMarks();
    this.#drawCursor();
    new Margins(this.run, this.palette, surface, view, scene).draw();
  }

  #opacity(event) {
    const { related } = this.scene;
    return related === null || (event >= 0 && related[event] > 0) ? 1 : 0.13;
  }

  #point(event, lane) { return this.view.point(this.view.layout.position[event], this.placeOf.get(lane)); }

  // A bar along time over one lane, or over all of them.
  #bar(from, to, place, style) {
    const { view, surface } = this;
    const [start, end] = [Math.max(view.from, from), Math.min(view.to, to)];
    if (end <= start) return;
    const half = place === null ? 0 : Math.min(11, view.laneGap / 3);
    const [x1, y1] = place === null ? (view.isAcross ? [view.point(start, 0)[0], HEAD] : [TIMES, view.point(start, 0)[1]])
      : view.point(start, place);
    const long = (end - start) * view.scale;
    if (place === null) surface.rectangle(x1, y1, view.isAcross ? long : view.width, view.isAcross ? view.height : long, style);
    else if (view.isAcross) surface.rectangle(x1, y1 - half, long, 2 * half, style);
    else surface.rectangle(x1 - half, y1, 2 * half, long, style);
  }

  #drawFaults() {
    const { run, view, palette } = this;
    for (const fault of this.scene.filter.faults) {
      const { from, to } = view.layout.stretchOf(fault) ?? {};
      if (from === undefined || to < view.from || from > view.to) continue;
      this.#bar(from, to, null, { fill: palette.fault, opacity: 0.07 });
      // A fault that the account names, or that is selected, stands out.
      if (this.scene.named.has(fault.number) || this.#isSelected("fault", run.faults.indexOf(fault))) {
        this.#bar(from, to, null, { stroke: palette.fault, width: 3 });
      }
      for (const mark of fault.marks) {
        const place = this.placeOf.get(run.lanes.findIndex((lane) => lane.role === "node" && lane.node === mark.node));
        if (place !== undefined) this.#bar(from, to, place, { fill: palette.tint(mark.tint), opacity: 0.28 });
      }
    }
  }

  #drawLanes() {
    const { view, surface, palette } = this;
    const lines = { node: [], other: [] };
    for (const [place, [lane]] of this.scene.filter.columns.entries()) {
      const [start, end] = [Math.max(view.from, view.layout.start), Math.min(view.to, view.layout.end)];
      lines[this.run.lanes[lane].role === "node" ? "node" : "other"].push(...view.point(start, place), ...view.point(end, place));
    }
    surface.segments(lines.other, { stroke: palette.muted, opacity: 0.4 });
    surface.segments(lines.node, { stroke: palette.muted, width: 2, opacity: 0.55 });
  }

  // Draws arrows, those of one colour together. Returns whether they are few enough for labels.
  #drawMessages() {
    const { run, view, scene } = this;
    let visible = [];
    const expected = view.layout.estimateMessages(view.from, view.to);
    this.stride = strideFor(expected, scene.filter.story === null ? DRAWN_MESSAGES : STORY_MESSAGES);
    view.layout.forEachMessage(view.from, view.to, this.stride, (message) => {
      if (scene.filter.message[message]) visible.push(message);
    });
    const hasHeads = visible.length <= LABELLED_MESSAGES;
    if (scene.isMoving) {
      const stride = this.stride * strideFor(visible.length, MOVING_MESSAGES);
      visible = visible.filter((message) => message % stride === 0);
    }
    const selected = scene.selection?.kind === "message" ? scene.selection.index : -1;
    if (selected >= 0 && (this.stride > 1 || scene.isMoving) && !visible.includes(selected)) visible.push(selected);
    // A line of one pixel is drawn several times as fast as a wider one.
    const width = hasHeads && !scene.isMoving ? 1.3 : 1;
    const strokes = new Map();
    const add = (colour, dash, opacity, coordinates) => {
      const key = `${colour}|${dash}|${opacity}`;
      if (!strokes.has(key)) strokes.set(key, { style: { stroke: colour, dash, opacity, width }, coordinates: [] });
      strokes.get(key).coordinates.push(...coordinates);
    };
    for (const message of visible) this.#addArrows(message, add, hasHeads);
    for (const { style, coordinates } of strokes.values()) this.surface.segments(coordinates, style);
    for (const arrow of this.arrows) {
      if (this.#isSelected("message", arrow.message)) {
        this.surface.segments([arrow.x1, arrow.y1, arrow.x2, arrow.y2], { stroke: this.palette.focus, width: 3.5 });
      }
    }
    return hasHeads;
  }

  #addArrows(message, add, hasHeads) {
    const { run, scene, palette } = this;
    const send = run.send[message];
    const colour = palette.type(run, message);
    const opacity = this.#opacity(send);
    const [x1, y1] = this.#point(send, run.from[message]);
    const arrivals = run.arrivals.of(message);
    if (arrivals.length === 0) {
      const [x, y] = this.view.isAcross ? [x1 + 14, y1] : [x1, y1 + 14];
      add(colour, [1.5, 3.5], opacity, [x1, y1, x, y]);
      this.arrows.push({ message, x1, y1, x2: x, y2: y });
    }
    arrivals.forEach((event, copy) => {
      let [x2, y2] = this.#point(event, run.to[message]);
      const isDrop = run.kind[event] === DROP;
      // A reply to a client that has given up does not reach the one that has its column now.
      const isLate = event > run.lastEnd[run.to[message]] && scene.filter.columns[this.placeOf.get(run.to[message])].length > 1;
      if (isDrop || isLate) {
        // A message lost when it is sent ends on its way; one that its receiver does not take ends just before it.
        const part = isLate ? 0.6 : run.time[event] === run.time[send] ? 0.4 : 0.88;
        [x2, y2] = [x1 + (x2 - x1) * part, y1 + (y2 - y1) * part];
      }
      const alpha = isDrop ? opacity : Math.min(opacity, this.#opacity(event));
      add(colour, copy > 0 ? [7, 3] : [], alpha, [x1, y1, x2, y2]);
      if (isDrop) add(palette.fail, [], alpha, [x2 - 4, y2 - 4, x2 + 4, y2 + 4, x2 - 4, y2 + 4, x2 + 4, y2 - 4]);
      else if (hasHeads) add(colour, [], alpha, arrowHead(x1, y1, x2, y2));
      this.arrows.push({ message, x1, y1, x2, y2, copy, isDrop, opacity: alpha });
    });
  }

  // Draws boxes, those of one colour together. Of a crowd only those are drawn that a pixel does not already show.
  #drawOperations() {
    const { run, view, scene, palette } = this;
    const strokes = new Map();
    const lastEnd = new Float64Array(run.lanes.length).fill(-Infinity);
    const step = scene.isMoving ? MOVING_CROWD_STEP : CROWD_STEP;
    view.layout.forEachOperation(view.from, view.to, (index, from, to) => {
      const operation = run.operations[index];
      const end = view.along(to);
      const isSelected = this.#isSelected("operation", index);
      if (end - lastEnd[operation.lane] < step && !isSelected && !scene.filter.proves(operation) && this.boxes.length > LABELLED_MESSAGES) return;
      if (!this.placeOf.has(operation.lane)) return;
      lastEnd[operation.lane] = end;
      const box = this.#box(from, to, this.placeOf.get(operation.lane));
      const opacity = Math.max(this.#opacity(operation.invoke), this.#opacity(operation.complete));
      const key = `${styleOf(operation)}|${opacity}`;
      if (!strokes.has(key)) strokes.set(key, { colour: palette.outcome(operation), opacity, boxes: [] });
      strokes.get(key).boxes.push(box.x, box.y, box.width, box.height);
      this.boxes.push({ ...box, operation: index, opacity, isSelected });
    });
    for (const { colour, opacity, boxes } of strokes.values()) {
      const isCrowd = this.boxes.length > LABELLED_MESSAGES;
      this.surface.rectangles(boxes, { fill: colour, opacity: (isCrowd ? 0.8 : 0.3) * opacity });
      if (!isCrowd) this.surface.rectangles(boxes, { stroke: colour, width: 1.4, opacity });
    }
    // Operations that prove an anomaly stand out. The wrong answer is red, and so are those of other examples.
    const answers = new Set(run.stories.filter(({ blame }) => blame !== undefined).map(({ answer }) => answer));
    for (const { x, y, width, height, opacity, operation } of this.boxes) {
      const isProof = scene.filter.proves(run.operations[operation]);
      if (!isProof && !answers.has(operation)) continue;
      const isRight = isProof && scene.filter.blameOf(operation) === undefined;
      const style = isRight ? { stroke: palette.ink } : { stroke: palette.fail, fill: palette.fail };
      this.surface.rectangle(x, y, width, height, { ...style, width: 2.5, opacity });
    }
    const selected = this.boxes.find((box) => box.isSelected);
    if (selected) this.surface.rectangle(selected.x, selected.y, selected.width, selected.height, { stroke: palette.focus, width: 3.5 });
  }

  // A red line where the run was aborted, with the reason.
  #drawAbort() {
    const { run, view, palette } = this;
    const position = view.layout.aborted;
    if (!(position >= view.from && position <= view.to)) return;
    this.#drawAcross(position, { stroke: palette.fail, width: 3 });
    const [x, y] = view.point(position, 0);
    const text = visible(shortened(run.abort.label, Math.floor((view.width - TIMES) / 7)));
    const style = { size: 11, bold: true, fill: palette.fail, halo: palette.paper };
    if (view.isAcross) this.surface.text(x - 6, view.height - 12, text, { ...style, align: "right" });
    else this.surface.text(TIMES, y + 12, text, style);
  }

  // A line over all lanes.
  #drawAcross(position, style) {
    const { view } = this;
    const [x, y] = view.point(position, 0);
    this.surface.segments(view.isAcross ? [x, HEAD, x, view.height] : [TIMES - 6, y, view.width, y], style);
  }

  #box(from, to, place) {
    const { view } = this;
    const [x1, y1] = view.point(Math.max(from, view.from - 1), place);
    const [x2, y2] = view.point(Math.min(to, view.to + 1), place);
    const half = Math.min(7, view.laneGap / 5);
    return view.isAcross
      ? { x: x1, y: y1 - half, width: Math.max(4, x2 - x1), height: 2 * half }
      : { x: x1 - half, y: y1, width: 2 * half, height: Math.max(4, y2 - y1) };
  }

  #drawMarks() {
    const { run, view, palette, scene } = this;
    const last = new Float64Array(run.lanes.length).fill(-Infinity);
    for (let index = 0; index < run.marks.length; index += 1) {
      if (!scene.filter.mark[index] || run.marks[index].sign !== undefined) continue;
      const event = run.markEvent[index];
      const position = view.layout.position[event];
      if (position < view.from || position > view.to || !this.placeOf.has(run.lane[event])) continue;
      const [x, y] = this.#point(event, run.lane[event]);
      const { level } = run.marks[index];
      const colour = level === "error" ? palette.fail : level === "warning" ? palette.info : palette.ink;
      const isSelected = this.#isSelected("mark", index);
      // Circles do not touch, unless they say more than that there is a line.
      if (view.along(position) - last[run.lane[event]] < 10 && colour === palette.ink && !isSelected) continue;
      last[run.lane[event]] = view.along(position);
      this.surface.circle(x, y, isSelected ? 5 : 3, {
        fill: palette.paper, stroke: isSelected ? palette.focus : colour, opacity: this.#opacity(event) });
      this.dots.push({ x, y, mark: index });
    }
  }

  #drawInstant() {
    const { view, scene, palette } = this;
    if (scene.instant === null) return;
    const isAtCursor = scene.cursor >= 0 && this.run.time[scene.cursor] === scene.instant;
    const position = isAtCursor ? view.layout.position[scene.cursor] : view.layout.positionOf(scene.instant);
    if (position < view.from || position > view.to) return;
    this.#drawAcross(position, { stroke: palette.focus, width: 1.5, dash: [5, 3] });
  }

  // A ring around the event from which causes are followed.
  #drawCursor() {
    const { cursor } = this.scene;
    if (cursor < 0 || !this.placeOf.has(this.run.lane[cursor])) return;
    const [x, y] = this.#point(cursor, this.run.lane[cursor]);
    this.surface.circle(x, y, 6, { stroke: this.palette.focus, width: 2.5 });
  }

  #isSelected(kind, index) {
    const { selection } = this.scene;
    return selection !== null && selection.kind === kind && selection.index === index;
  }

  // The selection at a pixel; null for none. Operations and marks come before arrows, which are many.
  hit(x, y) {
    const dot = [...this.signs, ...this.dots].find((each) => Math.hypot(each.x - x, each.y - y) < 7);
    if (dot) return { kind: "mark", index: dot.mark };
    const box = this.boxes.findLast((each) =>
      x >= each.x - 3 && x <= each.x + each.width + 3 && y >= each.y - 3 && y <= each.y + each.height + 3);
    if (box) return { kind: "operation", index: box.operation };
    const command = this.commandBoxes.find((each) => x >= each.x - 1 && x <= each.x + each.width + 1 && y >= each.y - 1 && y <= each.y + each.height + 1);
    if (command) return { kind: "mark", index: command.mark };
    let [nearest, least] = [null, 8];
    for (const arrow of this.arrows) {
      const distance = distanceToSegment(x, y, arrow);
      if (distance < least) [nearest, least] = [arrow, distance];
    }
    return nearest && { kind: "message", index: nearest.message };
  }
}

// The power of two by which `count` is divided to be at most `limit`.
const strideFor = (count, limit) => (count > limit ? 2 ** Math.ceil(Math.log2(count / limit)) : 1);

function arrowHead(x1, y1, x2, y2) {
  const length = Math.hypot(x2 - x1, y2 - y1) || 1;
  const [dx, dy] = [(x2 - x1) / length, (y2 - y1) / length];
  const [x, y] = [x2 - dx * 7, y2 - dy * 7];
  return [x - dy * 3.2, y + dx * 3.2, x2, y2, x + dy * 3.2, y - dx * 3.2, x2, y2];
}

function distanceToSegment(x, y, { x1, y1, x2, y2 }) {
  const [dx, dy] = [x2 - x1, y2 - y1];
  const part = Math.max(0, Math.min(1, ((x - x1) * dx + (y - y1) * dy) / (dx * dx + dy * dy || 1)));
  return Math.hypot(x - x1 - dx * part, y - y1 - dy * part);
}
