// Details of the selection, in words: times, fate, body, causes, and the commands that run without it.

// The selection's name, as its link has it: "m-1042", "op-17", "fault-0".
function fragmentOf(run, selection) {
  if (selection === null) return "";
  if (selection.kind === "message") return `m-${run.number[selection.index]}`;
  if (selection.kind === "operation") return `op-${run.operations[selection.index].entry}`;
  return selection.kind === "fault" ? `fault-${run.faults[selection.index].number}` : run.marks[selection.index].id ?? `log-${selection.index}`;
}

// The selection that a link names; undefined if the page does not have it.
function selectionOfFragment(run, fragment) {
  // A command has two marks; its end says more.
  const entry = run.signs.findLast((mark) => run.marks[mark].id === fragment);
  if (entry !== undefined) return { kind: "mark", index: entry };
  const parts = /^(m|op|fault|log)-(\d+)$/.exec(fragment);
  if (!parts) return undefined;
  const number = Number(parts[2]);
  const fault = run.faults.findIndex((fault) => fault.number === number);
  const index = { m: run.messageOfNumber.get(number), op: run.operationOfEntry.get(number), fault }[parts[1]] ?? number;
  const [kind, count] = {
    m: ["message", run.messageOfNumber.has(number)], op: ["operation", run.operationOfEntry.has(number)],
    fault: ["fault", fault >= 0], log: ["mark", number < run.marks.length],
  }[parts[1]];
  return count ? { kind, index } : undefined;
}

// An event in one line, for the live region and for links to causes.
function describeEvent(run, event) {
  const index = run.subject[event];
  switch (run.kind[event]) {
    case SEND: return `${run.laneName(run.from[index])} sends message ${run.number[index]}, ${labelOf(run, index)}`;
    case RECEIVE: return `${run.laneName(run.to[index])} receives message ${run.number[index]}, ${labelOf(run, index)}`;
    case DROP: return `message ${run.number[index]}, ${labelOf(run, index)}, is lost`;
    case LOG: return `${run.laneName(run.lane[event])}${run.marks[index].sign ? "" : " logs"}: ${visible(shortened(run.marks[index].text, 80))}`;
    case INVOKE: return `operation ${run.operations[index].entry} begins: ${labelOfOperation(run.operations[index])}`;
    default: return `operation ${run.operations[index].entry} ends: ${run.operations[index].outcome}`;
  }
}

// The fault that was in force when a message was lost and can have caused it; undefined for none.
function faultBehind(run, event) {
  const time = run.time[event];
  const kind = run.causes[run.reason[event]];
  // A node is down after a kill, and also without power or after it has given up.
  const receiver = run.lanes[run.lane[event]].node;
  const isKind = (fault) => fault.kind === kind ||
    (kind === "kill" && fault.marks?.some((mark) => mark.tint === "down" && mark.node === receiver));
  return run.faults.find((fault) => isKind(fault) && fault.start <= time && time <= (fault.end ?? Infinity));
}

// A body as it is shown: a long one with a line for each member.
function pretty(body) {
  try {
    const members = Object.entries(JSON.parse(body)).map(([key, value]) => `${JSON.stringify(key)}:${JSON.stringify(value)}`);
    return body.length < 120 ? body : `{\n ${members.join(",\n ")}\n}`;
  } catch {
    return body;
  }
}

// The steps of the transaction in a body; undefined if it has none.
function stepsOf(body) {
  try {
    return JSON.parse(body).txn.map(stepOf).join(", ");
  } catch {
    return undefined;
  }
}

class Details {
  constructor(run, explorer) {
    Object.assign(this, { run, explorer });
    this.element = element("aside", { class: "details", "aria-label": "Selection", tabindex: "0", hidden: true });
  }

