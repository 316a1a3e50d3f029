// The run as the page embeds it, in typed arrays. `Tester/Sources/Reporting/Report/EmbeddedRun/EmbeddedRun.swift` writes the data.

// Kinds of events, in the order in which they are numbered.
const RECEIVE = 0, DROP = 1, LOG = 2, COMPLETE = 3, INVOKE = 4, SEND = 5;

// Groups of numbers by key: `of(key)` are the numbers of a key in the order in which they came. O(count) to make.
class Groups {
  constructor(keyCount, count, keyOf) {
    this.starts = new Int32Array(keyCount + 1);
    for (let index = 0; index < count; index += 1) {
      const key = keyOf(index);
      if (key >= 0) this.starts[key + 1] += 1;
    }
    for (let key = 0; key < keyCount; key += 1) this.starts[key + 1] += this.starts[key];
    const next = this.starts.slice();
    this.members = new Int32Array(this.starts[keyCount]);
    for (let index = 0; index < count; index += 1) {
      const key = keyOf(index);
      if (key < 0) continue;
      this.members[next[key]] = index;
      next[key] += 1;
    }
  }

  of(key) {
    return this.members.subarray(this.starts[key], this.starts[key + 1]);
  }
}

// The events, messages, operations, faults and log lines of a run. Events are in an order that is consistent with
// happens-before. Times are in microseconds since the start of operations.
class Run {
  constructor(data) {
    Object.assign(this, {
      nodes: data.nodes, lanes: data.lanes, bodies: decodeTexts(data.bodies), operations: data.operations, marks: data.marks,
      nodeNoun: data.nodeNoun ?? "node", faults: data.faults, command: data.command, excerpt: data.excerpt, totalMessages: data.messageCount,
      totalOperations: data.operationCount ?? data.operations.length, totalMarks: data.markCount ?? data.marks.length, abort: data.abort,
      reasons: data.events.reasons, causes: data.events.causes, types: data.messages.types, states: data.states ?? [], proof: new Set(data.proof ?? []),
    });
    this.disks = (data.disks ?? []).map((disk) => new Disk(disk, data.nodes[disk.node]));
    // The marks that are entries of the record and no log lines, and the number of all that the run has.
    this.signs = [...this.marks.keys()].filter((mark) => this.marks[mark].sign !== undefined);
    this.totalSigns = data.signCount ?? 0;
    this.raft = data.raft && new RaftStates(data.raft, data.messages.count);
    this.#readMessages(data.messages);
    this.#readEvents(data.events);
    this.#join();
    this.stories = (data.stories ?? []).map((story) => this.#readStory(story));
  }

  // A story is the proof of an example of an anomaly. `entry` is the wrong answer, `answer` the index of its operation, and
  // `focus` the event at which that ends. `value` is what the story is about, if it is about a value. A story of a failed
  // assertion, command or service has no operations; `failure` is its mark. A story of a broken Raft rule has a `moment`.
  // A story with `isRoute` proves nothing: it follows `value` to all nodes. The diagram opens at `time`,
  // without the faults whose numbers are in `irrelevantFaults`.
  #readStory({ proof, operations, messages, marks, ...rest }) {
    const indices = (entries, indexOf) => new Set(entries.map((entry) => indexOf.get(entry)).filter((index) => index !== undefined));
    const answer = this.operationOfEntry.get(proof[0]);
    const { invoke, complete } = this.operations[answer] ?? { invoke: 0, complete: 0 };
    const focus = this.markEvent[rest.failure] ?? Math.max(invoke, complete);
    return {
      ...rest, proof: new Set(proof), entry: proof[0], answer, focus, time: rest.moment?.time ?? this.time[focus], marks: new Set(marks),
      messages: indices(messages, this.messageOfNumber), operations: indices([...proof, ...operations], this.operationOfEntry),
    };
  }

