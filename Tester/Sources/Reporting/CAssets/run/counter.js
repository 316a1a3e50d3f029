// The values of a counter: the sum of its acknowledged adds, and what each node's reads returned.

/* global COMPLETE, INVOKE */

/**
 * @typedef {object} Read
 * @property {object} operation
 * @property {number} node
 * @property {number} time
 * @property {number} value
 * @property {number} sum Of the adds that were acknowledged before the read began.
 * @property {boolean} isRight Whether the value is that sum, give or take the adds that may or may not count.
 */

/**
 * @param {Run} run
 * @returns {{ sums: { time: number, value: number }[], reads: Read[] } | undefined} Undefined unless the run is one of a
 *   counter, and the report has all its operations.
 */
// eslint-disable-next-line no-unused-vars
function counterOf(run) {
  const isNumber = (text) => Math.abs(Number(text ?? NaN)) < 1e100;
  const fits = ({ f, value, result, outcome }) => (f === "add" ? isNumber(value) : f === "read" && (outcome !== "ok" || isNumber(result)));
  if (run.operations.length < run.totalOperations || !run.operations.every(fits)) return undefined;
  const [sums, reads, begun] = [[{ time: 0, value: 0 }], [], new Map()];
  // The sums of the negative and of the positive adds: of those that have begun and not failed, and of the acknowledged.
  const [possible, acknowledged] = [[0, 0], [0, 0]];
  for (let event = 0; event < run.eventCount; event += 1) {
    if (run.kind[event] !== INVOKE && run.kind[event] !== COMPLETE) continue;
    const [operation, time, isEnd] = [run.operations[run.subject[event]], run.time[event], run.kind[event] === COMPLETE];
    if (operation.f === "add") {
      const [amount, sign] = [Number(operation.value), Number(operation.value) < 0 ? 0 : 1];
      if (!isEnd || operation.outcome === "fail") possible[sign] += isEnd ? -amount : amount;
      if (!isEnd || operation.outcome !== "ok") continue;
      acknowledged[sign] += amount;
      sums.push({ time, value: acknowledged[0] + acknowledged[1] });
    } else if (!isEnd) {
      begun.set(operation, [...acknowledged]);
    } else if (operation.outcome === "ok") {
      const [[negative, positive], value] = [begun.get(operation), Number(operation.result)];
      const isRight = value >= possible[0] + positive && value <= possible[1] + negative;
      reads.push({ operation, node: run.lanes[operation.lane].node, time, value, sum: negative + positive, isRight });
    }
  }
  return { sums, reads };
}

/**
 * Where the node of a wrong read left the sum for good. Earlier reads that differ from it were only late.
 *
 * @returns {{ counter: object, right: Read | undefined, wrong: Read } | undefined} The node's last right read and the one
 *   after it. Undefined if `answer` is no wrong read.
 */
// eslint-disable-next-line no-unused-vars
function divergenceOf(counter, answer) {
  const last = counter.reads.find(({ operation }) => operation === answer);
  if (last === undefined || last.isRight || last.node < 0) return undefined;
  const own = counter.reads.filter(({ node, time }) => node === last.node && time <= last.time);
  const index = own.findLastIndex(({ isRight }) => isRight);
  return own[index + 1] && { counter, right: own[index], wrong: own[index + 1] };
}