  update(selection, cursor) {
    this.element.hidden = selection === null;
    if (selection === null) return this.element.replaceChildren();
    const close = button("×", () => {
      this.explorer.select(null);
      this.explorer.canvas.focus({ preventScroll: true });
    }, { class: "close", "aria-label": "Clear the selection" });
    return this.element.replaceChildren(close, ...this.#about(selection), this.#steps(cursor), ...this.#whatIf(selection));
  }

  #about(selection) {
    if (selection.kind === "message") return this.#aboutMessage(selection.index);
    if (selection.kind === "operation") return this.#aboutOperation(this.run.operations[selection.index]);
    if (selection.kind === "fault") return this.#aboutFault(this.run.faults[selection.index]);
    return this.run.marks[selection.index].sign ? this.#aboutSign(selection.index) : this.#aboutMark(selection.index);
  }

  #aboutSign(index) {
    const { run } = this;
    const { lane, text, by, details } = run.marks[index];
    return [
      element("h3", {}, visible(text)),
      this.#facts([["at", seconds(run.time[run.markEvent[index]])], ["in", visible(run.laneName(lane))], by !== undefined && ["by", visible(by)]]),
      element("pre", { tabindex: "0" }, visibleLines(details)),
    ];
  }

  // The lines that a node logs at one instant may share a circle, so they are shown together.
  #aboutMark(index) {
    const { run } = this;
    const { lane } = run.marks[index];
    const time = run.time[run.markEvent[index]];
    const lines = run.marks.filter((mark, other) => !mark.sign && mark.lane === lane && run.time[run.markEvent[other]] === time);
    return [
      element("h3", {}, `Log line${lines.length === 1 ? "" : "s"} of ${visible(run.laneName(lane))} at ${seconds(time)}`),
      element("pre", { tabindex: "0" }, lines.map(({ text }) => visible(text)).join("\n")),
    ];
  }

  #facts(pairs) {
    return element("dl", {}, ...pairs.filter(Boolean).map(([term, ...text]) =>
      element("div", {}, element("dt", {}, term), element("dd", {}, ...text))));
  }

  #aboutMessage(message) {
    const { run } = this;
    const sent = run.time[run.send[message]];
    const ends = Array.from(run.arrivals.of(message), (event) => this.#arrival(event, sent));
    const body = run.bodyOf(message);
    const steps = stepsOf(body);
    const http = httpOf(run, message);
    const route = `${visible(run.laneName(run.from[message]))} → ${visible(run.laneName(run.to[message]))}`;
    return [
      element("h3", {}, `Message ${run.number[message]}: ${visible(run.types[run.type[message]])}, ${route}`),
      ...(http ? this.#http(http) : []),
      this.#facts([["sent", seconds(sent)], ...ends, ends.length === 0 && ["received", "never (still in flight when the run ended)"],
        http && ["sockets", visible(http.route)],
        steps !== undefined && ["steps", element("code", {}, visible(steps))]]),
      (body === undefined || http?.isCut) && element("p", { class: "note" },
        `This report does not include the ${http ? "whole " : ""}message body. Search messages.jsonl for "id":${run.number[message]}.`),
      body !== undefined && !http && element("pre", { tabindex: "0" }, visibleLines(pretty(body))),
    ].filter(Boolean);
  }

  // The head scrolls by itself, so that it cannot push the body out of view.
  #http({ head, body }) {
    return [["http-head", head], ["http-body", body]].filter(([, text]) => text !== "")
      .map(([name, text]) => element("pre", { class: name, tabindex: "0" }, visibleLines(text)));
  }

  #arrival(event, sent) {
    const { run } = this;
    const [time, after] = [seconds(run.time[event]), duration(run.time[event] - sent)];
    if (run.kind[event] === RECEIVE) return ["received", `${time}, after ${after}`];
    const fault = faultBehind(run, event);
    const link = fault && element("a", { href: `#fault-${fault.number}` }, `fault ${fault.number}, ${visible(fault.label)}`);
    return ["lost", `${time}: ${run.reasons[run.reason[event]]}`, ...(link ? ["; ", link] : [])];
  }

  #aboutOperation(operation) {
    const { run } = this;
    const start = run.time[operation.invoke];
    const client = visible(run.laneName(operation.lane));
    const node = run.lanes[operation.lane].node;
    return [
      element("h3", {}, `Operation ${operation.entry}${operation.end === undefined ? "" : `–${operation.end}`}: ${labelOfOperation({ ...operation, result: undefined }, 80)}`),
      this.#facts([
        ["by", `${client}${node >= 0 ? ` on ${visible(run.nodes[node])}` : ""}`],
        operation.hasSteps && ["steps", element("code", {}, visible(operation.value))],
        ["invoked", seconds(start)],
        operation.complete < 0 ? ["completed", "never"]
          : [operation.outcome, `${seconds(run.time[operation.complete])}, after ${duration(run.time[operation.complete] - start)}`],
        operation.result !== undefined && ["result", element("code", {}, visible(operation.result))],
        operation.error !== undefined && ["error", visible(operation.error)],
      ]),
    ];
  }

  #aboutFault(fault) {
    return [
      element("h3", {}, `Fault ${fault.number}: ${visible(fault.label)}`),
      this.#facts([
        ["from", seconds(fault.start)],
        ["to", fault.end === undefined ? "the end of the run" : seconds(fault.end)],
        fault.effect !== undefined && ["effect", visible(fault.effect)],
      ]),
      fault.details === undefined ? null : element("pre", {}, visibleLines(fault.details)),
    ].filter((part) => part !== null);
  }

  // Buttons to what came before and after, by cause.
  #steps(cursor) {
    const { run, explorer } = this;
    if (cursor < 0) return element("div");
    const step = (label, event, key) => element("div", {},
      button(label, () => explorer.visit(event), { disabled: event < 0, "aria-keyshortcuts": key }),
      element("span", { class: "note" }, event < 0 ? "none" : describeEvent(run, event)));
    return element("div", { class: "steps" }, step("Previous cause", causeOf(run, cursor), "["), step("Next effect", effectOf(run, cursor), "]"));
  }

  #whatIf(selection) {
    return rerunsOf(this.run, selection).map(([label, line]) => {
      return element("details", {}, element("summary", {}, label),
        element("pre", { class: "command", tabindex: "0" }, line),
        button("Copy", () => navigator.clipboard?.writeText(line), { "aria-label": `Copy the command: ${label}` }));
    });
  }
}

