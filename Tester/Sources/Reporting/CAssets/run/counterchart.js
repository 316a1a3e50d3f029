// Where the values of a counter diverge, in a sentence and a chart with a line for each node.

/* global CanvasSurface, element, seconds, swatchOf, visible */

// eslint-disable-next-line no-unused-vars
class CounterChart {
  /** @param {object} divergence A result of `divergenceOf`. */
  constructor(run, divergence) {
    Object.assign(this, { run, ...divergence });
    const { right, wrong } = divergence;
    const link = ({ operation: { end } }) => element("a", { href: `#op-${end}` }, `operation ${end}`);
    const name = visible(run.nodes[wrong.node]);
    this.canvas = element("canvas", { role: "img", "aria-label": "The reads of each node and the sum of acknowledged adds over time" });
    this.legend = element("div", { class: "toolbar" });
    this.element = element("div", { class: "divergence" },
      element("p", {}, ...(right ? [`${name} last read the right sum at ${seconds(right.time)} (`, link(right), "). Its next read"]
        : [`${name} never read the right sum. Its first read`]),
      ` returned ${wrong.value} instead of ${wrong.sum} (`, link(wrong), ")."), this.canvas, this.legend);
  }

  draw(palette, fonts) {
    const { run, canvas, wrong, counter: { sums, reads } } = this;
    const { clientWidth: width, clientHeight: height } = canvas;
    const values = [...sums, ...reads].map(({ value }) => value);
    const [low, high] = [Math.min(...values), Math.max(1, ...values)];
    const x = (time) => 6 + (time / Math.max(1, run.end)) * (width - 12);
    const y = (value) => height - 18 - ((value - low) / (high - low)) * (height - 26);
    const series = [{ name: "sum", colour: palette.ink, points: [...sums, { ...sums.at(-1), time: run.end }] },
      ...run.nodes.slice(0, palette.kinds.length).map((name, node) =>
        ({ name, colour: palette.kinds[node], points: reads.filter((read) => read.node === node), isRead: true }))]
      .filter(({ points }) => points.length > 0);
    const surface = new CanvasSurface(canvas, fonts);
    surface.begin(width, height, palette.paper);
    surface.segments([x(wrong.time), 0, x(wrong.time), height - 14], { stroke: palette.fail, dash: [4, 3] });
    for (const { colour, points, isRead } of series) {
      // The sum is known at all times, but a node's value only at its reads.
      surface.segments(points.slice(1).flatMap(({ time, value }, index) => {
        const [x1, y1, x2, y2] = [x(points[index].time), y(points[index].value), x(time), y(value)];
        return isRead ? [x1, y1, x2, y2] : [x1, y1, x2, y1, x2, y1, x2, y2];
      }), { stroke: colour, width: 1.5 });
      for (const { time, value } of isRead ? points.slice(points.length > 20 ? -1 : 0) : []) surface.circle(x(time), y(value), 3, { fill: colour });
    }
    surface.text(4, height - 7, "0 s", { fill: palette.muted });
    surface.text(width - 4, height - 7, seconds(run.end), { fill: palette.muted, align: "right" });
    this.legend.replaceChildren("At the end:", ...series.map(({ name, colour, points }) =>
      element("span", { class: "choice" }, swatchOf(colour), `${visible(name)}: ${points.at(-1).value}`)));
  }
}
