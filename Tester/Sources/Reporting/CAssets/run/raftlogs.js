// Draws the nodes' Raft logs side by side, with the classes of `Tester/Sources/Reporting/CAssets/styles/raft-figures.css`.

/* global RaftLog, logColumns, shortened, visible */

// In pixels. The captions have a fixed width, so that the logs stay in place from one state change to the next.
const LOGS = { top: 18, row: 30, cell: 22, letter: 7, caption: 220 };
const TERM_COLORS = 8;

// eslint-disable-next-line no-unused-vars
class RaftLogsDrawing {
  /**
   * @param {string[]} nodes The names of all nodes.
   * @param {RaftStatus[]} statuses
   * @param {number | undefined} blamed The node that has just broken a rule.
   */
  constructor(nodes, statuses, blamed) {
    const logs = statuses.map((status) => new RaftLog(status));
    this.names = nodes.map((name) => visible(shortened(name, 16)));
    this.columns = logColumns(logs);
    this.nameWidth = (LOGS.letter + 1) * Math.max(...this.names.map((name) => name.length)) + 10;
    const largest = Math.max(0, ...statuses.flatMap(({ log }) => log.slice(-2)));
    this.cellWidth = Math.max(26, LOGS.letter * `${largest}`.length + 6);
    const size = { width: this.x(this.columns.length + 1) + 70, height: LOGS.top + statuses.length * LOGS.row };
    this.element = svgElement("svg", { class: "raft-logs", role: "group", "aria-label": "Raft logs", ...size },
      ...this.indexes(), ...statuses.map((status, place) => this.row(status, logs[place], place, status.node === blamed)));
  }

  /** @param {number} column Can be a fraction. */
  x(column) { return 2 * this.nameWidth + LOGS.caption + column * this.cellWidth; }

  indexes() {
    const label = (text, x, anchor) => svgElement("text", { class: "index", x, y: LOGS.top - 6, "text-anchor": anchor }, text);
    const numbers = this.columns.flatMap(([first, last], place) => (first === last ? [label(first, this.x(place + 0.5), "middle")] : []));
    return numbers.length === 0 ? [] : [label("index", this.x(0) - 6, "end"), ...numbers];
  }

  /**
   * @param {RaftStatus} status
   * @param {RaftLog} log
   * @param {number} place
   * @param {boolean} isBlamed
   */
  row({ node, role, title, vote, commit }, log, place, isBlamed) {
    const blame = isBlamed ? "blamed" : "";
    const own = this.columns.filter(([first]) => first <= log.last);
    const committed = own.filter(([, last]) => last <= log.committed).length;
    return svgElement("g", { class: role === "" ? "member absent" : "member", transform: `translate(0,${LOGS.top + place * LOGS.row})` },
      svgElement("text", { class: `name ${blame}`, y: 15 }, this.names[node]),
      role !== "" && svgElement("rect", { class: `role-${role}`, x: this.nameWidth, width: 8, height: LOGS.cell }),
      svgElement("text", { class: blame, x: this.nameWidth + 14, y: 15 }, visible(vote === "" ? title : `${title}, ${vote}`)),
      ...own.flatMap((_, column) => this.entry(log, column)),
      committed > 0 && svgElement("rect", { class: "commit", x: this.x(0), y: LOGS.cell, width: committed * this.cellWidth, height: 3 }),
      commit > 0 && svgElement("text", { class: "index", x: this.x(own.length) + 8, y: 15 }, `commit ${commit}`));
  }

  /**
   * @param {RaftLog} log
   * @param {number} column
   */
  entry(log, column) {
    const [first, last] = this.columns[column];
    const term = log.termAt(first) === log.termAt(last) ? log.termAt(first) : undefined;
    const style = `entry ${term === undefined ? "" : `term${term % TERM_COLORS}`}${last <= log.snapshot ? " snapshot" : ""}`;
    return [
      svgElement("rect", { class: style, x: this.x(column), width: this.cellWidth, height: LOGS.cell }),
      svgElement("text", { x: this.x(column + 0.5), y: 15, "text-anchor": "middle" }, first < last ? "…" : term ?? ""),
    ];
  }
}

/**
 * @param {string} name
 * @param {Record<string, string | number>} attributes
 * @param {...(SVGElement | string | number | false)} children Strings and numbers become text nodes.
 */
function svgElement(name, attributes, ...children) {
  const made = document.createElementNS("http://www.w3.org/2000/svg", name);
  for (const [key, value] of Object.entries(attributes)) made.setAttribute(key, value);
  made.append(...children.filter((child) => child !== false));
  return made;
}
