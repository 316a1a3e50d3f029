// The merged log of a page. Its times are links to the diagram, and it follows the time that the diagram looks at.

/* global element, visible */

// eslint-disable-next-line no-unused-vars
class MergedLog {
  /** @param {HTMLElement} root */
  constructor(root) {
    this.root = root;
    /** The section of the log, which the diagram takes in. */
    this.element = root.parentElement;
    this.rows = [...root.children].map((row) => ({
      row, time: Number(row.firstChild.hash.slice("#at-".length)), node: row.children[1].textContent,
      fault: row.classList.contains("fault") ? Number(/\d+/.exec(row.lastChild.textContent)) : undefined }));
    this.current = null;
    this.irrelevantFaults = [];
    root.before(this.buildToolbar());
  }

  buildToolbar() {
    const nodes = [...new Set(this.rows.map(({ node }) => node))].filter((node) => node !== "").sort();
    const filter = () => this.filter();
    this.select = element("select", { "aria-label": "Show the lines of", change: filter },
      element("option", { value: "" }, "All"), ...nodes.map((node) => element("option", { value: node }, visible(node))));
    this.search = element("input", { type: "search", input: filter });
    return element("div", { class: "log-tools" }, this.select, element("label", { class: "choice" }, "Search", this.search));
  }

  /**
   * A search keeps the faults, because they explain the gaps between lines.
   * @param {number[]} irrelevantFaults The numbers of the faults to hide from now on.
   */
  filter(irrelevantFaults = this.irrelevantFaults) {
    this.irrelevantFaults = irrelevantFaults;
    const [wanted, text] = [this.select.value, this.search.value.toLowerCase()];
    for (const { row, node, fault } of this.rows) {
      row.hidden = irrelevantFaults.includes(fault) ||
        (node !== "" && ((wanted !== "" && node !== wanted) || !row.lastChild.textContent.toLowerCase().includes(text)));
    }
  }

  /**
   * Marks the last line up to a time.
   * @param {number} time In microseconds.
   */
  follow(time) {
    this.current?.classList.remove("current");
    this.current = this.rows.findLast((entry) => entry.time <= time + 1 && !entry.row.hidden)?.row ?? null;
    this.current?.classList.add("current");
    this.reveal();
  }

  /** Scrolls to the marked line. */
  reveal() { this.root.scrollTop = (this.current?.offsetTop ?? 0) - 0.7 * this.root.clientHeight; }
}
