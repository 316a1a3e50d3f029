// Chooses the columns in which Raft logs are drawn, like `Tester/Sources/Reporting/Report/Raft/LogColumns.swift`.

const LOG_COLUMNS = 22;

// eslint-disable-next-line no-unused-vars
class RaftLog {
  /** @param {RaftStatus} status */
  constructor({ log, commit }) {
    [this.snapshotTerm = 0, this.snapshot = 0] = log;
    this.spans = [];
    for (let at = 2; at < log.length; at += 2) this.spans.push({ first: log[at - 1] + 1, term: log[at], last: log[at + 1] });
    this.last = log.at(-1) ?? 0;
    this.committed = Math.min(Math.max(commit, this.snapshot), this.last);
  }

  /**
   * @param {number} index
   * @returns {number | undefined} Undefined if the log ends earlier, or if the term is in the snapshot or not embedded.
   */
  termAt(index) {
    if (index === this.snapshot) return this.snapshotTerm;
    return this.spans.find(({ first, last, term }) => first <= index && index <= last && term >= 0)?.term;
  }
}

/**
 * @param {RaftLog[]} logs
 * @returns {[number, number][]} The first and the last index of each column. The columns cover all entries.
 */
// eslint-disable-next-line no-unused-vars
function logColumns(logs) {
  const end = Math.max(0, ...logs.map((log) => log.last));
  if (end <= LOG_COLUMNS) return Array.from({ length: end }, (_, place) => [place + 1, place + 1]);
  const edges = ascending(logs.flatMap((log) => log.spans).flatMap(({ first, last }) => [first, last]));
  const termsAt = (index) => new Set(logs.map((log) => log.termAt(index)).filter((term) => term !== undefined));
  const conflict = edges.find((index) => termsAt(index).size > 1) ?? 0;
  const byImportance = [
    end, conflict, logs.map((log) => log.last), logs.map((log) => log.committed), logs.map((log) => log.snapshot),
    conflict - 1, edges.slice(-2 * LOG_COLUMNS).reverse(),
  ];
  const shown = [];
  for (const index of byImportance.flat()) {
    if (index >= 1 && columnsShowing([...shown, index]).length <= LOG_COLUMNS) shown.push(index);
  }
  return columnsShowing(shown);
}

/** @type {(numbers: number[]) => number[]} Also removes duplicates. */
const ascending = (numbers) => [...new Set(numbers)].sort((a, b) => a - b);

/** @param {number[]} indexes */
function columnsShowing(indexes) {
  const columns = [];
  for (const index of ascending(indexes)) {
    const next = (columns.at(-1)?.[1] ?? 0) + 1;
    if (next < index) columns.push([next, index - 1]);
    columns.push([index, index]);
  }
  return columns;
}
