// Selects the parts of a run that are shown.

class Filter {
  // `story` is one of the run's, or null for all of it. Setup is the same in every run, so it is left out unless it is all
  // that happened.
  constructor(run, story = null, hasSetup = run.operations.length === 0) {
    Object.assign(this, { run, story, hasSetup, value: "", onlyLost: false, onlyRelated: false });
    this.nodes = new Set(run.nodes.keys());
    // Segments that only open, watch or end connections are hidden at first.
    this.types = new Set([...run.types.keys()].filter((type) => !/^tcp (?!reset)/.test(run.types[type])));
    this.apply(null);
  }

  // Decides for each message, operation and log line. `related` are the events related to the selection, or null. O(run).
  apply(related) {
    const { run, story } = this;
    const showsNode = (lane) => (run.lanes[lane].node < 0 || this.nodes.has(run.lanes[lane].node)) &&
      (this.hasSetup || run.lanes[lane].role !== "setup");
    const matches = this.#matcher();
    const bodies = this.value === "" ? null : run.bodies.map(matches);
    this.message = new Uint8Array(run.messageCount);
    for (let message = 0; message < run.messageCount; message += 1) {
      this.message[message] =
        showsNode(run.from[message]) && showsNode(run.to[message]) && this.types.has(run.type[message]) &&
        (bodies === null || (run.body[message] > 0 && bodies[run.body[message] - 1])) &&
        (story === null || story.messages.has(message)) &&
        (!this.onlyLost || run.isLost(message)) && this.#isRelated(related, run.send[message]) ? 1 : 0;
    }
    if (bodies !== null || story !== null) this.#addPartners(showsNode);
    this.operation = run.operations.map((operation, index) =>
      showsNode(operation.lane) && (story === null || story.operations.has(index)) &&
      this.#isRelated(related, operation.invoke, operation.complete) &&
      (this.value === "" || this.proves(operation) || matches(`${operation.value ?? ""} ${operation.result ?? ""}`)));
    this.mark = run.marks.map((mark, index) =>
      showsNode(mark.lane) && (story === null || story.marks.has(index)) && this.#isRelated(related, run.markEvent[index]) &&
      (this.value === "" || matches(mark.text)));
    const isUsed = this.#usedLanes();
    this.lanes = [...run.lanes.keys()].filter((lane) => showsNode(lane) && isUsed[lane]);
    this.lanes.sort((a, b) => this.#place(a) - this.#place(b) || a - b);
    this.shown = this.message.reduce((sum, isShown) => sum + isShown, 0);
  }

  showsEvent(event) {
    const { kind, subject } = this.run;
    switch (kind[event]) {
      case LOG: return this.mark[subject[event]];
      case INVOKE: case COMPLETE: return this.operation[subject[event]];
      default: return this.message[subject[event]] === 1;
    }
  }

  // A request about a value is shown with its reply, and a reply with its request: one alone tells little.
  #addPartners(showsNode) {
    const { run, message: shown } = this;
    for (const message of shown.keys()) {
      const partner = run.partners[message];
      if (shown[message] === 1 && partner >= 0 && showsNode(run.from[partner]) && showsNode(run.to[partner])) shown[partner] = 2;
    }
    for (const message of shown.keys()) shown[message] = Math.min(1, shown[message]);
  }

  // The operations that prove an anomaly are always shown, also those that lack the value looked for.
  proves(operation) {
    const { proof } = this.story ?? this.run;
    return proof.has(operation.entry) || proof.has(operation.end);
  }

  #isRelated(related, ...events) {
    return !this.onlyRelated || related === null || events.some((event) => event >= 0 && related[event] > 0);
  }

  // Whether a text has the value as a whole word or number.
  #matcher() {
    const value = this.value.replace(/[.*+?^${}()|[\]\\]/g, "\\$&");
    const word = new RegExp(`(^|[^\\p{L}\\p{N}_.-])${value}($|[^\\p{L}\\p{N}_-])`, "u");
    return (text) => word.test(text);
  }

  // The lanes on which something is shown. Nodes always have theirs, except in a story that they are no part of.
  #usedLanes() {
    const { run, story } = this;
    const used = run.lanes.map((lane) => lane.role === "node" && story === null);
    this.message.forEach((isShown, message) => {
      if (isShown === 1) used[run.from[message]] = used[run.to[message]] = true;
    });
    this.operation.forEach((isShown, operation) => { used[run.operations[operation].lane] ||= isShown; });
    return used;
  }

  // Setup, then each node with its clients on its left, then the services.
  #place(lane) {
    const { role, node } = this.run.lanes[lane];
    if (role === "setup") return -1;
    return role === "service" ? Infinity : 2 * node + (role === "node" ? 1 : 0);
  }
}
