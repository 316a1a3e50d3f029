// The operations of the run as a list to search: each leads to its place in the diagram.

// The most operations that are listed at a time.
const LISTED_OPERATIONS = 100;

class OperationList {
  constructor(run, explorer) {
    Object.assign(this, { run, explorer });
    this.input = element("input", { type: "search", id: "walk-operation", input: () => this.update() });
    this.count = element("p", { class: "note", role: "status" });
    this.list = element("ol", { class: "operations" });
    this.element = element("div", { class: "finder" },
      element("label", {}, "Find operations ", this.input), this.count, this.list);
    this.update();
  }

  update() {
    const found = findOperations(this.run, this.input.value);
    const total = this.run.operations.length.toLocaleString("en-US");
    setText(this.count, found.length > LISTED_OPERATIONS
      ? `Showing the first ${LISTED_OPERATIONS} of ${found.length.toLocaleString("en-US")}. Search by function, value, ${this.run.nodeNoun}, client or outcome.`
      : `${found.length.toLocaleString("en-US")} of ${total}`);
    this.list.replaceChildren(...found.slice(0, LISTED_OPERATIONS).map((operation) => this.#item(operation)));
  }

  #item(operation) {
    const node = this.run.lanes[operation.lane].node;
    const place = node >= 0 ? `${this.run.nodes[node]}, ` : "";
    return element("li", {},
      button(`${operation.entry}${operation.end === undefined ? "" : `–${operation.end}`} ${labelOfOperation(operation)}`, () => this.explorer.visit(operation.invoke), { class: styleOf(operation) }),
      element("span", { class: "note" }, visible(`${place}${seconds(this.run.time[operation.invoke])}, ${outcomeOf(operation)}`)));
  }
}

// The operations that have every word of a text: a number as a whole, any other word as a part.
function findOperations(run, text) {
  const words = text.toLowerCase().split(/[\s,]+/).filter((word) => word !== "");
  if (words.length === 0) return run.operations;
  const patterns = words.map((word) => new RegExp(
    /^-?\d+$/.test(word) ? `(?<![\\w.-])${word}(?![\\w.])` : word.replace(/[.*+?^${}()|[\]\\]/g, "\\$&")));
  return run.operations.filter((operation) => {
    const lane = run.lanes[operation.lane];
    const all = [operation.entry, operation.end, operation.f, operation.value, operation.result, operation.error, outcomeOf(operation), lane.name,
      lane.node >= 0 ? run.nodes[lane.node] : ""].join(" ").toLowerCase();
    return patterns.every((pattern) => pattern.test(all));
  });
}
