// The margins of a diagram: times and faults along one, the names of lanes along the other.

// The room for a line of text in a margin, and the furthest that a fault's label moves to find some, in pixels.
const LINE = 13, LABEL_DRIFT = 4 * LINE;

class Margins {
  // `scene` is that of `Diagram.draw`.
  constructor(run, palette, surface, view, scene) {
    Object.assign(this, { run, palette, surface, view, scene, taken: [] });
  }

  draw() {
    const { view, surface, palette } = this;
    if (view.isAcross) surface.rectangle(0, 0, view.width, HEAD, { fill: palette.paper, opacity: 0.92 });
    else surface.rectangle(0, 0, TIMES - 4, view.height, { fill: palette.paper, opacity: 0.92 });
    // What an account names comes first.
    this.#drawTimes(this.#citedInstants());
    this.#labelFaults();
    this.#drawTimes(this.#instants());
    this.#drawHead();
  }

  // Takes the room from one pixel along time to another in a row of the margin. Returns whether it was free.
  #take(row, from, to) {
    if (this.taken.some((other) => other.row === row && from < other.to && other.from < to)) return false;
    this.taken.push({ row, from, to });
    return true;
  }

  // Times stand at positions of events: between them a compact layout has no scale.
  #drawTimes(instants) {
    const { view, surface, palette } = this;
    const style = { fill: palette.muted, size: 11, halo: palette.paper };
    this.written ??= new Set();
    for (const { time, position } of instants) {
      const [x, y] = view.point(position, 0);
      const text = seconds(time);
      if (this.written.has(text) || !(view.isAcross ? this.#take(1, x - 28, x + 28) : this.#take(0, y - LINE / 2, y + LINE / 2))) continue;
      this.written.add(text);
      if (view.isAcross) surface.text(x, 30, text, { ...style, align: "center" });
      else surface.text(TIMES - 12, y, text, { ...style, align: "right" });
    }
  }

  // The instants of the entries that a story cites, as far as they are in view.
  #citedInstants() {
    const { run, view, scene } = this;
    const { story } = scene.filter;
    return (story?.failure === undefined ? Array.from(story?.proof ?? [], (entry) => run.eventOfEntry(entry)) : [story.focus])
      .filter((event) => event >= 0 && scene.filter.showsEvent(event))
      .map((event) => ({ time: run.time[event], position: view.layout.position[event] }))
      .filter(({ position }) => position >= view.from && position <= view.to);
  }

  // The instants whose times are written: those of events, or of a scale if positions are times.
  #instants() {
    const { view } = this;
    const distance = (view.isAcross ? 80 : view.layout.compact ? 26 : 56) / view.scale;
    const found = [];
    for (let position = view.top + 4 / view.scale; position < view.to; position += distance) {
      const instant = view.layout.compact ? view.layout.instantFrom(position) : { time: 1000 * position, position };
      if (instant === undefined || instant.position > view.to) break;
      if (instant.position >= view.layout.start && instant.position <= view.layout.end) found.push(instant);
      position = Math.max(position, instant.position);
    }
    return found;
  }

  // Writes each fault's label where it begins or at the edge of the view, or else at the next free place.
  #labelFaults() {
    const { view, palette, surface } = this;
    const style = { size: 10, bold: true, fill: palette.faultText, halo: palette.paper };
    for (const fault of this.scene.filter.faults) {
      const stretch = view.layout.stretchOf(fault);
      if (stretch === undefined || stretch.to < view.from || stretch.from > view.to) continue;
      const [x, y] = view.point(Math.max(stretch.from, view.from), 0);
      const text = visible(shortened(fault.label, view.isAcross ? 40 : 15));
      const [start, size, reach] = view.isAcross
        ? [Math.max(TIMES + 24, x + 2), LETTER * text.length + 10, 4 * LABEL_DRIFT] : [Math.max(HEAD + 2, y + 2), LINE, LABEL_DRIFT];
      let at = start;
      while (at <= start + reach && !this.#take(0, at, at + size)) at += 4;
      if (at > start + reach) continue;
      if (view.isAcross) surface.text(at, 12, text, style);
      else surface.text(4, at + LINE / 2, text, style);
    }
  }

  #drawHead() {
    const { run, view, surface, palette, scene } = this;
    if (view.isAcross) surface.rectangle(0, HEAD, TIMES + 12, view.height, { fill: palette.paper, opacity: 0.92 });
    else surface.rectangle(TIMES - 4, 0, view.width, HEAD - 6, { fill: palette.paper });
    // Of the clients that share a column, the one that has it where the view begins. Nodes are named first.
    const heads = scene.filter.columns.map((lanes, place) =>
      ({ place, ...run.lanes[lanes.findLast((lane) => view.layout.beginningOf(lane) <= view.from) ?? lanes[0]] }));
    for (const { place, role, name } of heads.sort((a, b) => (a.role === "client") - (b.role === "client"))) {
      const text = visible(shortened(name, 12));
      const style = { bold: role === "node", fill: role === "node" ? palette.ink : palette.muted, halo: palette.paper };
      if (view.isAcross) {
        surface.text(8, HEAD + view.across(place), text, style);
        continue;
      }
      const [x, half] = [TIMES + view.across(place), 3.3 * text.length + 2];
      if (x < TIMES || x > view.width) continue;
      // Names of close lanes stand in two rows.
      const y = [24, 10].find((row) => this.#take(row, x - half, x + half));
      if (y !== undefined) surface.text(x, y, text, { ...style, align: "center" });
    }
  }
}
