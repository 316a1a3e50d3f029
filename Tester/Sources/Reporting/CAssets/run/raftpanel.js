// The panel that shows the Raft logs at the selected time, and steps through the state changes.

/* global RaftLogsDrawing, button, element, seconds, setText, share, visible */

const RAFT_STEPS = [
  { key: "P", label: "« Role", name: "Previous role or term change", direction: -1, onlyRoles: true },
  { key: "p", label: "‹ Previous", name: "Previous state change", direction: -1, onlyRoles: false },
  { key: "n", label: "Next ›", name: "Next state change", direction: 1, onlyRoles: false },
  { key: "N", label: "Role »", name: "Next role or term change", direction: 1, onlyRoles: true },
];

// eslint-disable-next-line no-unused-vars
class RaftPanel {
  /** @param {Explorer} explorer */
  constructor(explorer) {
    this.explorer = explorer;
    /** @type {RaftStates} */
    this.raft = explorer.run.raft;
    /** @type {{ time: number, changeCount: number } | undefined} Selects one of the changes that have the same time. */
    this.position = undefined;
    this.keyActions = Object.fromEntries(RAFT_STEPS.map((step) => [step.key, () => this.step(step)]));
    this.buttons = RAFT_STEPS.map(({ key, label, name }) => button(label, this.keyActions[key], { "aria-label": name, title: `${name} (${key})` }));
    this.title = element("b");
    this.change = element("p", { class: "raft-change", role: "status" });
    this.logs = element("div", { class: "scroll" });
    const keydown = (event) => { if (!event.ctrlKey && !event.metaKey && !event.altKey) this.keyActions[event.key]?.(); };
    this.element = element("div", { class: "raft-panel", role: "group", "aria-label": "Raft states", keydown },
      element("div", { class: "toolbar" }, element("div", {}, ...this.buttons), this.title, ...this.legend()),
      this.change, this.logs, ...this.omissions().map((text) => element("p", { class: "note" }, text)));
  }

  legend() {
    const roles = ["follower", "candidate", "leader"].map((role) =>
      element("span", { class: "choice" }, element("span", { class: `swatch role-${role}` }), role));
    const hasLogs = this.raft.changes.some(({ log }) => log.length > 0);
    return [...roles, hasLogs && element("span", { class: "note" }, "Box: an entry's term. Underlined: committed. Dashed: snapshot.")];
  }

  /** @returns {string[]} Sentences on the states that the report lacks. */
  omissions() {
    const { changes, total, times, hasGap } = this.raft;
    return [
      changes.length < total && `This report includes ${share(changes.length, total, "state change")}, from ${seconds(times[0])} to ` +
        `${seconds(times.at(-1))}. To draw the logs at another time, run eddy diagram with --from and --to.`,
      hasGap && "Eddy stopped recording Raft states before the run ended.",
    ].filter(Boolean);
  }

  /** The number of embedded changes up to the selected time. */
  get count() {
    const { raft, position, explorer: { instant } } = this;
    if (position?.time !== instant) return raft.countAt(instant);
    return Math.max(0, Math.min(position.changeCount - raft.skipped, raft.changes.length));
  }

  /**
   * @param {{ direction: 1 | -1, onlyRoles: boolean }} step
   * @returns {number | undefined} The count after the step. From between two changes, a step back leads to the earlier one.
   */
  target({ direction, onlyRoles }) {
    const isBetween = direction < 0 && this.raft.times[this.count - 1] < this.explorer.instant;
    return this.raft.step(this.count + (isBetween ? 1 : 0), direction, onlyRoles);
  }

  /** @param {{ direction: 1 | -1, onlyRoles: boolean }} step */
  step(step) {
    const { explorer, raft } = this;
    const count = this.target(step);
    if (count === undefined) return;
    const [time, shown] = [raft.times[count - 1], explorer.view.layout.times];
    if (explorer.filter.story !== null && !(time >= shown[0] && time <= shown.at(-1))) explorer.show(null);
    this.position = { time, changeCount: raft.skipped + count };
    explorer.lookAt(time);
    this.update();
  }

  update() {
    const { raft, count, explorer: { run, instant } } = this;
    const isKnown = instant >= raft.from && instant <= raft.to;
    const broken = run.stories.find(({ moment }) => moment?.changeCount === raft.skipped + count && moment.time === instant);
    setText(this.title, `Raft states at ${seconds(instant)}`);
    setText(this.change, isKnown ? this.describe(count) : "This report does not include the states at this time.");
    this.logs.replaceChildren(new RaftLogsDrawing(run.nodes, raft.after(count), broken?.moment.node).element);
    // The drawing keeps its room, so that the diagram does not move.
    this.logs.style.visibility = isKnown ? "" : "hidden";
    RAFT_STEPS.forEach((step, index) => { this.buttons[index].disabled = this.target(step) === undefined; });
  }

  /** @param {number} count */
  describe(count) {
    const { raft } = this;
    const change = raft.changes[count - 1];
    if (change === undefined) return "No node has logged a state yet.";
    const [number, total] = [raft.skipped + count, raft.total].map((each) => each.toLocaleString("en-US"));
    const what = [raft.roleChanges.has(change) && change.title, change.news].filter(Boolean).join(", ") || "another field changed";
    return visible(`Change ${number} of ${total}, on ${this.explorer.run.nodes[change.node]} at ${seconds(change.time)}: ${what}`);
  }
}
