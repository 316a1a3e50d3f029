// Where events stand along the axis of time. An event's position is never before that of its cause, also if both have
// the same time, as in virtual time between clients and nodes.

// The distance in steps of two events that follow each other with nothing between, in a compact layout.
function compactGap(microseconds) {
  return microseconds <= 0 ? 0 : 1 + Math.min(5, Math.log2(1 + microseconds / 10000));
}

// The least distance in steps of an event from the one before it in its column. A request stands close to the beginning of
// its operation and a reply close to the end, and lines that a node logs together are one circle.
function stepsBetween(run, before, event) {
  const [first, second] = [run.kind[before], run.kind[event]];
  const isLine = (each) => run.marks[run.subject[each]].sign === undefined;
  if (first === LOG && second === LOG && isLine(before) && isLine(event)) return 0;
  return (first === INVOKE && second === SEND) || (first === RECEIVE && second === COMPLETE) ? 0.3 : 1;
}

// In a story, each start and end of a fault between two events takes this many steps, unless the run has many faults.
const FAULT_STEPS = 1.5, MOST_SPREAD_FAULTS = 8;

// The times at which a story makes room for faults, in order.
function faultEdges({ story, faults }) {
  if (story === null || faults.length > MOST_SPREAD_FAULTS) return [];
  return [...new Set(faults.flatMap(({ start, end }) => [start, end]))].filter(Number.isFinite).sort((a, b) => a - b);
}

// The times at which the diagram makes room for Raft states, because a node can change its role without a message.
function raftEdges(run, { story }) {
  if (run.raft === undefined) return [];
  if (story === null) return run.raft.edges(run.start, run.end);
  return story.moment === undefined ? [] : run.raft.edges(story.moment.from, story.moment.time);
}

class Layout {
  // `compact` keeps the order and shortens what is idle; otherwise positions are milliseconds. Only the events that
  // `filter` shows take room. O(events).
  constructor(run, compact, filter) {
    Object.assign(this, { run, compact });
    this.position = new Float64Array(run.eventCount);
    this.raftEdges = raftEdges(run, filter).sort((a, b) => a - b);
    // By event shown: its time, and the greatest position until then.
    this.times = new Float64Array(run.eventCount + 2 * MOST_SPREAD_FAULTS + this.raftEdges.length + 1);
    this.reach = new Float64Array(this.times.length);
    this.#place(filter);
    this.#boundMessages(filter);
    this.#boundOperations(filter);
  }

