// The walk through a run: the selection, the instant looked at, and the view. Draws at most once per frame.

// The least and the greatest distance of two events in pixels at which a view opens.
const READABLE_STEP = 12, WIDE_STEP = 24;

// The view moves as long as frames follow each other within this time, in milliseconds.
const MOVING_INTERVAL = 60;

class Explorer {
  constructor(run, root) {
    Object.assign(this, { run, root, selection: null, related: null, cursor: -1, instant: run.end, isFramePending: false });
    this.filter = new Filter(run, run.stories[0] ?? null);
    this.view = new View(new Layout(run, true, this.filter));
    this.palette = new Palette(run, root);
    this.fonts = getComputedStyle(root).fontFamily;
    this.diagram = new Diagram(run, this.palette);
    this.details = new Details(run, this);
    this.operationList = new OperationList(run, this);
    this.statePanel = new StatePanel(run, new States(run));
    this.#build();
    this.overview = new Overview(run, this.overviewCanvas, this.palette);
    this.surface = new CanvasSurface(this.canvas, this.fonts);
    this.overviewSurface = new CanvasSurface(this.overviewCanvas, this.fonts);
    attachDiagramInput(this);
    attachOverviewInput(this);
    new ResizeObserver(() => this.resize()).observe(this.canvas);
    matchMedia("(prefers-color-scheme: dark)").addEventListener("change", () => this.#recolour());
    window.addEventListener("hashchange", () => this.#follow());
    // A link that is followed again leads there again, though the address stays the same.
    document.addEventListener("click", ({ target }) => {
      if (target instanceof Element && target.closest("a")?.hash === location.hash) this.#follow(true);
    });
    this.resize();
    this.show(this.filter.story);
    this.#follow();
  }

  #build() {
    const { run } = this;
    this.canvas = element("canvas", {
      class: "diagram-canvas", tabindex: "0", role: "application", "aria-label": this.#label(), "aria-describedby": "walk-keys" });
    this.overviewCanvas = element("canvas", { class: "overview-canvas", role: "img", "aria-label": "The whole run: messages over time, faults, latencies" });
    this.slider = element("input", {
      type: "range", min: Math.floor(run.start / 1000), max: Math.ceil(run.end / 1000), step: "1", "aria-label": "Instant",
      input: () => this.lookAt(Number(this.slider.value) * 1000) });
    this.toolbar = buildToolbar(this);
    this.status = element("p", { class: "status", role: "status" });
    this.lanesNote = element("span");
    const turn = (label, name, part) => button(label, () => {
      this.view.shift += part * this.view.breadth;
      this.view.clamp();
      this.schedule();
    }, { "aria-label": name });
    [this.lanesBefore, this.lanesAfter] = [turn("←", "Nodes before", -0.8), turn("→", "Nodes after", 0.8)];
    this.lanesBar = element("div", { class: "lanes" }, this.lanesBefore, this.lanesNote, this.lanesAfter);
    this.root.replaceChildren(
      ...(run.excerpt ? [element("p", { class: "note" }, this.#excerptNote())] : []),
      this.toolbar, this.overviewCanvas, element("label", { class: "scrub" }, "Instant ", this.slider),
      this.lanesBar,
      element("div", { class: "split" }, element("div", { class: "frame" }, this.canvas),
        element("aside", { "aria-label": "Selection" }, this.details.element, this.operationList.element)),
      this.status, this.statePanel.element, buildKeys());
    this.root.hidden = false;
  }

  #label() {
    return `Lamport diagram of ${counted(this.run.messageCount, "message")} among ${counted(this.run.nodes.length, "node")}`;
  }

  #excerptNote() {
    const { run } = this;
    const parts = [[run.messageCount, run.totalMessages, "message"], [run.operations.length, run.totalOperations, "operation"]]
      .filter(([shown, all]) => shown < all).map(([shown, all, name]) => `${counted(shown, name)} of ${all.toLocaleString("en-US")}`);
    return `This page has ${parts.join(" and ")}, those from ${seconds(run.excerpt[0])} to ${seconds(run.excerpt[1])}. ` +
      "All are in messages.jsonl and history.jsonl; eddy diagram draws any part.";
  }

  // Shows a story of the run, or with null all of it: the whole of it where that is readable, else around what matters.
  // Filters are cleared, and nothing is selected.
  show(story, hasSetup = undefined) {
    const { run, view } = this;
    Object.assign(this, { filter: new Filter(run, story, hasSetup), selection: null, related: null, cursor: -1 });
    this.named = faultsNamedIn(accountOf(run, story));
    const toolbar = buildToolbar(this);
    this.toolbar.replaceWith(toolbar);
    this.toolbar = toolbar;
    this.#arrange();
    const { start, end } = view.layout;
    const readable = view.length / READABLE_STEP;
    // Servers talk to each other before operations begin.
    const begin = run.operations.length > 0 && !this.filter.hasSetup ? Math.max(start, view.layout.startOf(0)) : start;
    const focus = story === null ? begin + readable / 2 : this.#middleOf(selectionOf(run, story.focus));
    if (end - start + 2 <= readable) view.show(start - 1, Math.max(end + 1, start + view.length / WIDE_STEP));
    else view.show(focus - readable / 2, focus + readable / 2);
    this.instant = story === null ? view.layout.timeAt(view.to) : run.time[story.focus];
    this.#updatePanels();
  }

  // The position in the middle of a message or an operation.
  #middleOf(selection) {
    const positions = Array.from(eventsOf(this.run, selection), (event) => this.view.layout.position[event]);
    const [first, last] = positions.reduce(([low, high], each) => [Math.min(low, each), Math.max(high, each)], [Infinity, -Infinity]);
    return (first + last) / 2;
  }

  // Places what the filter shows.
  #arrange() {
    const { view, filter } = this;
    view.layout = new Layout(this.run, view.layout.compact, filter);
    view.lanes = filter.lanes;
    view.clamp();
    this.#announce(`${counted(filter.shown, "message")} of ${this.run.messageCount.toLocaleString("en-US")} shown`);
    this.schedule();
  }

  // Selects something, or nothing. `cursor` is the event of it from which causes are followed.
  select(selection, cursor = -1) {
    this.selection = selection;
    this.cursor = cursor >= 0 ? cursor : selection === null ? -1 : (eventsOf(this.run, selection)[0] ?? -1);
    this.related = selection === null || selection.kind === "fault" ? null : relatives(this.run, selection);
    if (this.filter.onlyRelated) this.filterChanged();
    if (this.cursor >= 0) this.instant = this.run.time[this.cursor];
    else if (selection?.kind === "fault") this.instant = this.run.faults[selection.index].start;
    const fragment = fragmentOf(this.run, selection);
    if (fragment !== location.hash.slice(1)) location.hash = fragment;
    this.#updatePanels();
    this.schedule();
  }

  // Goes to an event and brings it into view.
  visit(event) {
    if (event < 0) return;
    // An event that the filter hides is shown with its story, or else with the whole run.
    if (!this.filter.showsEvent(event)) this.show(this.run.stories.find((story) => tells(this.run, story, event)) ?? null);
    if (!this.filter.showsEvent(event)) this.show(null, true);
    this.select(selectionOf(this.run, event), event);
    const position = this.view.layout.position[event];
    const margin = 30 / this.view.scale;
    if (position < this.view.from + margin || position > this.view.to - margin) this.view.centre(position);
    this.#revealLane(this.run.lane[event]);
    this.schedule();
  }

  #revealLane(lane) {
    const place = this.filter.lanes.indexOf(lane);
    if (place < 0) return;
    const at = this.view.across(place);
    if (at < 0 || at > this.view.breadth) this.view.shift += at - this.view.breadth / 2;
    this.view.clamp();
  }

  // The next event that the filter shows, in the order of the run.
  step(direction) {
    const { run, filter } = this;
    const start = this.cursor >= 0 ? this.cursor : run.eventsUntil(this.view.layout.timeAt(this.view.from)) - direction;
    for (let event = start + direction; event >= 0 && event < run.eventCount; event += direction) {
      if (filter.showsEvent(event) && filter.lanes.includes(run.lane[event])) return this.visit(event);
    }
    return undefined;
  }

  lookAt(instant) {
    this.instant = Math.max(this.run.start, Math.min(instant, this.run.end));
    const position = this.view.layout.positionOf(this.instant);
    if (position < this.view.from || position > this.view.to) this.view.centre(position);
    // While the instant moves, texts follow a few times per second: they take longer than the diagram.
    this.panelTimer ??= setTimeout(() => this.#updateInstant(), 80);
    this.schedule();
  }

  // Follows the link in the address. The current selection stays where it is, unless `isAgain`.
  #follow(isAgain = false) {
    const fragment = location.hash.slice(1);
    const instant = /^t-(-?\d+(?:\.\d+)?)$/.exec(fragment);
    if (instant) {
      this.lookAt(Number(instant[1]) * 1e6);
      return this.#comeIntoView();
    }
    const story = this.run.stories[/^story-(\d+)$/.exec(fragment)?.[1]];
    if (story) {
      this.show(story);
      return this.#comeIntoView();
    }
    const selection = selectionOfFragment(this.run, fragment);
    if (selection === undefined || (!isAgain && fragment === fragmentOf(this.run, this.selection))) return undefined;
    this.select(selection);
    if (selection.kind === "fault") this.lookAt(this.instant);
    else this.visit(this.cursor);
    return this.#comeIntoView();
  }

  #comeIntoView() {
    this.root.scrollIntoView({ block: "start" });
    this.canvas.focus({ preventScroll: true });
  }

