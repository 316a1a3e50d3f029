// Draws the part of a run that is in view, as a Lamport diagram: lanes for clients, nodes and services, arrows for
// messages, boxes for operations, tints for faults.

// The largest number of messages drawn at a time. Of more only every second, fourth, … is drawn, and the view says so.
const DRAWN_MESSAGES = 600;
// The same while the view moves, so that a frame takes less than 1/60 s. It is more than LABELLED_MESSAGES, so that labels
// stay while the view moves.
const MOVING_MESSAGES = 300;
// The least distance of the ends of two operations in a crowd, in pixels, at rest and while the view moves.
const CROWD_STEP = 6, MOVING_CROWD_STEP = 14;
// At most this many messages get labels and arrow heads; more would not be readable.
const LABELLED_MESSAGES = 220;
// The width of a label's letter in pixels, the most letters of a short label, and the fewest that one is shortened to.
const LETTER = 6, SHORT_LABEL = 16, LEAST_LABEL = 6;

class Diagram {
  constructor(run, palette) {
    Object.assign(this, { run, palette, arrows: [], boxes: [], dots: [], texts: new Map() });
  }

  // Draws a view on a surface. `scene` has `filter`, `related` (or null), `selection` (or null), `instant`, `cursor`, and
  // `isMoving` while the view moves.
  draw(surface, view, scene) {
    Object.assign(this, { surface, view, scene, arrows: [], boxes: [], dots: [], labels: [] });
    this.placeOf = new Map(scene.filter.lanes.map((lane, place) => [lane, place]));
    surface.begin(view.width, view.height, this.palette.paper);
    this.#drawFaults();
    this.#drawLanes();
    const isSparse = this.#drawMessages();
    this.#drawOperations();
    if (isSparse) this.#labelMessages();
    if (this.boxes.length <= LABELLED_MESSAGES) this.#labelOperations();
    this.#drawMarks();
    this.#drawInstant();
    this.#drawCursor();
    this.#drawTimes();
    this.#drawHead();
  }