  #readMessages(data) {
    this.messageCount = data.count;
    const column = (name, Type) => Type.from(decodeColumn(data[name], data.count));
    this.from = column("from", Int32Array);
    this.to = column("to", Int32Array);
    this.type = column("type", Int32Array);
    this.body = column("body", Int32Array);
    this.number = column("numbers", Float64Array).map(signed);
    for (let index = 1; index < data.count; index += 1) this.number[index] += this.number[index - 1];
  }

  #readEvents(data) {
    const count = data.count;
    this.eventCount = count;
    this.time = decodeColumn(data.times, count);
    const codes = decodeColumn(data.codes, count);
    this.kind = new Uint8Array(count);
    this.subject = new Int32Array(count);
    this.reason = new Int8Array(count).fill(-1);
    this.lane = new Int32Array(count);
    const last = new Int32Array(6);
    let [time, drops] = [data.origin, 0];
    for (let event = 0; event < count; event += 1) {
      time += this.time[event];
      this.time[event] = time;
      const kind = codes[event] % 8;
      last[kind] += signed(Math.floor(codes[event] / 8));
      this.kind[event] = kind;
      this.subject[event] = last[kind];
      if (kind === DROP) {
        this.reason[event] = data.drops[drops];
        drops += 1;
      }
      this.lane[event] = this.#laneOf(kind, last[kind]);
    }
  }

  #laneOf(kind, subject) {
    if (kind === SEND) return this.from[subject];
    if (kind === RECEIVE || kind === DROP) return this.to[subject];
    return kind === LOG ? this.marks[subject].lane : this.operations[subject].lane;
  }

  // Joins events with what they are events of.
  #join() {
    this.send = new Int32Array(this.messageCount).fill(-1);
    for (const operation of this.operations) operation.invoke = operation.complete = -1;
    // By lane: the event at which its last operation ends; Infinity if that never does.
    this.lastEnd = this.lanes.map(() => Infinity);
    this.markEvent = new Int32Array(this.marks.length).fill(-1);
    for (let event = 0; event < this.eventCount; event += 1) {
      const subject = this.subject[event];
      if (this.kind[event] === SEND) this.send[subject] = event;
      if (this.kind[event] === INVOKE) this.operations[subject].invoke = event;
      if (this.kind[event] === COMPLETE) this.operations[subject].complete = event;
      if (this.kind[event] === INVOKE || this.kind[event] === COMPLETE) this.lastEnd[this.lane[event]] = this.kind[event] === INVOKE ? Infinity : event;
      if (this.kind[event] === LOG) this.markEvent[subject] = event;
    }
    const arrives = (event) => this.kind[event] === RECEIVE || this.kind[event] === DROP;
    this.arrivals = new Groups(
      this.messageCount, this.eventCount, (event) => (arrives(event) ? this.subject[event] : -1));
    // A lost message is seen by nobody: it is no event of its receiver.
    this.onLane = new Groups(
      this.lanes.length, this.eventCount, (event) => (this.kind[event] === DROP ? -1 : this.lane[event]));
    this.placeOnLane = new Int32Array(this.eventCount).fill(-1);
    for (let lane = 0; lane < this.lanes.length; lane += 1) {
      this.onLane.of(lane).forEach((event, place) => { this.placeOnLane[event] = place; });
    }
    this.messageOfNumber = new Map(Array.from(this.number, (number, index) => [number, index]));
    this.operationOfEntry = new Map();
    this.operations.forEach((operation, index) => {
      this.operationOfEntry.set(operation.entry, index);
      if (operation.end !== undefined) this.operationOfEntry.set(operation.end, index);
    });
  }

  // For each message, the request that it answers or the reply to it; −1 for none. Made when it is first asked for.
  get partners() {
    this.madePartners ??= this.#findPartners();
    return this.madePartners;
  }

  // A reply has the number of its request in `in_reply_to`, and goes to the request's sender.
  #findPartners() {
    const partners = new Int32Array(this.messageCount).fill(-1);
    const requests = new Map();
    for (let message = 0; message < this.messageCount; message += 1) {
      const body = this.bodyOf(message) ?? "";
      const answered = /"in_reply_to":\s*(\d+)/.exec(body);
      const asked = /"msg_id":\s*(\d+)/.exec(body);
      const request = answered ? requests.get(`${this.to[message]}:${this.from[message]}:${answered[1]}`) : undefined;
      if (request !== undefined) [partners[message], partners[request]] = [request, message];
      if (asked) requests.set(`${this.from[message]}:${this.to[message]}:${asked[1]}`, message);
    }
    return partners;
  }

  get start() { return Math.min(this.time[0] ?? 0, this.raft?.times[0] ?? Infinity); }

  get end() {
    return this.abort?.time ?? Math.max(this.time.at(-1) ?? 0, this.raft?.times.at(-1) ?? -Infinity, this.stories[0]?.moment?.time ?? -Infinity);
  }

  // The event of an entry of the history; −1 if the page does not have it.
  eventOfEntry(entry) {
    const operation = this.operations[this.operationOfEntry.get(entry)];
    return operation === undefined ? -1 : operation.entry === entry ? operation.invoke : operation.complete;
  }

  // The number of events with a time of at most `time`. O(log n).
  eventsUntil(time) {
    let [low, high] = [0, this.eventCount];
    while (low < high) {
      const middle = (low + high) >> 1;
      if (this.time[middle] <= time) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  isLost(message) {
    const arrivals = this.arrivals.of(message);
    return arrivals.length > 0 && arrivals.every((event) => this.kind[event] === DROP);
  }

  // The text of a message's body; undefined if the page does not have it.
  bodyOf(message) {
    return this.body[message] > 0 ? this.bodies[this.body[message] - 1] : undefined;
  }

  laneName(lane) { return this.lanes[lane].name; }
}

// Whether an event is a part of a story.
function tells(run, story, event) {
  const part = { [LOG]: story.marks, [INVOKE]: story.operations, [COMPLETE]: story.operations }[run.kind[event]] ?? story.messages;
  return part.has(run.subject[event]);
}
