// Selects the parts of a run that are shown.

class Filter {
  // `story` is one of the run's, or null for all of it. Setup is the same in every run, so it is left out unless it is all
  // that happened.
  constructor(run, story = null, hasSetup = run.operations.length === 0, hasHeartbeats = false) {
    Object.assign(this, { run, story, hasSetup, value: "", onlyLost: false, onlyRelated: false, hasChatter: story !== null, hasHeartbeats });
    this.nodes = new Set(run.nodes.keys());
    // Segments that only open, watch or end connections are hidden at first. A story has those that it needs.
    this.types = new Set([...run.types.keys()].filter((type) => story !== null || !/^tcp (?!reset)/.test(run.types[type])));
    this.apply(null);
  }

  // Decides for each message, operation and log line. `related` are the events related to the selection, or null. O(run).
  apply(related) {
    const { run, story } = this;
    const showsNode = (lane) => (run.lanes[lane].node < 0 || this.nodes.has(run.lanes[lane].node)) &&
      (this.hasSetup || story !== null || run.lanes[lane].role !== "setup");
    this.faults = run.faults.filter(({ number }) => !story?.irrelevantFaults?.includes(number));
    const matches = this.#matcher();
    const bodies = this.value === "" ? null : run.bodies.map(matches);
    // A search finds idle heartbeats too.
    const isFolding = story === null && !this.hasHeartbeats && this.value === "" && !this.onlyLost;
    this.message = new Uint8Array(run.messageCount);
    for (let message = 0; message < run.messageCount; message += 1) {
      this.message[message] =
        showsNode(run.from[message]) && showsNode(run.to[message]) && this.types.has(run.type[message]) &&
        (bodies === null || (run.body[message] > 0 && bodies[run.body[message] - 1])) &&
        (story === null || story.messages.has(message)) && !(isFolding && run.raft?.isHeartbeat[message]) &&
        (!this.onlyLost || run.isLost(message)) && this.#isRelated(related, run.send[message]) ? 1 : 0;
    }
    if (bodies !== null) this.#addPartners(showsNode);
    this.operation = run.operations.map((operation, index) =>
      showsNode(operation.lane) && (story === null || story.operations.has(index)) &&
      this.#isRelated(related, operation.invoke, operation.complete) &&
      (this.value === "" || this.proves(operation) || matches(`${operation.value ?? ""} ${operation.result ?? ""}`)));
    this.mark = run.marks.map((mark, index) =>
      showsNode(mark.lane) && (story === null || story.marks.has(index)) && this.#isRelated(related, run.markEvent[index]) &&
      (this.value === "" ? this.hasChatter || !mark.isChatter : matches(`${mark.text} ${mark.details ?? ""}`)));
    this.commands = commandsShown(run, this);
    const isUsed = this.#usedLanes();
    this.lanes = [...run.lanes.keys()].filter((lane) => showsNode(lane) && isUsed[lane]);
    this.lanes.sort((a, b) => this.#place(a) - this.#place(b) || a - b);
    this.#shareColumns();
    this.shown = this.message.reduce((sum, isShown) => sum + isShown, 0);
  }

  // What is shown, of all that the run has: "30 of 212 messages and 3 of 90 operations shown".
  get summary() {
    const { run } = this;
    const count = (flags) => flags.filter(Boolean).length;
    const signs = count(run.signs.map((mark) => this.mark[mark]));
    const parts = [[this.shown, run.totalMessages, "message"], [count(this.operation), run.totalOperations, "operation"],
      [signs, run.totalSigns, "mark"], [count(this.mark) - signs, run.totalMarks, "log line"],
      [this.faults.length, this.faults.length < run.faults.length ? run.faults.length : 0, "fault"]].filter(([, all], index) => all > 0 || index === 0).map((part) => share(...part));
    const isPartial = this.value !== "" && (run.body.includes(0) || run.bodies.some((body) => body.endsWith("…")));
    const advice = isPartial ? " (some message bodies are cut or missing here, so also search messages.jsonl)" : "";
    return `${[parts.slice(0, -1).join(", "), parts.at(-1)].filter(Boolean).join(" and ")} shown${advice}`;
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

  // What the operation with this index is called if the story shown, or without one any story, begins with it; undefined for others.
  blameOf(operation) {
    const { story } = this;
    return (story === null ? this.run.stories : [story]).find(({ answer }) => answer === operation)?.blame;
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

  // The lanes on which something is shown. Nodes always have theirs, except in a story that they are no part of, unless they are a few services.
  #usedLanes() {
    const { run, story } = this;
    const used = run.lanes.map((lane) => lane.role === "node" && (story === null || ((run.signs.length > 0 || story.moment !== undefined) && run.nodes.length <= 8)));
    this.message.forEach((isShown, message) => {
      if (isShown === 1) used[run.from[message]] = used[run.to[message]] = true;
    });
    this.operation.forEach((isShown, operation) => { used[run.operations[operation].lane] ||= isShown; });
    this.mark.forEach((isShown, mark) => { used[run.marks[mark].lane] ||= isShown; });
    return used;
  }

  // Gives each lane a column: `columns` are lists of lanes, and `placeOf` has the index of each lane's column. Outside a
  // story, a client that takes the place of another after a time-out takes its column too: a long run has thousands.
  #shareColumns() {
    const { run } = this;
    [this.columns, this.placeOf] = [[], new Map()];
    const latest = new Map();
    for (const lane of this.lanes) {
      const { thread, node } = run.lanes[lane];
      const key = `${thread}:${node}`;
      const before = thread === undefined || this.story !== null ? undefined : latest.get(key);
      const isFree = before !== undefined && run.time[run.lastEnd[before]] <= run.time[run.onLane.of(lane)[0]];
      const place = isFree ? this.placeOf.get(before) : this.columns.push([]) - 1;
      this.columns[place].push(lane);
      this.placeOf.set(lane, place);
      latest.set(key, lane);
    }
  }

  // Setup, then each node with its clients on its left, then the services.
  #place(lane) {
    const { role, node } = this.run.lanes[lane];
    if (role === "setup") return -1;
    return role === "service" ? Infinity : 2 * node + (role === "node" ? 1 : 0);
  }
}
