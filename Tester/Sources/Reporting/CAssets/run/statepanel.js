// The states of all nodes at one instant, side by side.

class StatePanel {
  constructor(run, states) {
    Object.assign(this, { run, states });
    this.title = element("h3", {}, "Node state");
    this.table = element("table", { class: "states" });
    this.element = element("div", { class: "state", tabindex: "0", hidden: states.isEmpty }, this.title, this.table);
  }

  update(instant) {
    if (this.element.hidden) return;
    const time = seconds(instant);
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
}
