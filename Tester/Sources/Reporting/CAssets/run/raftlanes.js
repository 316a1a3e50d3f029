// Draws Raft states into the diagram: each node's line is tinted by its role, and a ring marks a broken rule.

/* global seconds */

/** @typedef {{ x: number, y: number, text: string, isFailure?: boolean }} LaneLabel A text for a point on a node's line. */

// The shortest periods that get a tint and a label, in pixels.
const TINTED_PERIOD = 0.5, LABELLED_PERIOD = 6;

/**
 * @param {Diagram} diagram
 * @returns {LaneLabel[]} The labels to place, the most important first.
 */
// eslint-disable-next-line no-unused-vars
function drawRaftLanes(diagram) {
  const members = diagram.run.raft?.members.filter((node) => diagram.placeOf.has(node)) ?? [];
  const labels = members.flatMap((node) => drawRoles(diagram, node));
  return [...drawBrokenRule(diagram), ...labels];
}

/**
 * @param {Diagram} diagram
 * @param {number} node
 * @returns {LaneLabel[]}
 */
function drawRoles({ run: { raft }, view, surface, palette, placeOf }, node) {
  const { layout } = view;
  const periods = raft.periods[node];
  // Tints reach beyond the first and the last event, so that the roles before and after these events show.
  const position = (time) => (time < layout.times[0] ? layout.start - 1 : time > layout.times.at(-1) ? layout.end + 1 : layout.startOf(time));
  const labels = [];
  for (const [index, { time, role, title }] of periods.entries()) {
    const from = Math.max(view.from, position(time));
    if (from > view.to) break;
    const length = (Math.min(view.to, position(periods[index + 1]?.time ?? raft.to)) - from) * view.scale;
    if (length < TINTED_PERIOD) continue;
    const [x, y] = view.point(from, placeOf.get(node));
    const width = role === "follower" ? 4 : 8;
    const box = view.isAcross ? [x, y - width / 2, length, width] : [x - width / 2, y, width, length];
    if (role !== "") surface.rectangle(...box, { fill: palette.roles[role] });
    if (length >= LABELLED_PERIOD) labels.push({ x, y, text: title });
  }
  return labels.reverse();
}

/**
 * @param {Diagram} diagram
 * @returns {LaneLabel[]}
 */
function drawBrokenRule({ run, view, surface, palette, placeOf, scene }) {
  const moment = (scene.filter.story ?? run.stories[0])?.moment;
  if (moment === undefined || !placeOf.has(moment.node)) return [];
  const [x, y] = view.point(view.layout.positionOf(moment.time), placeOf.get(moment.node));
  surface.circle(x, y, 9, { stroke: palette.fail, width: 2.5 });
  return [{ x, y: y + 6, text: `failure at ${seconds(moment.time)}`, isFailure: true }];
}
