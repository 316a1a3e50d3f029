// The whole run in a strip: messages over time, lost ones in red, latencies of operations as dots, faults as tints, and a
// frame around what the diagram shows. Dragging draws a new frame; dragging the frame moves it.

class Overview {
  constructor(run, canvas, palette) {
    Object.assign(this, { run, canvas, palette, height: 40, width: 600, background: null });
    this.#count();
    this.resize();
  }

  // Takes the width that the canvas has on the page, in pixels.
  resize() {
    this.width = this.canvas.clientWidth || 600;
    this.background = null;
  }

  // Messages and lost messages per pixel column are counted once, in as many bins as a wide screen has pixels.
  #count() {
    const { run } = this;
    this.bins = 600;
    this.counts = new Int32Array(this.bins);
    this.lost = new Int32Array(this.bins);
    for (let message = 0; message < run.messageCount; message += 1) {
      // Those of setup come all at once, and would make all others look few.
      if (run.lanes[run.from[message]].role === "setup" || run.lanes[run.to[message]].role === "setup") continue;
      const bin = this.#bin(run.time[run.send[message]]);
      this.counts[bin] += 1;
      if (run.isLost(message)) this.lost[bin] += 1;
    }
    this.most = Math.max(1, ...this.counts);
    this.longest = run.operations.reduce((longest, each) => Math.max(longest, this.#latency(each)), 1);
  }

  #latency(operation) {
    return operation.complete < 0 ? 0 : this.run.time[operation.complete] - this.run.time[operation.invoke];
  }

  #bin(time) {
    const part = (time - this.run.start) / Math.max(1, this.run.end - this.run.start);
    return Math.max(0, Math.min(this.bins - 1, Math.floor(part * this.bins)));
  }

  x(time) { return ((time - this.run.start) / Math.max(1, this.run.end - this.run.start)) * this.width; }

  time(x) {
    const part = Math.max(0, Math.min(1, x / this.width));
    return this.run.start + part * (this.run.end - this.run.start);
  }

  // Draws the frame over what does not change, which is kept as a picture.
  draw(surface, from, to, instant, faults) {
    const { palette, height, width } = this;
    if (this.background === null || faults !== this.faults) {
      this.faults = faults;
      this.#drawRun(surface);
      this.background = surface.copy();
    } else surface.paste(this.background);
    const [left, right] = [this.x(from), this.x(to)];
    surface.rectangle(left, 1, Math.max(3, right - left), height - 2, { stroke: palette.focus, width: 2 });
    surface.rectangle(left, 1, Math.max(3, right - left), height - 2, { fill: palette.focus, opacity: 0.12 });
    if (instant !== null) {
      surface.segments([this.x(instant), 0, this.x(instant), height], { stroke: palette.focus, width: 1.5, dash: [5, 3] });
    }
  }

  // Whole seconds, at least 80 pixels apart.
  #drawTimes(surface) {
    const { run, palette, width } = this;
    const least = (80 * (run.end - run.start)) / width;
    const step = [1e6, 2e6, 5e6, 1e7, 2e7, 6e7, 3e8, 6e8].find((each) => each >= least) ?? 3.6e9;
    for (let time = 0; time <= run.end; time += step) {
      const x = this.x(time);
      surface.segments([x, 0, x, 5], { stroke: palette.muted });
      if (x < width - 30) surface.text(x + 3, 8, `${time / 1e6} s`, { fill: palette.muted, size: 10 });
    }
  }

  #drawRun(surface) {
    const { run, palette, height, width } = this;
    surface.begin(width, height, palette.panel);
    for (const fault of this.faults) {
      const [start, end] = [this.x(fault.start), this.x(fault.end ?? run.end)];
      surface.rectangle(start, 0, Math.max(1, end - start), height, { fill: palette.fault, opacity: 0.18 });
    }
    const binWidth = width / this.bins;
    for (let bin = 0; bin < this.bins; bin += 1) {
      const bar = (count) => Math.round((count / this.most) * (height - 14));
      const [all, lost] = [bar(this.counts[bin]), Math.max(this.lost[bin] > 0 ? 2 : 0, bar(this.lost[bin]))];
      if (all > 0) surface.rectangle(bin * binWidth, height - all, binWidth, all, { fill: palette.client, opacity: 0.7 });
      if (lost > 0) surface.rectangle(bin * binWidth, height - lost, binWidth, lost, { fill: palette.fail });
    }
    for (const operation of run.operations) {
      if (operation.complete < 0) continue;
      const y = height - 6 - (this.#latency(operation) / this.longest) * (height - 14);
      const x = this.x(run.time[operation.complete]);
      surface.rectangle(x - 1, y - 1, 2, 2, { fill: palette.outcome(operation) });
    }
    for (const mark of run.signs.filter((each) => run.marks[each].sign === "failed")) {
      surface.rectangle(Math.min(width - 7, this.x(run.time[run.markEvent[mark]]) - 3), 14, 7, 7, { fill: palette.fail });
    }
    for (const { time } of run.stories.filter((story) => story.moment)) {
      surface.rectangle(Math.min(width - 7, this.x(time) - 3), 14, 7, 7, { fill: palette.fail });
    }
    if (run.abort) surface.rectangle(width - 3, 0, 3, height, { fill: palette.fail });
    this.#drawTimes(surface);
  }
}
