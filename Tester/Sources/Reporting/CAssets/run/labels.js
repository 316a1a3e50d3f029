// The labels of a diagram's arrows and boxes. None covers another: those that matter most take their places first.

// The width of a label's letter in pixels, the most letters of a short label, and the fewest that one is shortened to.
const LETTER = 6, SHORT_LABEL = 16, LEAST_LABEL = 6;

class Labels {
  constructor(run, palette) {
    Object.assign(this, { run, palette, texts: new Map() });
  }

  // Labels what a `Diagram` has drawn. Of arrows or boxes that are too many, only the operations of a story get labels.
  draw({ surface, view, scene, arrows, boxes, signs, laneLabels }, hasFewArrows, hasFewBoxes) {
    // The cross of a lost message may be all that shows the fault. In a crowd, crosses would leave no room for the proof.
    const crosses = arrows.filter(({ isDrop }) => isDrop && hasFewArrows).map(({ x2, y2 }) => ({ x: x2 - 7, y: y2 - 5, width: 14, height: 10 }));
    Object.assign(this, { surface, view, scene, arrows, boxes, taken: crosses });
    this.#labelProof();
    if (hasFewArrows) this.#labelLosses();
    this.#labelLanes(laneLabels);
    this.#labelSigns(signs.length <= LABELLED_MESSAGES ? signs : signs.filter(({ isFailed }) => isFailed).slice(0, LABELLED_MESSAGES));
    if (hasFewBoxes) this.#nameNewClients();
    if (hasFewArrows) this.#labelMessages();
    if (hasFewBoxes) this.#labelOperations();
  }

