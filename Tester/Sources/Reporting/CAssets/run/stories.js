// Adds to a story what a reader needs beside the proof: the rest of a small run, or where a counter goes wrong.

/* global PROTOCOL_FIELDS, RECEIVE, SEND, counterOf, divergenceOf, isClientLane */

/** The most operations of a small run. */
const SMALL_RUN = 20;
/** Of a larger run of a counter, the number of adds that are shown, and the fewest messages between nodes. */
const COUNTER_ADDS = 5, COUNTER_MESSAGES = 6;
/** The most messages between nodes that are added to a story. Their labels are readable on one screen. */
const ADDED_MESSAGES = 36;

/**
 * @param {Run} run
 * @param {object} story Gains operations and messages, and `divergence` if it is about a counter.
 */
// eslint-disable-next-line no-unused-vars
function widenStory(run, story) {
  if (story.isRoute || story.moment !== undefined || story.answer === undefined) return;
  const counter = counterOf(run);
  story.divergence = counter && divergenceOf(counter, run.operations[story.answer]);
  const isSmall = run.totalOperations <= SMALL_RUN && run.messageCount > 0;
  if (!isSmall && !story.divergence) return;
  const operations = isSmall ? run.operations : divergingOperations(run, story.divergence);
  const news = messagesWithNews(run, operations[0].invoke, story.irrelevantFaults?.length === run.faults.length);
  // A story that follows messages between nodes explains more than a crowd would.
  const isExplained = [...story.messages].some((message) => isBetweenNodes(run, message));
  if (isExplained && (!isSmall || operations.length * 2 + news.length > ADDED_MESSAGES)) return;
  const end = Math.max(...operations.map(({ complete }) => complete));
  const count = isSmall ? ADDED_MESSAGES : Math.max(COUNTER_MESSAGES, news.filter((message) => run.send[message] < end).length);
  for (const message of news.slice(0, count)) story.messages.add(message);
  for (const operation of operations) {
    story.operations.add(run.operationOfEntry.get(operation.entry));
    for (const message of messagesOf(run, operation)) story.messages.add(message);
  }
  story.isWide = true;
}

const isBetweenNodes = (run, message) => !isClientLane(run, run.from[message]) && !isClientLane(run, run.to[message]);

/** The last right read, the first adds that end after it has begun, and the wrong read that follows it. */
function divergingOperations(run, { right, wrong }) {
  const adds = run.operations.filter(({ f, value, complete }) => f === "add" && value !== "0" && complete > (right?.operation.invoke ?? 0));
  return [right?.operation, ...adds.slice(0, COUNTER_ADDS), wrong.operation].filter(Boolean).sort((a, b) => a.invoke - b.invoke);
}

/** The requests of an operation, and the replies to them. */
function messagesOf(run, { lane, invoke, complete }) {
  const isMessage = (event) => run.kind[event] === SEND || run.kind[event] === RECEIVE;
  const events = run.onLane.of(lane).filter((event) => isMessage(event) && event > invoke && (complete < 0 || event < complete));
  return Array.from(events, (event) => run.subject[event]);
}

/**
 * The messages between nodes that tell their receiver something, in order. Periodic gossip would bury them.
 *
 * A message that repeats the previous one on its link still counts after a client has written to the receiver,
 * because it may overwrite that write. A request and a reply that has content count together.
 *
 * @param {Run} run
 * @param {number} start The first event at which a message may arrive.
 * @param {boolean} needsNoFault Whether the messages that faults have dropped are irrelevant.
 */
function messagesWithNews(run, start, needsNoFault) {
  const writes = run.operations.filter(({ f }) => f !== "read");
  const [latest, news] = [new Map(), new Set()];
  for (let message = 0; message < run.messageCount && news.size <= ADDED_MESSAGES; message += 1) {
    const arrival = run.arrivals.of(message)[0] ?? Infinity;
    if (arrival < start || !isBetweenNodes(run, message)) continue;
    const [isLost, content, partner] = [run.isLost(message), contentOf(run.bodyOf(message)), run.partners[message]];
    const isReply = partner >= 0 && partner < message;
    if (isLost ? needsNoFault && run.faults.length > 0 : isReply && content === "[]") continue;
    const { node } = run.lanes[run.to[message]];
    const write = writes.findLastIndex(({ lane, invoke }) => invoke < arrival && run.lanes[lane].node === node);
    const [link, state] = [`${run.from[message]} ${run.to[message]} ${run.type[message]}`, `${write} ${isLost} ${content}`];
    if (latest.get(link) !== state || (isReply && news.has(partner))) news.add(isReply ? partner : message).add(message);
    latest.set(link, state);
  }
  return [...news].sort((a, b) => a - b);
}

/** A body without the fields that differ between copies. */
function contentOf(body) {
  try {
    return JSON.stringify(Object.entries(JSON.parse(body)).filter(([key]) => !PROTOCOL_FIELDS.has(key)));
  } catch {
    // The report has only its beginning, or nothing.
    return body;
  }
}
