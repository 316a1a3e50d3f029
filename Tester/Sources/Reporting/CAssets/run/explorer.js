// The walk through a run: the selection, the instant looked at, and the view. Draws at most once per frame.

// The least and the greatest distance of two events in pixels at which a view opens.
const READABLE_STEP = 12, WIDE_STEP = 24;
// The room before the first event and after the last one of a view that is fitted, in pixels.
const LABEL_ROOM = 22;

// The view moves as long as frames follow each other within this time, in milliseconds.
const MOVING_INTERVAL = 60;

class Explorer {
  // `log` is the `MergedLog`, or null.
  constructor(run, root, log, tabs) {
    Object.assign(this, { run, root, log, tabs, selection: null, related: null, cursor: -1, instant: run.end, isFramePending: false });
    this.filter = new Filter(run, run.stories[0] ?? null);
    this.view = new View(new Layout(run, true, this.filter));
    this.palette = new Palette(run, root);
    this.fonts = getComputedStyle(root).fontFamily;
    this.diagram = new Diagram(run, this.palette);
    this.details = new Details(run, this);
    this.explanation = new Explanation(this);
    this.operationList = new OperationList(run, this);
    this.statePanel = new StatePanel(run, new States(run));
    this.diskStrip = run.disks.length > 0 ? new DiskStrip(run, this.palette) : null;
    this.raftPanel = run.raft ? new RaftPanel(this) : null;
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
      type: "range", class: "scrub", min: Math.floor(run.start / 1000), max: Math.ceil(run.end / 1000), step: "1", "aria-label": "Time",
      input: () => this.lookAt(Number(this.slider.value) * 1000) });
    this.toolbar = buildToolbar(this);
    this.status = element("p", { class: "status", role: "status" });
    this.shownNote = element("span", { role: "status" });
    this.wholeButton = button("Show the whole run", () => this.showWhole());
    this.lanesNote = element("span");
    const turn = (label, name, part) => button(label, () => {
      this.view.shift += part * this.view.breadth;
      this.view.clamp();
      this.schedule();
    }, { "aria-label": name });
    [this.lanesBefore, this.lanesAfter] = [turn("←", `Previous ${this.run.nodeNoun}s`, -0.8), turn("→", `Next ${this.run.nodeNoun}s`, 0.8)];
    this.lanesBar = element("div", { class: "lanes" }, this.lanesBefore, this.lanesNote, this.lanesAfter);
    this.root.replaceChildren(
      ...(run.excerpt ? [element("p", { class: "note" }, this.#excerptNote())] : []),
      this.toolbar, this.overviewCanvas, ...(this.diskStrip ? [this.diskStrip.element] : []), this.slider,
      ...(this.raftPanel ? [this.raftPanel.element] : []),
      element("div", { class: "frame" }, this.canvas),
      element("div", { class: "toolbar shown" }, this.lanesBar, this.shownNote, this.wholeButton,
        run.signs.length > 0 && (this.legend = recordLegend(run, this.palette))),
      this.status, this.details.element, element("div", { class: "dock" }, this.statePanel.element, this.log?.element ?? null));
    this.root.hidden = false;
  }

  #label() {
    return `Lamport diagram of ${counted(this.run.messageCount, "message")} among ${counted(this.run.nodes.length, this.run.nodeNoun)}`;
  }

  #excerptNote() {
    const { run } = this;
    const parts = [[run.messageCount, run.totalMessages, "message"], [run.operations.length, run.totalOperations, "operation"]]
      .filter(([shown, all]) => shown < all).map(([shown, all, name]) => `${counted(shown, name)} of ${all.toLocaleString("en-US")}`);
    return `This report includes ${parts.join(" and ")}, from ${seconds(run.excerpt[0])} to ${seconds(run.excerpt[1])}` +
      `${run.stories.length > 0 ? ", plus any that the explanations cite" : ""}. ` +
      "See messages.jsonl and history.jsonl for the rest, or run eddy diagram to draw any other part.";
  }

  // Shows a story of the run, or with null all of it. Filters are cleared, and nothing is selected.
  show(story, hasSetup = undefined, hasHeartbeats = false) {
    const { run, view } = this;
    Object.assign(this, { filter: new Filter(run, story, hasSetup, hasHeartbeats), selection: null, related: null, cursor: -1 });
    this.named = faultsNamedIn(accountOf(run, story));
    this.explanation.show(story);
    const toolbar = buildToolbar(this);
    this.toolbar.replaceWith(toolbar);
    this.toolbar = toolbar;
    this.#arrange();
    this.#fit();
    this.instant = story === null ? view.layout.timeAt(view.to) : story.time;
    if (this.raftPanel && story !== null) this.raftPanel.position = story.moment;
    this.#updatePanels();
  }

  // Leaves a story for the whole run, at the story's wrong answer.
  showWhole() {
    const { story } = this.filter;
    this.show(null);
    if (story !== null) this.lookAt(story.time);
  }

  // Opens the view: on all of a story; on as much of the whole run as is readable, from its beginning or up to where it was
  // aborted.
  #fit() {
    const { run, view, filter: { story, hasSetup, columns } } = this;
    const { start, end } = view.layout;
    const readable = view.length / READABLE_STEP;
    // Room for the labels of the first and the last operation.
    const margin = Math.max(1, (LABEL_ROOM * (end - start)) / (view.length - 2 * LABEL_ROOM));
    // Servers talk to each other before operations begin.
    const begin = (run.operations.length > 0 && !hasSetup) || (run.signs.length > 0 && run.end > 0) ? Math.max(start, view.layout.startOf(0)) : start;
    // Of the messages that lead up to a broken rule of Raft, the last ones matter most.
    if (story?.moment && end - start > readable) view.show(end + 2 - readable, end + 2);
    else if (story !== null || end - start + 2 <= readable) view.show(start - margin, Math.max(end + margin, start + view.length / WIDE_STEP));
    else if (run.abort) view.show(end + 3 - readable, end + 3);
    else view.show(begin, begin + readable);
    view.shift = 0;
    this.#revealLane(story?.moment?.node ?? run.operations[story?.answer]?.lane ?? run.marks[story?.failure]?.lane ?? columns.find(([lane]) => run.lanes[lane].role === "node")?.[0]);
    this.fitted = this.#viewpoint;
  }

  get #viewpoint() { return `${this.view.top} ${this.view.scale} ${this.view.shift}`; }

  // Places what the filter shows.
  #arrange() {
    const { view, filter } = this;
    view.layout = new Layout(this.run, view.layout.compact, filter);
    view.arrange(filter);
    view.clamp();
    const subject = filter.story?.isRoute ? "one value" : "the explanation";
    setText(this.shownNote, `${filter.summary}${filter.story === null ? "." : `, filtered to ${subject}.`}`);
    this.wholeButton.hidden = filter.story === null;
    this.log?.filter(filter.story?.irrelevantFaults ?? []);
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
    this.#address(fragmentOf(this.run, selection));
    this.#updatePanels();
    this.schedule();
  }

  // Makes the address name the selection, unless it does: an operation has two numbers. Setting an empty `location.hash`
  // would scroll to the top of the page.
  #address(fragment) {
    const named = selectionOfFragment(this.run, location.hash.slice(1));
    if (fragment === (named === undefined ? location.hash.slice(1) : fragmentOf(this.run, named))) return;
    history.pushState(null, "", `${location.href.split("#")[0]}${fragment === "" ? "" : `#${fragment}`}`);
  }

  // Goes to an event and brings it into view.
  visit(event) {
    if (event < 0) return;
    // An event that the filter hides is shown with its story, or else with the whole run.
    if (!this.filter.showsEvent(event)) this.show(this.run.stories.find((story) => tells(this.run, story, event)) ?? null);
    if (!this.filter.showsEvent(event)) this.show(null, true, true);
    this.select(selectionOf(this.run, event), event);
    const position = this.view.layout.position[event];
    // A long story is too dense to be read as a whole.
    if (this.filter.story !== null && this.view.layout.compact && this.view.scale < READABLE_STEP / 2) this.view.zoom(READABLE_STEP / this.view.scale, position);
    const margin = (LABEL_ROOM - 1) / this.view.scale;
    if (position < this.view.from + margin || position > this.view.to - margin) this.view.centre(position);
    this.#revealLane(this.run.lane[event]);
    this.schedule();
  }

  #revealLane(lane) {
    const place = this.filter.placeOf.get(lane);
    if (place === undefined) return;
    const at = this.view.across(place);
    if (at < 0 || at > this.view.breadth) this.view.shift += at - this.view.breadth / 2;
    this.view.clamp();
  }

  // The next event that the filter shows, in the order of the run.
  step(direction) {
    const { run, filter } = this;
    const start = this.cursor >= 0 ? this.cursor : run.eventsUntil(this.view.layout.timeAt(this.view.from)) - direction;
    for (let event = start + direction; event >= 0 && event < run.eventCount; event += direction) {
      if (filter.showsEvent(event) && filter.placeOf.has(run.lane[event])) return this.visit(event);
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
    // A line of the log. A story hides most messages, so the whole run is shown around the line.
    const line = /^at-(-?\d+)$/.exec(fragment);
    if (line) {
      this.show(null, Number(line[1]) < 0 || undefined);
      this.lookAt(Number(line[1]));
      return this.#comeIntoView();
    }
    const story = this.run.stories[/^story-(\d+)$/.exec(fragment)?.[1]];
    if (story) {
      this.show(story);
      return this.#comeIntoView();
    }
    const selection = selectionOfFragment(this.run, fragment);
    if (selection === undefined || (!isAgain && fragment === fragmentOf(this.run, this.selection))) return undefined;
    if (selection.kind === "fault") {
      const fault = this.run.faults[selection.index];
      if (!this.filter.faults.includes(fault) || this.view.layout.stretchOf(fault) === undefined) this.show(null);
      this.select(selection);
      this.lookAt(this.instant);
    } else {
      // A link to the end of an operation leads to that end.
      this.visit(selection.kind === "operation" ? this.run.eventOfEntry(Number(fragment.slice("op-".length))) : eventsOf(this.run, selection)[0]);
    }
    return this.#comeIntoView();
  }

  #comeIntoView() {
    this.tabs.open(this.root);
    this.canvas.scrollIntoView({ block: "nearest" });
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
    this.#reshape(() => {
      this.view.isAcross = isAcross;
      this.view.arrange(this.filter);
    });
  }

  filterChanged() {
    const { view } = this;
    const middle = view.layout.timeAt((view.from + view.to) / 2);
    this.filter.apply(this.related);
    this.#arrange();
    view.centre(view.layout.positionOf(middle));
  }

  resize() {
    this.explanation.draw();
    // Another tab is open, or on paper a picture takes the place of the diagram.
    if (this.canvas.clientWidth === 0 && this.view.width > 0) return;
    this.log?.reveal();
    this.overview.resize();
    this.diskStrip?.draw(this.overview, this.fonts);
    this.#reshape(() => Object.assign(this.view, { width: this.canvas.clientWidth || 600, height: this.canvas.clientHeight || 400 }));
  }

  // Changes the room that the view has. A view that nobody has moved stays fitted.
  #reshape(change) {
    const isFitted = this.fitted === this.#viewpoint;
    change();
    this.view.clamp();
    if (isFitted) this.#fit();
    this.schedule();
  }

  #recolour() {
    Object.assign(this.palette, new Palette(this.run, this.root));
    this.legend?.replaceChildren(...recordLegend(this.run, this.palette).childNodes);
    this.resize();
  }

  #updateInstant() {
    clearTimeout(this.panelTimer);
    this.panelTimer = undefined;
    this.statePanel.update(this.instant);
    this.raftPanel?.update();
    this.log?.follow(this.instant);
    this.slider.value = Math.round(this.instant / 1000);
    this.slider.setAttribute("aria-valuetext", seconds(this.instant));
  }

  #updatePanels() {
    this.#updateInstant();
    this.details.update(this.selection, this.cursor);
    if (this.selection === null) this.#announce(`Select a message or ${this.run.signs.length > 0 ? "a mark" : "an operation"} to see its contents, causes and effects.`);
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
    this.overview.draw(this.overviewSurface, view.layout.timeAt(view.from), view.layout.timeAt(view.to), this.instant, this.filter.faults);
    const note = this.diagram.stride > 1 ? `Showing 1 in ${this.diagram.stride} messages. Zoom in to see all.` : "";
    setText(this.drawnNote, note);
    this.#noteLanes();
  }

  // Says which nodes are in view, unless all are.
  #noteLanes() {
    const { run, view, filter } = this;
    const nodes = filter.columns.map(([lane], place) => ({ lane: run.lanes[lane], at: view.across(place) })).filter(({ lane }) => lane.role === "node");
    const inView = nodes.filter(({ at }) => at >= 0 && at <= view.breadth);
    this.lanesBar.hidden = inView.length === nodes.length;
    this.lanesBefore.disabled = !nodes.some(({ at }) => at < 0);
    this.lanesAfter.disabled = !nodes.some(({ at }) => at > view.breadth);
    const [first, last] = [inView[0], inView.at(-1)].map((node) => visible(node?.lane.name ?? "None"));
    const all = counted(nodes.length, run.nodeNoun);
    setText(this.lanesNote, inView.length > 1 ? `${first} to ${last} of ${all} are in view` : `${first} of ${all} is in view`);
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
