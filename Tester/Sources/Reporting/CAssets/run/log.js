// The merged log of a page. Its times are links to the diagram, and it follows the time that the diagram looks at.

/* global element, visible */

// eslint-disable-next-line no-unused-vars
class MergedLog {
  /** @param {HTMLElement} root */
  constructor(root) {
    this.root = root;
    this.rows = [...root.children].map((row) => ({
      row, time: Number(row.firstChild.hash.slice("#at-".length)), node: row.children[1].textContent }));
    this.current = null;
    root.before(this.buildToolbar());
    this.scrollTo(root.querySelector(".failed") ?? root.lastElementChild);
  }

  buildToolbar() {
    const nodes = [...new Set(this.rows.map(({ node }) => node))].filter((node) => node !== "").sort();
    const filter = () => this.filter(select.value, search.value.toLowerCase());
    const select = element("select", { "aria-label": "Show the lines of", change: filter },
      element("option", { value: "" }, "All"), ...nodes.map((node) => element("option", { value: node }, visible(node))));
    const search = element("input", { type: "search", input: filter });
    return element("div", { class: "log-tools" }, select, element("label", { class: "choice" }, "Search", search));
  }

  /**
   * Faults stay visible, because they explain the gaps between lines.
   * @param {string} wanted The name of a node, or "" for all nodes.
   * @param {string} text In lower case.
   */
  filter(wanted, text) {
    for (const { row, node } of this.rows) {
      row.hidden = node !== "" && ((wanted !== "" && node !== wanted) || !row.lastChild.textContent.toLowerCase().includes(text));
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
    if (this.current !== null) this.scrollTo(this.current);
  }

  /** @param {HTMLElement} row */
  scrollTo(row) { this.root.scrollTop = row.offsetTop - 0.75 * this.root.clientHeight; }
}
