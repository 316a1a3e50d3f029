// The states of all nodes at one instant, side by side. For programs that offer no state: their last log lines.

class StatePanel {
  constructor(run, states) {
    Object.assign(this, { run, states });
    this.title = element("h3", {}, "Node state");
    this.table = element("table", { class: "states" });
    // A program without states and without log lines has nothing to show.
    const hidden = states.isEmpty && run.marks.length === run.signs.length;
    this.element = element("div", { class: "state", hidden }, this.title, element("div", { class: "scroll", tabindex: "0" }, this.table));
  }

  update(instant) {
    if (this.element.hidden) return;
    const time = seconds(instant);
    if (this.states.isEmpty) {
      this.title.textContent = `Latest log lines at ${time}`;
      this.#fill([this.run.nodeNoun, "log"], this.run.nodes.map((name, node) => [name, this.#lastLines(node, instant)]));
      return;
    }
    const recorded = this.states.recordedAt(instant);
    this.title.textContent = `Node state at ${time}${recorded < instant ? `, as recorded at ${seconds(recorded)}` : ""}`;
    const all = this.run.nodes.map((_, node) => this.states.at(node, instant));
    const missing = lacks(all);
    this.#fill(["node", "state", "compared with other nodes"], this.run.nodes.map((name, node) =>
      [name, this.#members(all[node]), missing[node].map((text) => element("div", { class: "lacks" }, visible(text)))]));
  }

  #fill(heads, rows) {
    const head = element("thead", {}, element("tr", {}, ...heads.map((text) => element("th", { scope: "col" }, text))));
    const body = element("tbody", {}, ...rows.map(([name, ...cells]) => element("tr", {},
      element("th", { scope: "row" }, visible(name)), ...cells.map((cell) => element("td", {}, ...[cell].flat())))));
    this.table.replaceChildren(head, body);
  }

  #members(state) {
    if (state === undefined) return [element("span", { class: "note" }, "nothing yet")];
    return Object.entries(state.members).map(([key, value]) => {
      const text = visible(`${key}: ${valueText(value)}`);
      if (!state.changed.has(key)) return element("div", {}, text);
      return element("div", { class: "changed" }, text, " ", element("b", {}, `← ${visible(changeOf(state.before[key], value))}`));
    });
  }

  #lastLines(node, instant) {
    const { run } = this;
    const lines = [];
    for (let event = run.eventsUntil(instant) - 1; event >= 0 && lines.length < 3; event -= 1) {
      const mark = run.kind[event] === LOG ? run.marks[run.subject[event]] : undefined;
      if (mark?.lane === node && !mark.sign) lines.unshift(mark.text);
    }
    return lines.length > 0 ? lines.map((line) => element("div", {}, visible(line))) : [element("span", { class: "note" }, "no log line yet")];
  }
}
