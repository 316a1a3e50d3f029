// The stretch of a run that is in view, and where its positions and lanes stand on the screen.

// Space for lane names and for times, in pixels.
const HEAD = 40, TIMES = 76;

// The width of a client's column in a crowd of them, as a part of a node's.
const CROWDED_CLIENT = 0.3;

// The stretch of a run in view, in either orientation. `along` is the pixel along time, `across` that of lanes.
class View {
  constructor(layout) {
    Object.assign(this, { layout, isAcross: false, width: 0, height: 0, top: layout.start, scale: 1, shift: 0, edges: [0] });
  }

  // Takes the columns of a filter. Those of many clients are narrow, so that their nodes stay in view.
  arrange({ run, columns, story }) {
    const isClient = columns.map(([lane]) => run.lanes[lane].role === "client");
    const clients = isClient.filter(Boolean).length;
    const isCrowd = story === null && !this.isAcross && clients > Math.max(12, 4 * (columns.length - clients));
    this.isStory = story !== null;
    // Where each column begins and the last one ends, in lane gaps.
    this.edges = [0];
    for (const isNarrow of isClient) this.edges.push(this.edges.at(-1) + (isNarrow && isCrowd ? CROWDED_CLIENT : 1));
  }

  get length() { return (this.isAcross ? this.width - TIMES - 24 : this.height - HEAD) || 1; }

  get breadth() { return (this.isAcross ? this.height - HEAD : this.width - TIMES) || 1; }

  get from() { return this.top; }

  get to() { return this.top + this.length / this.scale; }

  // The distance of lanes in pixels: as much as there is room for, within limits. A story is squeezed more to fit.
  get laneGap() {
    const [least, most] = this.isAcross ? [this.isStory ? 16 : 26, 70] : this.isStory ? [18, 260] : [54, 190];
    return Math.max(least, Math.min(most, this.breadth / Math.max(1, this.edges.at(-1))));
  }

  along(position) { return (position - this.top) * this.scale; }

  across(place) { return ((this.edges[place] + (this.edges[place + 1] ?? 1)) / 2) * this.laneGap - this.shift; }

  // The pixel of a position and of a lane's place.
  point(position, place) {
    return this.isAcross
      ? [TIMES + 24 + this.along(position), HEAD + this.across(place)] : [TIMES + this.across(place), HEAD + this.along(position)];
  }

  positionAt(x, y) { return this.top + (this.isAcross ? x - TIMES - 24 : y - HEAD) / this.scale; }

  // Keeps at least a part of the run in view.
  clamp() {
    const span = this.layout.end - this.layout.start;
    this.scale = Math.min(400, Math.max(this.scale, (0.5 * this.length) / Math.max(span, 1e-6)));
    const seen = this.length / this.scale;
    const margin = Math.min(seen, 40 / this.scale);
    this.top = Math.max(this.layout.start - margin, Math.min(this.top, this.layout.end - seen + margin));
    if (seen > span + 2 * margin) this.top = this.layout.start - margin;
    const most = Math.max(0, this.edges.at(-1) * this.laneGap - this.breadth);
    this.shift = Math.max(0, Math.min(this.shift, most));
  }

  zoom(factor, position) {
    const place = (position - this.top) * this.scale;
    this.scale *= factor;
    this.clamp();
    this.top = position - place / this.scale;
    this.clamp();
  }

  // Shows the stretch from one position to another.
  show(from, to) {
    this.scale = this.length / Math.max(to - from, 1e-6);
    this.top = from;
    this.clamp();
  }

  centre(position) {
    this.top = position - this.length / this.scale / 2;
    this.clamp();
  }
}