  // Places events by their order, or by their times. The same part of the run stays in view.
  setCompact(isCompact) {
    const { view } = this;
    const [from, to] = [view.layout.timeAt(view.from), view.layout.timeAt(view.to)];
    view.layout = new Layout(this.run, isCompact, this.filter);
    view.show(view.layout.startOf(from), view.layout.positionOf(to));
    this.schedule();
  }

  setAcross(isAcross) {
    this.view.isAcross = isAcross;
    this.view.clamp();
    this.schedule();
  }

  filterChanged() {
    const { view } = this;
    const middle = view.layout.timeAt((view.from + view.to) / 2);
    this.filter.apply(this.related);
    this.#arrange();
    view.centre(view.layout.positionOf(middle));
  }

  resize() {
    this.view.width = this.canvas.clientWidth || 600;
    this.view.height = this.canvas.clientHeight || 400;
    this.overview.resize();
    this.view.clamp();
    this.schedule();
  }

  #recolour() {
    Object.assign(this.palette, new Palette(this.run, this.root));
    this.resize();
  }

  #updateInstant() {
    clearTimeout(this.panelTimer);
    this.panelTimer = undefined;
    this.statePanel.update(this.instant);
    this.slider.value = Math.round(this.instant / 1000);
    this.slider.setAttribute("aria-valuetext", seconds(this.instant));
  }

  #updatePanels() {
    this.#updateInstant();
    this.details.update(this.selection, this.cursor);
    if (this.selection === null) this.#announce("Nothing is selected.");
    if (this.cursor >= 0) this.#announce(`${describeEvent(this.run, this.cursor)}, at ${seconds(this.run.time[this.cursor])}`);
  }

  #announce(text) { setText(this.status, text); }

  schedule() {
    if (this.isFramePending) return;
    this.isFramePending = true;
    requestAnimationFrame(() => {
      this.isFramePending = false;
      this.draw();
    });
  }

  get scene() {
    const { filter, related, selection, instant, cursor, isMoving, named } = this;
    return { filter, related, selection, instant, cursor, isMoving, named };
  }

  draw() {
    const { view } = this;
    this.#noteMovement();
    this.diagram.draw(this.surface, view, this.scene);
    this.overview.draw(this.overviewSurface, view.layout.timeAt(view.from), view.layout.timeAt(view.to), this.instant);
    const note = this.diagram.stride > 1 ? `Every ${this.diagram.stride}th message is drawn. Zoom in to see all.` : "";
    setText(this.drawnNote, note);
    this.#noteLanes();
  }

  // Says which nodes are in view, unless all are.
  #noteLanes() {
    const { run, view, filter } = this;
    const nodes = filter.lanes.map((lane, place) => ({ lane: run.lanes[lane], at: view.across(place) })).filter(({ lane }) => lane.role === "node");
    const inView = nodes.filter(({ at }) => at >= 0 && at <= view.breadth);
    this.lanesBar.hidden = inView.length === nodes.length;
    this.lanesBefore.disabled = !nodes.some(({ at }) => at < 0);
    this.lanesAfter.disabled = !nodes.some(({ at }) => at > view.breadth);
    const names = inView.length === 0 ? "No node" : `${visible(inView[0].lane.name)} to ${visible(inView.at(-1).lane.name)}`;
    setText(this.lanesNote, `${names} of ${counted(nodes.length, "node")} are in view`);
  }

  // While the view moves, less is drawn. Once it rests, it is drawn again with all that there is room for.
  #noteMovement() {
    const now = performance.now();
    this.isMoving = now - this.lastFrame < MOVING_INTERVAL;
    this.lastFrame = now;
    clearTimeout(this.restTimer);
    if (this.isMoving) this.restTimer = setTimeout(() => this.schedule(), 2 * MOVING_INTERVAL);
  }

  // The view as an SVG document.
  svg() {
    this.isMoving = false;
    const surface = new SVGSurface(this.fonts);
    this.diagram.draw(surface, this.view, this.scene);
    // Clicks must find the boxes and arrows of the canvas again, not those of the SVG.
    this.schedule();
    return surface.markup;
  }

  saveSVG() { download("diagram.svg", "image/svg+xml", this.svg()); }

  saveMermaid() { download("diagram.mmd", "text/plain", mermaid(this.run, this.view, this.filter)); }
}
