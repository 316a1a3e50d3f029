// Happens-before: an event is before another if it is earlier on the same lane, or if it sends the message that the
// other receives, or by a chain of such steps (Lamport, 1978).

// Which events are in the causal past (`forward` false) or future of `origins`, which are included. O(events).
function cone(run, origins, forward) {
  const inside = new Uint8Array(run.eventCount);
  const laneInside = new Uint8Array(run.lanes.length);
  for (const origin of origins) inside[origin] = 1;
  for (let step = 0; step < run.eventCount; step += 1) {
    const event = forward ? step : run.eventCount - 1 - step;
    const kind = run.kind[event];
    if (kind === DROP) continue;
    const lane = run.lane[event];
    // Clients of setup share a lane, so its order implies no cause.
    const isOrdered = run.lanes[lane].role !== "setup";
    if (isOrdered && laneInside[lane]) inside[event] = 1;
    if (forward && kind === RECEIVE && inside[run.send[run.subject[event]]]) inside[event] = 1;
    if (!forward && kind === SEND && reaches(run, run.subject[event], inside)) inside[event] = 1;
    if (inside[event]) laneInside[lane] = 1;
  }
  return inside;
}

function reaches(run, message, inside) {
  return run.arrivals.of(message).some((event) => run.kind[event] === RECEIVE && inside[event]);
}

// The events that a selection stands for: a message's send and arrivals, an operation's invocation and completion.
function eventsOf(run, selection) {
  if (selection === null) return [];
  if (selection.kind === "message") return [run.send[selection.index], ...run.arrivals.of(selection.index)];
  if (selection.kind === "operation") {
    const operation = run.operations[selection.index];
    return [operation.invoke, operation.complete].filter((event) => event >= 0);
  }
  return selection.kind === "mark" ? [run.markEvent[selection.index]] : [];
}

// Which events are in the causal past of the selection's first event or the causal future of its last: 1 the past,
// 2 the future, 3 both, 0 neither. A missing message may explain as much as one that arrived: a lost message that was
// sent in the past counts. O(events).
function relatives(run, selection) {
  const origins = eventsOf(run, selection);
  // An operation's past is that of its completion; its future is that of its invocation.
  const isOperation = selection.kind === "operation";
  const past = cone(run, isOperation ? origins.slice(-1) : origins.slice(0, 1), false);
  const future = cone(run, origins.slice(0, 1), true);
  const related = past.map((inside, event) => inside | (future[event] << 1));
  for (const origin of origins) related[origin] = 3;
  for (let event = 0; event < run.eventCount; event += 1) {
    if (run.kind[event] === DROP) related[event] |= related[run.send[run.subject[event]]];
  }
  return related;
}

// The event that caused this one: the send of the message received, else the one before on its lane; −1 for none.
function causeOf(run, event) {
  const kind = run.kind[event];
  if (kind === RECEIVE || kind === DROP) return run.send[run.subject[event]];
  const place = run.placeOnLane[event];
  return place > 0 ? run.onLane.of(run.lane[event])[place - 1] : -1;
}

// The first effect of this event: the arrival of the message sent, else the next event on its lane; −1 for none.
function effectOf(run, event) {
  if (run.kind[event] === SEND) {
    const arrivals = run.arrivals.of(run.subject[event]);
    if (arrivals.length > 0) return arrivals[0];
  }
  if (run.kind[event] === DROP) return -1;
  const onLane = run.onLane.of(run.lane[event]);
  const place = run.placeOnLane[event];
  return place + 1 < onLane.length ? onLane[place + 1] : -1;
}

// The message, operation or log line that an event belongs to, as a selection.
function selectionOf(run, event) {
  const kind = run.kind[event];
  const index = run.subject[event];
  if (kind === LOG) return { kind: "mark", index };
  return kind === INVOKE || kind === COMPLETE ? { kind: "operation", index } : { kind: "message", index };
}
