// The surface that a diagram is drawn on: a canvas, or an SVG document for export. Both have the same methods.
//
// A style is an object: `stroke` and `fill` are colours, `width` the line's in pixels, `dash` a list of lengths,
// `opacity` from 0 to 1. Segments are flat lists of coordinates: x1, y1, x2, y2, ….

class CanvasSurface {
  constructor(canvas, fonts) {
    this.context = canvas.getContext("2d");
    this.fonts = fonts;
    this.widths = new Map();
  }

  // Clears the surface, whose size is in pixels of the page.
  begin(width, height, paper) {
    const ratio = window.devicePixelRatio || 1;
    const { canvas } = this.context;
    const [wide, high] = [Math.round(width * ratio), Math.round(height * ratio)];
    if (canvas.width !== wide || canvas.height !== high) {
      // This resets the context.
      Object.assign(canvas, { width: wide, height: high });
      this.font = undefined;
    }
    this.context.setTransform(ratio, 0, 0, ratio, 0, 0);
    this.rectangle(0, 0, width, height, { fill: paper });
  }

  // A copy of the picture for `paste`.
  copy() {
    const { canvas } = this.context;
    const copy = new OffscreenCanvas(canvas.width, canvas.height);
    copy.getContext("2d").drawImage(canvas, 0, 0);
    return copy;
  }

  paste(picture) {
    this.context.globalAlpha = 1;
    const { a: ratio } = this.context.getTransform();
    this.context.drawImage(picture, 0, 0, picture.width / ratio, picture.height / ratio);
  }

  #apply(style) {
    const { context } = this;
    context.globalAlpha = style.opacity ?? 1;
    context.lineWidth = style.width ?? 1;
    context.setLineDash(style.dash ?? []);
    if (style.stroke) context.strokeStyle = style.stroke;
    if (style.fill) context.fillStyle = style.fill;
  }

  segments(coordinates, style) {
    if (coordinates.length === 0) return;
    this.#apply(style);
    const { context } = this;
    // One by one: a path of many lines that cross is several times slower to draw.
    for (let at = 0; at < coordinates.length; at += 4) {
      context.beginPath();
      context.moveTo(coordinates[at], coordinates[at + 1]);
      context.lineTo(coordinates[at + 2], coordinates[at + 3]);
      context.stroke();
    }
  }

  rectangle(x, y, width, height, style) {
    this.#apply(style);
    if (style.fill) this.context.fillRect(x, y, width, height);
    if (style.stroke) this.context.strokeRect(x, y, width, height);
  }

  // Rectangles of one style, as a flat list of x, y, width, height. One by one: a path of thousands is slower to fill.
  rectangles(coordinates, style) {
    this.#apply(style);
    const { context } = this;
    for (let at = 0; at < coordinates.length; at += 4) {
      const [x, y, width, height] = [coordinates[at], coordinates[at + 1], coordinates[at + 2], coordinates[at + 3]];
      if (style.fill) context.fillRect(x, y, width, height);
      if (style.stroke) context.strokeRect(x, y, width, height);
    }
  }

  circle(x, y, radius, style) {
    this.#apply(style);
    this.context.beginPath();
    this.context.arc(x, y, radius, 0, 2 * Math.PI);
    if (style.fill) this.context.fill();
    if (style.stroke) this.context.stroke();
  }

  // Writes a text; `halo` is the colour behind it, which keeps it readable over lines.
  text(x, y, text, style) {
    const { context } = this;
    this.#apply(style);
    this.#setFont(`${style.bold ? "600 " : ""}${style.size ?? 11}px`);
    context.textAlign = style.align ?? "left";
    context.textBaseline = "middle";
    if (style.halo) {
      const [width, height] = [this.#width(text), (style.size ?? 11) + 2];
      const left = x - width * { left: 0, center: 0.5, right: 1 }[context.textAlign];
      context.fillStyle = style.halo;
      context.fillRect(left - 2, y - height / 2, width + 4, height);
      context.fillStyle = style.fill;
    }
    context.fillText(text, x, y);
  }

  // Parsing a font takes longer than writing a short text.
  #setFont(font) {
    if (font === this.font) return;
    this.font = font;
    this.context.font = `${font} ${this.fonts}`;
  }

  // The width of a text in the present font, which is measured once: while the view moves, texts are the same.
  #width(text) {
    const key = `${this.font}|${text}`;
    if (!this.widths.has(key)) this.widths.set(key, this.context.measureText(text).width);
    return this.widths.get(key);
  }
}

class SVGSurface {
  constructor(fonts) {
    this.fonts = fonts;
    this.parts = [];
  }

  begin(width, height, paper) {
    [this.width, this.height] = [width, height];
    this.rectangle(0, 0, width, height, { fill: paper });
  }

  #style(style) {
    const attributes = { fill: style.fill ?? "none", stroke: style.stroke, opacity: style.opacity };
    if (style.stroke) Object.assign(attributes, { "stroke-width": style.width ?? 1, "stroke-dasharray": style.dash?.join(" ") });
    return this.#attributes(attributes);
  }

  #attributes(attributes) {
    return Object.entries(attributes).filter(([, value]) => value !== undefined && value !== "")
      .map(([name, value]) => ` ${name}="${escapeMarkup(typeof value === "number" ? rounded(value) : value)}"`).join("");
  }

  segments(coordinates, style) {
    if (coordinates.length === 0) return;
    let path = "";
    for (let at = 0; at < coordinates.length; at += 4) {
      const [x1, y1, x2, y2] = [0, 1, 2, 3].map((offset) => rounded(coordinates[at + offset]));
      path += `M${x1} ${y1}L${x2} ${y2}`;
    }
    this.parts.push(`<path d="${path}"${this.#style(style)}/>`);
  }

  rectangle(x, y, width, height, style) {
    this.parts.push(`<rect${this.#attributes({ x, y, width, height })}${this.#style(style)}/>`);
  }

  rectangles(coordinates, style) {
    for (let at = 0; at < coordinates.length; at += 4) {
      this.rectangle(...[0, 1, 2, 3].map((offset) => coordinates[at + offset]), style);
    }
  }

  circle(x, y, radius, style) {
    this.parts.push(`<circle${this.#attributes({ cx: x, cy: y, r: radius })}${this.#style(style)}/>`);
  }

  text(x, y, text, style) {
    const anchor = { left: "start", center: "middle", right: "end" }[style.align ?? "left"];
    const halo = style.halo ? { stroke: style.halo, "stroke-width": 3.5, "stroke-linejoin": "round", "paint-order": "stroke" } : {};
    const attributes = this.#attributes({
      x, y, fill: style.fill, opacity: style.opacity, "text-anchor": anchor, "dominant-baseline": "central",
      "font-size": style.size ?? 11, "font-weight": style.bold ? 600 : undefined, ...halo,
    });
    this.parts.push(`<text${attributes}>${escapeMarkup(text)}</text>`);
  }

  get markup() {
    const size = `width="${this.width}" height="${this.height}" viewBox="0 0 ${this.width} ${this.height}"`;
    return `<svg xmlns="http://www.w3.org/2000/svg" ${size} font-family="${escapeMarkup(this.fonts)}">\n${this.parts.join("\n")}\n</svg>\n`;
  }
}

const rounded = (number) => Math.round(number * 10) / 10;

function escapeMarkup(text) {
  return String(text).replace(/[&<>"]/g, (character) => ({ "&": "&amp;", "<": "&lt;", ">": "&gt;", '"': "&quot;" })[character]);
}