  #place(filter) {
    const { run, compact, position } = this;
    const step = compact ? 1 : 0.02;
    // By column: the position of its last event, and that event.
    const last = new Float64Array(filter.columns.length).fill(-Infinity);
    const before = new Int32Array(filter.columns.length).fill(-1);
    let [row, furthest, time, count] = [0, 0, NaN, 0];
    // A widened story needs its room for labels.
    const longestGap = filter.story?.isWide ? 1 : Infinity;
    const edges = compact ? [...new Set([...faultEdges(filter), ...this.raftEdges])].sort((a, b) => a - b) : [];
    for (let event = 0; event < run.eventCount; event += 1) {
      position[event] = furthest;
      if (!filter.showsEvent(event)) continue;
      while (edges[0] < run.time[event]) {
        const edge = edges.shift();
        if (!(edge > time)) continue;
        furthest += FAULT_STEPS;
        [this.times[count], this.reach[count]] = [edge, furthest];
        count += 1;
      }
      if (run.time[event] !== time) {
        row = compact ? furthest + (count > 0 ? Math.min(longestGap, compactGap(run.time[event] - time)) : 0)
          : Math.max(count > 0 ? furthest : -Infinity, run.time[event] / 1000);
        time = run.time[event];
      }
      const kind = run.kind[event];
      const place = filter.placeOf.get(run.lane[event]);
      // On a route, what a node sends at one instant fans out from one point.
      const isFan = filter.story?.isRoute && kind === SEND && run.kind[before[place]] === SEND;
      const steps = isFan || kind === DROP ? 0 : stepsBetween(run, before[place], event);
      position[event] = Math.max(row, kind === DROP ? row : last[place] + step * steps);
      if (kind === RECEIVE || kind === DROP) position[event] = Math.max(position[event], position[run.send[run.subject[event]]] + step);
      if (kind !== DROP) {
        last[place] = position[event];
        before[place] = event;
      }
      furthest = count > 0 ? Math.max(furthest, position[event]) : position[event];
      [this.times[count], this.reach[count]] = [time, furthest];
      count += 1;
    }
    for (const edge of this.raftEdges) {
      if (edge <= time) continue;
      [time, furthest] = [edge, compact ? furthest + FAULT_STEPS : Math.max(furthest, edge / 1000)];
      [this.times[count], this.reach[count]] = [time, furthest];
      count += 1;
    }
    if (run.abort && filter.story === null) {
      // The lanes go on until the run was aborted.
      furthest = compact ? furthest + Math.max(1, compactGap(run.abort.time - time) || 0) : Math.max(furthest, run.abort.time / 1000);
      [this.times[count], this.reach[count], this.aborted] = [run.abort.time, furthest, furthest];
      count += 1;
    }
    [this.times, this.reach] = [this.times.subarray(0, count), this.reach.subarray(0, count)];
    [this.start, this.end] = count > 0 ? [this.reach[0], furthest] : [0, 0];
  }

  // For each message shown where its arrow begins and ends, and for each block of messages the extremes of both.
  #boundMessages(filter) {
    const { run, position } = this;
    this.first = new Float64Array(run.messageCount).fill(Infinity);
    this.last = new Float64Array(run.messageCount).fill(-Infinity);
    const blocks = Math.ceil(run.messageCount / BLOCK);
    this.blockFirst = new Float64Array(blocks).fill(Infinity);
    this.blockLast = new Float64Array(blocks).fill(-Infinity);
    this.blockCount = new Int32Array(blocks);
    for (let message = 0; message < run.messageCount; message += 1) {
      if (!filter.message[message]) continue;
      const start = position[run.send[message]];
      let end = start;
      for (const event of run.arrivals.of(message)) end = Math.max(end, position[event]);
      this.first[message] = start;
      this.last[message] = end;
      const block = Math.floor(message / BLOCK);
      this.blockFirst[block] = Math.min(this.blockFirst[block], start);
      this.blockLast[block] = Math.max(this.blockLast[block], end);
      this.blockCount[block] += 1;
    }
  }

  // For each operation shown where it begins and ends.
  #boundOperations(filter) {
    const { operations } = this.run;
    this.invoked = new Float64Array(operations.length).fill(Infinity);
    this.completed = new Float64Array(operations.length).fill(-Infinity);
    operations.forEach(({ invoke, complete }, index) => {
      if (!filter.operation[index] || invoke < 0) return;
      this.invoked[index] = this.position[invoke];
      this.completed[index] = complete >= 0 ? this.position[complete] : this.end;
    });
  }

  // Calls `body` with each operation shown that is in the stretch from `from` to `to`, and where it begins and ends.
  forEachOperation(from, to, body) {
    const { invoked, completed } = this;
    for (let index = 0; index < invoked.length; index += 1) {
      if (completed[index] >= from && invoked[index] <= to) body(index, invoked[index], completed[index]);
    }
  }

  // Calls `body` with each message shown whose arrow crosses the stretch from `from` to `to`, or with those of them whose
  // index is a multiple of `stride`. O(blocks + messages in view).
  forEachMessage(from, to, stride, body) {
    for (let block = 0; block < this.blockFirst.length; block += 1) {
      if (!this.#crosses(block, from, to)) continue;
      const end = Math.min(this.run.messageCount, (block + 1) * BLOCK);
      for (let message = Math.ceil((block * BLOCK) / stride) * stride; message < end; message += stride) {
        if (this.last[message] >= from && this.first[message] <= to) body(message);
      }
    }
  }

  // About how many messages cross a stretch: all of the blocks that do. O(blocks).
  estimateMessages(from, to) {
    return this.blockCount.reduce((sum, count, block) => sum + (this.#crosses(block, from, to) ? count : 0), 0);
  }

  #crosses(block, from, to) { return this.blockLast[block] >= from && this.blockFirst[block] <= to; }

  // The position of an instant: between those of the events around it. O(log n).
  positionOf(time) {
    const { times, reach, compact } = this;
    const next = countUntil(times, time);
    if (next === 0) return this.start - (compact || times.length === 0 ? 0 : (times[0] - time) / 1000);
    // Events of one instant have several positions. A later instant is below all of them.
    const before = reach[next - 1];
    if (next === times.length) return before + (compact ? 0 : Math.max(0, time / 1000 - before));
    return before + (reach[next] - before) * ((time - times[next - 1]) / (times[next] - times[next - 1]));
  }

  // Where a fault begins and ends; undefined if it is over before the first event shown, or begins after the last.
  stretchOf({ start, end }) {
    if (!(start <= this.times.at(-1) && (end ?? Infinity) >= this.times[0])) return undefined;
    return { from: this.startOf(start), to: end === undefined ? this.end : this.positionOf(end) };
  }

  // The position of a lane's first event.
  beginningOf(lane) { return this.position[this.run.onLane.of(lane)[0]]; }

  // The position at which an instant begins: before all of its events.
  startOf(time) {
    const first = countUntil(this.times, time - 0.5);
    return this.times[first] === time ? this.reach[first] - (this.compact ? 0.5 : 0) : this.positionOf(time);
  }

  // The first instant that begins at a position or after it; undefined for none. O(log n).
  instantFrom(position) {
    const { times, reach } = this;
    let next = countUntil(reach, position - 1e-6);
    if (next > 0 && times[next] === times[next - 1]) next = countUntil(times, times[next]);
    return next < times.length ? { time: times[next], position: reach[next] } : undefined;
  }

  // The instant at a position. O(log n).
  timeAt(position) {
    const { times, reach } = this;
    if (times.length === 0) return 0;
    const next = countUntil(reach, position);
    if (next === 0) return times[0];
    if (next === times.length || times[next] === times[next - 1]) return times[next - 1];
    const part = (position - reach[next - 1]) / (reach[next] - reach[next - 1]);
    return times[next - 1] + part * (times[next] - times[next - 1]);
  }
}

// The number of elements of `numbers`, which do not decrease, that are at most `limit`. O(log n).
function countUntil(numbers, limit) {
  let [low, high] = [0, numbers.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (numbers[middle] <= limit) low = middle + 1;
    else high = middle;
  }
  return low;
}

const BLOCK = 256;
