// Runs as tests write them, in the shape that the page embeds.

/** A column: base64 of LEB128. */
export function column(numbers) {
  const bytes = [];
  for (const number of numbers) {
    let rest = number;
    while (rest > 127) {
      bytes.push((rest % 128) + 128);
      rest = Math.floor(rest / 128);
    }
    bytes.push(rest);
  }
  return Buffer.from(bytes).toString("base64");
}

export const unsigned = (number) => (number >= 0 ? 2 * number : -2 * number - 1);

const KINDS = { receive: 0, drop: 1, log: 2, complete: 3, invoke: 4, send: 5 };

/**
 * The data of a run. `events` are [kind, subject, milliseconds] in order; `messages` are [from, to, type, body], with
 * lanes by index; `operations` are objects with `lane` and `f`.
 */
export function runData({ nodes = ["n0", "n1"], lanes, events, messages = [], operations = [], marks = [], faults = [], ...rest }) {
  lanes ??= nodes.map((name, node) => ({ role: "node", name, node }));
  const types = [...new Set(messages.map((message) => message[2]))];
  const bodies = messages.map((message) => [message[3] ?? "{}"]);
  const last = new Array(6).fill(0);
  let time = events.length > 0 ? events[0][2] * 1000 : 0;
  const [origin, times, codes, drops] = [time, [], [], []];
  for (const [kind, subject, at] of events) {
    times.push(at * 1000 - time);
    time = at * 1000;
    codes.push(unsigned(subject - last[KINDS[kind]]) * 8 + KINDS[kind]);
    last[KINDS[kind]] = subject;
    if (kind === "drop") drops.push(0);
  }
  return {
    nodes, lanes, bodies, marks, faults, command: "eddy simulate -w echo", messageCount: messages.length,
    operations: operations.map((operation, index) => ({ entry: 2 * index, end: 2 * index + 1, outcome: "ok", f: "read", ...operation })),
    events: { count: events.length, origin, times: column(times), codes: column(codes), drops, reasons: ["the receiver was cut off by a partition"], causes: ["partition"] },
    messages: {
      count: messages.length, types, numbers: column(messages.map((_, index) => (index === 0 ? 0 : 2))),
      from: column(messages.map((message) => message[0])), to: column(messages.map((message) => message[1])),
      type: column(messages.map((message) => types.indexOf(message[2]))), body: column(messages.map((_, index) => index + 1)),
    },
    ...rest,
  };
}
