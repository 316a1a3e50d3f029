// The Raft states of a run. `Tester/Sources/Reporting/Report/Raft/EmbeddedRaft.swift` writes the data.

/* global countUntil, decodeColumn */

/**
 * @typedef {object} RaftStatus A node after a state change.
 * @property {number} time In microseconds.
 * @property {number} node
 * @property {string} role Empty if the node is down or has logged no state.
 * @property {string} title The role and the term in words.
 * @property {string} vote In words; empty for no vote.
 * @property {string} news What has changed other than the title.
 * @property {number} commit −1 if the node does not log it.
 * @property {number[]} log The term and the last index of the snapshot, and then of each span.
 */

// eslint-disable-next-line no-unused-vars
class RaftStates {
  /**
   * @param {object} data
   * @param {number} messageCount
   */
  constructor({ members, total, skipped, count, hasGap, heartbeats, changes, texts }, messageCount) {
    Object.assign(this, { members, total, skipped, hasGap, isHeartbeat: decodeColumn(heartbeats, messageCount) });
    /** @type {RaftStatus[][]} By node: the statuses with which a role or a term begins. */
    this.periods = [];
    const logs = [];
    let time = 0;
    const all = changes.map(([delay, node, role, title, vote, news, commit, kept, ...rest]) => {
      time += delay;
      logs[node] = [...(logs[node] ?? []).slice(0, kept), ...rest];
      const status = { time, node, role: texts[role], title: texts[title], vote: texts[vote], news: texts[news], commit, log: logs[node] };
      if (this.periods[node] === undefined) this.periods[node] = [];
      if (this.periods[node].at(-1)?.title !== status.title) this.periods[node].push(status);
      return status;
    });
    /** @type {RaftStatus[]} By node: its status before the first embedded change. */
    this.initial = all.slice(0, -count);
    /** @type {RaftStatus[]} */
    this.changes = all.slice(-count);
    this.times = this.changes.map((change) => change.time);
    this.roleChanges = new Set(this.periods.flat());
    // The time range in which the states are known.
    this.from = skipped > 0 ? this.times[0] : -Infinity;
    this.to = hasGap || skipped + count < total ? this.times.at(-1) : Infinity;
  }

  /**
   * @param {number} time In microseconds.
   * @returns {number} The number of embedded changes up to and including the time.
   */
  countAt(time) { return countUntil(this.times, time); }

  /**
   * @param {number} count A number of embedded changes.
   * @returns {RaftStatus[]} The status of each member of the cluster after these changes. O(count).
   */
  after(count) {
    const statuses = [...this.initial];
    for (const change of this.changes.slice(0, count)) statuses[change.node] = change;
    return this.members.map((node) => statuses[node]);
  }

  /**
   * @param {number} count A number of embedded changes.
   * @param {1 | -1} direction
   * @param {boolean} onlyRoles Whether to skip changes that keep the role and the term.
   * @returns {number | undefined} The count after a step; undefined if there is no change to step to.
   */
  step(count, direction, onlyRoles) {
    for (let next = count + direction; next >= 1 && next <= this.changes.length; next += direction) {
      if (!onlyRoles || this.roleChanges.has(this.changes[next - 1])) return next;
    }
    return undefined;
  }

  /**
   * @param {number} from
   * @param {number} to
   * @returns {number[]} The times in a range at which a role or a term changes, and the end of the range.
   */
  edges(from, to) {
    return [...Array.from(this.roleChanges, ({ time }) => time).filter((time) => time >= from && time < to), to];
  }
}