  // Names the operations of a story by the numbers of its account. The wrong answer comes first, and is always named.
  #labelProof() {
    const { run, view, palette, scene: { filter: { story } } } = this;
    if (story === null) return;
    const boxes = new Map(this.boxes.map((box) => [box.operation, box]));
    for (const entry of story.proof) {
      const box = boxes.get(run.operationOfEntry.get(entry));
      if (box === undefined || box.isNamed) continue;
      const blame = this.scene.filter.blameOf(box.operation);
      const room = Math.min(64, Math.floor((view.width - TIMES - 8) / LETTER));
      const text = shortened(`${blame === undefined ? "" : `${blame}: `}#${entry} ${labelOfOperation(run.operations[box.operation], room)}`, room);
      const place = this.#placeBeside(box, LETTER * text.length, blame !== undefined);
      if (place === undefined) continue;
      box.isNamed = true;
      this.surface.text(place.x, place.y, text, {
        size: 10, bold: true, align: place.align, fill: blame === undefined ? palette.ink : palette.fail, halo: palette.paper });
    }
  }

  // The arrow of a lost message ends before its destination, so the cross names it.
  #labelLosses() {
    const { run, palette } = this;
    for (const { message, x1, x2, y2 } of this.arrows.filter(({ isDrop, opacity }) => isDrop && opacity === 1)) {
      const text = visible(`to ${shortened(run.laneName(run.to[message]), 12)}`);
      const width = LETTER * text.length;
      const [ahead, behind] = x2 >= x1 ? [x2 + 8, x2 - 8 - width] : [x2 - 8 - width, x2 + 8];
      const place = [[ahead, y2], [x2 - width / 2, y2 + 11], [x2 - width / 2, y2 - 11], [behind, y2 + 6]]
        .find(([left, middle]) => this.#reserve(left, middle - 5.5, width, 11));
      if (place) this.surface.text(...place, text, { size: 10, bold: true, fill: palette.fail, halo: palette.paper });
    }
  }

  // Writes Raft roles and terms beside the nodes' lines, on the right if there is room. Among many clients they cover boxes.
  #labelLanes(labels) {
    const { view, palette } = this;
    for (const { x, y, text, isFailure } of labels) {
      const width = LETTER * text.length;
      const places = view.isAcross ? [[x, y - 12], [x, y + 13], [x - width, y + 13]] : [[x + 13, y + 6], [x - 13 - width, y + 6], [x + 13, y - 6]];
      const avoiding = (boxes) => places.find(([left, middle]) => this.#reserve(left, middle - 5.5, width, 11, boxes));
      const place = avoiding(this.boxes) ?? avoiding([]);
      if (place) this.surface.text(...place, text, { size: 10, bold: true, fill: isFailure ? palette.fail : palette.ink, halo: palette.paper });
    }
  }

  // Names the marks of the record, on the right of their line if there is room. Failures come first.
  #labelSigns(signs) {
    const { run, view, palette } = this;
    for (const { x, y, mark, isFailed } of signs) {
      const text = visible(shortened(run.marks[mark].text, isFailed ? 64 : 44));
      const width = (isFailed ? 1.1 : 0.95) * LETTER * text.length;
      const places = view.isAcross ? [[x - 4, y + 14], [x - width, y + 14], [x - 4, y + 26]] : [[x + 11, y], [x - 11 - width, y]];
      const place = places.find(([left, middle]) => this.#reserve(left, middle - 5.5, width, 11));
      if (place === undefined) continue;
      const isLeft = place[0] + width <= x;
      this.surface.text(place[0] + (isLeft ? width : 0), place[1], text, {
        size: 10, bold: isFailed, align: isLeft ? "right" : "left", fill: isFailed ? palette.fail : palette.ink, halo: palette.paper });
    }
  }

  // A free place for a label at a box: on its left, which its arrows are not, or above, below or on its right. If there is
  // none, undefined, or above it all the same if `isNeeded`.
  #placeBeside({ x, y, width, height }, length, isNeeded) {
    const { view } = this;
    const within = (left) => Math.max(TIMES, Math.min(left, view.width - length));
    const [top, bottom] = [Math.max(HEAD + 14, y), Math.min(view.height - 16, y + height)];
    const over = within(x + width / 2 - length / 2);
    const places = [[x - 5 - length, top + 5, "right"], [x - 5 - length, bottom - 5, "right"], [over, top - 8, "center"],
      [over, bottom + 8, "center"], [x + width + 5, (top + bottom) / 2, "left"], [within(x), top - 8, "left"], [within(x), bottom + 8, "left"]];
    const hidesNoArrow = ([left, middle]) => !this.arrows.some(({ x2, y2 }) => x2 > left && x2 < left + length && Math.abs(y2 - middle) < 7);
    let place = [...places.filter(hidesNoArrow), ...places].find(([left, middle]) => this.#reserve(left, middle - 6, length, 12));
    if (place === undefined && isNeeded) {
      place = places[2];
      this.taken.push({ x: over, y: top - 14, width: length, height: 12 });
    }
    return place && { x: place[0] + length * { left: 0, center: 0.5, right: 1 }[place[2]], y: place[1], align: place[2] };
  }

  // Writes the name of a client where it takes over a column.
  #nameNewClients() {
    const { run, view, palette } = this;
    for (const box of this.boxes) {
      const { lane, invoke } = run.operations[box.operation];
      const isNew = run.onLane.of(lane)[0] === invoke && this.scene.filter.columns[this.scene.filter.placeOf.get(lane)][0] !== lane;
      if (!isNew || view.layout.position[invoke] < view.from) continue;
      const text = visible(shortened(run.laneName(lane), 12));
      const place = this.#placeBeside(box, LETTER * text.length, false);
      if (place) this.surface.text(place.x, place.y, text, { size: 10, align: place.align, fill: palette.muted, halo: palette.paper });
    }
  }

  #labelMessages() {
    // One label is enough for the arrows of a route that start at one point.
    const fans = () => new Map(this.arrows.map((each) => [`${each.x1} ${each.y1} ${this.run.type[each.message]}`, each]));
    for (const arrow of this.scene.filter.story?.isRoute ? fans().values() : this.arrows) {
      if (arrow.copy > 0 || arrow.opacity < 1) continue;
      const [dx, dy] = [arrow.x2 - arrow.x1, arrow.y2 - arrow.y1];
      const room = Math.floor((this.view.isAcross ? Math.hypot(dx, dy) / 0.7 : Math.abs(dx) - 18) / LETTER);
      const whole = this.#labelOf(arrow.message);
      // On an arrow that is long enough, else beside it if the label is short, else as much of it as there is room for.
      const choices = whole.length <= room ? [[whole, 0]]
        : [whole.length <= SHORT_LABEL && [whole, 8 + Math.abs(dx) / 2], room >= LEAST_LABEL && [shortened(whole, room), 0]];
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
    const { story } = this.scene.filter;
    if (this.texts.story !== story) this.texts = Object.assign(new Map(), { story });
    // In a widened story, the contents of the messages are the explanation.
    if (!this.texts.has(message)) this.texts.set(message, labelOf(this.run, message, story?.value, story?.isWide ? 64 : undefined));
    return this.texts.get(message);
  }

  // Whether a label fits here without covering another or an operation; if so, the place is taken.
  #reserve(x, y, width, height, boxes = this.boxes) {
    if (x < TIMES || x + width > this.view.width || y < HEAD || y > this.view.height) return false;
    const covers = (other) => x < other.x + other.width && other.x < x + width && y < other.y + other.height && other.y < y + height;
    if (this.taken.some(covers) || boxes.some(covers)) return false;
    this.taken.push({ x, y, width, height });
    return true;
  }

  // Names the operations whose requests and replies are not drawn: these say the same.
  #labelOperations() {
    const isIn = (box, x, y) => x >= box.x && x <= box.x + box.width && y >= box.y - 1 && y <= box.y + box.height + 1;
    for (const box of this.boxes) {
      if (box.isNamed || box.opacity < 1 || this.arrows.some(({ x1, y1, x2, y2 }) => isIn(box, x1, y1) || isIn(box, x2, y2))) continue;
      const operation = this.run.operations[box.operation];
      const text = labelOfOperation(operation);
      const width = 5.9 * text.length;
      const [x, y] = this.view.isAcross ? [box.x, box.y - 8] : [box.x + box.width + 4, Math.max(HEAD + 8, box.y + 7)];
      if (!this.#reserve(x, y - 6, width, 12)) continue;
      this.surface.text(x, y, text, { size: 10, fill: this.palette.ink, halo: this.palette.paper });
    }
  }
}