  #opacity(event) {
    const { related } = this.scene;
    return related === null || (event >= 0 && related[event] > 0) ? 1 : 0.13;
  }

  #isInView(x, y) { return x > -20 && y > -20 && x < this.view.width + 20 && y < this.view.height + 20; }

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
    for (const [index, fault] of run.faults.entries()) {
      const from = view.layout.startOf(fault.start);
      const to = fault.end === undefined ? view.layout.end : view.layout.positionOf(fault.end);
      if (to < view.from || from > view.to) continue;
      this.#bar(from, to, null, { fill: palette.fault, opacity: 0.07 });
      // A fault that the account names, or that is selected, stands out.
      if (this.scene.named.has(fault.number) || this.#isSelected("fault", index)) {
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
    for (const [lane, place] of this.placeOf) {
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
    this.stride = strideFor(expected, DRAWN_MESSAGES);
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
      if (isDrop) {
        // A message lost when it is sent ends on its way; one that its receiver does not take ends just before it.
        const part = run.time[event] === run.time[send] ? 0.4 : 0.88;
        [x2, y2] = [x1 + (x2 - x1) * part, y1 + (y2 - y1) * part];
      }
      const alpha = isDrop ? opacity : Math.min(opacity, this.#opacity(event));
      add(colour, copy > 0 ? [7, 3] : [], alpha, [x1, y1, x2, y2]);
      if (isDrop) add(palette.fail, [], alpha, [x2 - 4, y2 - 4, x2 + 4, y2 + 4, x2 - 4, y2 + 4, x2 + 4, y2 - 4]);
      else if (hasHeads) add(colour, [], alpha, arrowHead(x1, y1, x2, y2));
      this.arrows.push({ message, x1, y1, x2, y2, copy, opacity: alpha });
    });
  }

  #labelMessages() {
    for (const arrow of this.arrows) {
      if (arrow.copy > 0 || arrow.opacity < 1) continue;
      const [dx, dy] = [arrow.x2 - arrow.x1, arrow.y2 - arrow.y1];
      const room = Math.floor((this.view.isAcross ? Math.hypot(dx, dy) / 0.7 : Math.abs(dx) - 18) / LETTER);
      const whole = this.#labelOf(arrow.message);
      // On an arrow that is long enough, else beside it if the label is short, else as much of it as there is room for.
      const choices = whole.length <= room ? [[whole, 0]]
        : [whole.length <= SHORT_LABEL && [whole, 6 + Math.abs(dx) / 2], room >= LEAST_LABEL && [shortened(whole, room), 0]];
      for (const [text, beside] of choices.filter(Boolean)) {
        const place = this.#placeLabel(arrow, LETTER * text.length, beside);
        if (place === undefined) continue;
        this.surface.text(...place, text, {
          size: 10, align: "center", fill: this.palette.label(this.run, arrow.message), halo: this.palette.paper });
        break;
      }
    }
  }

  // A free place for a label along an arrow, this far beside it; undefined if there is none.
  #placeLabel({ x1, y1, x2, y2 }, width, beside) {
    const shift = beside > 0 ? beside + width / 2 : 0;
    return [0.5, 0.34, 0.66, 0.2, 0.8].map((part) => [x1 + (x2 - x1) * part + shift, y1 + (y2 - y1) * part])
      .find(([x, y]) => this.#reserve(x - width / 2, y - 7, width, 13));
  }

  // A message's label, which is made once: while the view moves, labels are the same.
  #labelOf(message) {
    const { value } = this.scene.filter.story ?? {};
    if (this.texts.about !== value) this.texts = Object.assign(new Map(), { about: value });
    if (!this.texts.has(message)) this.texts.set(message, labelOf(this.run, message, value));
    return this.texts.get(message);
  }

  // Whether a label fits here without covering another or an operation; if so, the place is taken.
  #reserve(x, y, width, height) {
    if (x < TIMES || x + width > this.view.width || y < HEAD || y > this.view.height) return false;
    const covers = (other) => x < other.x + other.width && other.x < x + width && y < other.y + other.height && other.y < y + height;
    if (this.labels.some(covers) || this.boxes.some(covers)) return false;
    this.labels.push({ x, y, width, height });
    return true;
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
      if (end - lastEnd[operation.lane] < step && !isSelected && this.boxes.length > LABELLED_MESSAGES) return;
      if (!this.placeOf.has(operation.lane)) return;
      lastEnd[operation.lane] = end;
      const box = this.#box(from, to, this.placeOf.get(operation.lane));
      const opacity = Math.max(this.#opacity(operation.invoke), this.#opacity(operation.complete));
      const key = `${operation.outcome}|${opacity}`;
      if (!strokes.has(key)) strokes.set(key, { colour: palette.outcome(operation.outcome), opacity, boxes: [] });
      strokes.get(key).boxes.push(box.x, box.y, box.width, box.height);
      this.boxes.push({ ...box, operation: index, opacity, isSelected });
    });
    for (const { colour, opacity, boxes } of strokes.values()) {
      const isCrowd = this.boxes.length > LABELLED_MESSAGES;
      this.surface.rectangles(boxes, { fill: colour, opacity: (isCrowd ? 0.8 : 0.3) * opacity });
      if (!isCrowd) this.surface.rectangles(boxes, { stroke: colour, width: 1.4, opacity });
    }
    // Operations that prove an anomaly stand out.
    for (const { x, y, width, height, opacity, operation } of this.boxes) {
      if (scene.filter.proves(run.operations[operation])) this.surface.rectangle(x, y, width, height, { stroke: palette.ink, width: 2.5, opacity });
    }
    const selected = this.boxes.find((box) => box.isSelected);
    if (selected) this.surface.rectangle(selected.x, selected.y, selected.width, selected.height, { stroke: palette.focus, width: 3.5 });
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

  // Names the operations whose requests and replies are not drawn: these say the same.
  #labelOperations() {
    const isIn = (box, x, y) => x >= box.x && x <= box.x + box.width && y >= box.y - 1 && y <= box.y + box.height + 1;
    for (const box of this.boxes) {
      if (box.opacity < 1 || this.arrows.some(({ x1, y1, x2, y2 }) => isIn(box, x1, y1) || isIn(box, x2, y2))) continue;
      const operation = this.run.operations[box.operation];
      const text = labelOfOperation(operation);
      const width = 5.9 * text.length;
      const [x, y] = this.view.isAcross ? [box.x, box.y - 8] : [box.x + box.width + 4, Math.max(HEAD + 8, box.y + 7)];
      if (!this.#reserve(x, y - 6, width, 12)) continue;
      this.surface.text(x, y, text, { size: 10, fill: this.palette.ink, halo: this.palette.paper });
    }
  }

  #drawMarks() {
    const { run, view, palette, scene } = this;
    for (let index = 0; index < run.marks.length; index += 1) {
      if (!scene.filter.mark[index]) continue;
      const event = run.markEvent[index];
      const position = view.layout.position[event];
      if (position < view.from || position > view.to || !this.placeOf.has(run.lane[event])) continue;
      const [x, y] = this.#point(event, run.lane[event]);
      const { level } = run.marks[index];
      const colour = level === "error" ? palette.fail : level === "warning" ? palette.info : palette.ink;
      const isSelected = this.#isSelected("mark", index);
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
    const [x, y] = view.point(position, 0);
    const line = view.isAcross ? [x, HEAD, x, view.height] : [TIMES - 6, y, view.width, y];
    this.surface.segments(line, { stroke: palette.focus, width: 1.5, dash: [5, 3] });
  }

  // A ring around the event from which causes are followed.
  #drawCursor() {
    const { cursor } = this.scene;
    if (cursor < 0 || !this.placeOf.has(this.run.lane[cursor])) return;
    const [x, y] = this.#point(cursor, this.run.lane[cursor]);
    this.surface.circle(x, y, 6, { stroke: this.palette.focus, width: 2.5 });
  }

  // Times stand at positions of events: between them a compact layout has no scale.
  #drawTimes() {
    const { view, surface, palette } = this;
    if (view.isAcross) surface.rectangle(0, 0, view.width, HEAD, { fill: palette.paper, opacity: 0.92 });
    else surface.rectangle(0, 0, TIMES - 4, view.height, { fill: palette.paper, opacity: 0.92 });
    const labels = this.run.faults.map((fault) => this.#labelFault(fault)).filter((place) => place !== undefined);
    let last = "";
    for (const { time, position } of this.#instants()) {
      const [x, top] = view.point(position, 0);
      // Below the label of a fault that begins here.
      const y = labels.some((place) => Math.abs(place - top) < 13) ? top + 22 : top;
      const text = seconds(time);
      if (text === last) continue;
      last = text;
      const style = { fill: palette.muted, size: 11, halo: palette.paper };
      if (view.isAcross) surface.text(x, 30, text, { ...style, align: "center" });
      else surface.text(TIMES - 12, y, text, { ...style, align: "right" });
    }
  }

  // The instants whose times are written: those of events, or of a scale if positions are times.
  #instants() {
    const { view } = this;
    const distance = (view.isAcross ? 80 : view.layout.compact ? 26 : 56) / view.scale;
    const found = [];
    for (let position = view.top + 8 / view.scale; position < view.to; position += distance) {
      const instant = view.layout.compact ? view.layout.instantFrom(position) : { time: 1000 * position, position };
      if (instant === undefined || instant.position > view.to) break;
      if (instant.position >= view.layout.start && instant.position <= view.layout.end) found.push(instant);
      position = Math.max(position, instant.position);
    }
    return found;
  }

  // Writes a fault's label where it begins, or at the edge of the view. Returns the pixel; undefined if it is not in view.
  #labelFault(fault) {
    const { view, palette, surface } = this;
    const from = view.layout.startOf(fault.start);
    const to = fault.end === undefined ? view.layout.end : view.layout.positionOf(fault.end);
    if (to < view.from || from > view.to) return undefined;
    const [x, y] = view.point(Math.max(from, view.from), 0);
    const [left, top] = [Math.max(TIMES + 24, x + 2), Math.max(HEAD + 8, y + 8)];
    const style = { size: 10, bold: true, fill: palette.faultText, halo: palette.paper };
    if (view.isAcross) surface.text(left, 12, visible(shortened(fault.label, 40)), style);
    else surface.text(4, top, visible(shortened(fault.label, 15)), style);
    return view.isAcross ? left : top;
  }

  #drawHead() {
    const { run, view, surface, palette } = this;
    if (view.isAcross) surface.rectangle(0, HEAD, TIMES + 12, view.height, { fill: palette.paper, opacity: 0.92 });
    else surface.rectangle(TIMES - 4, 0, view.width, HEAD - 6, { fill: palette.paper });
    let end = -Infinity;
    for (const [lane, place] of this.placeOf) {
      const { role, name } = run.lanes[lane];
      const text = visible(shortened(name, 12));
      const style = { bold: role === "node", fill: role === "node" ? palette.ink : palette.muted, halo: palette.paper };
      if (view.isAcross) surface.text(8, HEAD + view.across(place), text, style);
      else {
        const x = TIMES + view.across(place);
        // Names of close lanes stand in two rows.
        const isTight = x - 3.3 * text.length < end;
        surface.text(x, isTight ? 10 : 24, text, { ...style, align: "center" });
        end = isTight ? end : x + 3.3 * text.length;
      }
    }
  }

  #isSelected(kind, index) {
    const { selection } = this.scene;
    return selection !== null && selection.kind === kind && selection.index === index;
  }

  // The selection at a pixel; null for none. Operations and marks come before arrows, which are many.
  hit(x, y) {
    const dot = this.dots.find((each) => Math.hypot(each.x - x, each.y - y) < 7);
    if (dot) return { kind: "mark", index: dot.mark };
    const box = this.boxes.findLast((each) =>
      x >= each.x - 3 && x <= each.x + each.width + 3 && y >= each.y - 3 && y <= each.y + each.height + 3);
    if (box) return { kind: "operation", index: box.operation };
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