// The labels and commands of the reruns that change the selection.
function rerunsOf(run, selection) {
  const command = /^# all flags: (.*)/m.exec(run.command)?.[1] ?? run.command.split("\n")[0];
  // Of eddy, or of a program with a workload of its own.
  if (!/^\S+ simulate /.test(command)) return [];
  const number = run.number[selection.index];
  const loss = selection.kind === "message" ? run.arrivals.of(selection.index).find((event) => run.kind[event] === DROP) : undefined;
  const fault = loss === undefined ? undefined : faultBehind(run, loss);
  // A run of --suite has one fault, which seed 0 lacks, and takes no other change.
  if (command.replace(/\\.|'[^']*'/g, "").includes(" --suite ")) {
    const baseline = command.replace(/(.*) --seed \d+/, "$1 --seed 0");
    return baseline !== command && (fault || selection.kind === "fault") ? [["Rerun without faults", baseline]] : [];
  }
  // These follow from other faults, so a run cannot leave them out.
  const without = (label, each) => (each === undefined || ["gave-up", "restart-dependent"].includes(each.kind) ? [] : [[label, `--without-faults ${each.number}`]]);
  const choices = {
    message: fault ? [["Rerun with this message delivered", `--deliver ${number}`], ...without("Rerun without the fault that dropped this message", fault)]
      : [["Rerun without this message", `--drop ${number}`], ["Rerun with this message delayed by 250 ms", `--delay ${number}:250`]],
    fault: without("Rerun without this fault", run.faults[selection.index]),
  }[selection.kind] ?? [];
  return choices.map(([label, flag]) => [label, command.replace(" simulate ", ` simulate ${flag} `)]);
}

// A text of several lines: only its line ends are not made visible.
function visibleLines(text) {
  return text.split("\n").map(visible).join("\n");
}
