// Pages agree with the files of their runs. The runs are drawn at random; each page's data is read by the page's own script.

import assert from "node:assert/strict";
import { join } from "node:path";
import { test } from "node:test";
import { anomaliesIn, eddy, here, linesOf, root, run as runEddy, textOf } from "./eddy.mjs";
import { load } from "./scripts.mjs";

const page = load("run", ["Run", "Filter", "Layout", "selectionOfFragment", "RECEIVE", "DROP", "SEND"]);
const skip = eddy === undefined && "eddy is not built";

const WORKLOADS = ["echo", "unique-ids", "broadcast", "g-set", "g-counter", "pn-counter", "kafka", "txn-rw-register", "lin-kv", "txn-list-append"];
const EXAMPLES = { broadcast: "flood.py", "g-counter": "counter.py", kafka: "kafka.py", "lin-kv": "linkv.py", "txn-list-append": "txn.py" };

// Clients time out during the last two, and a paused node then answers those that have given up.
const FAULTS = [
  [], ["--nemesis", "partition", "--nemesis-interval", "1"], ["--nemesis", "loss,duplicate", "--nemesis-interval", "1"],
  ["--fault", "kill n0 at 0.5, restart at 0.7"], ["--fault", "pause n0 0.5..6.5"],
];

/** The words of `eddy simulate` for each workload with Eddy's nodes, `wrong.py`, one that crashes, and the example if there is one. */
function drawRuns(seed) {
  let state = seed;
  const choose = (...choices) => {
    state = (state * 48271) % 2147483647;
    return choices[state % choices.length];
  };
  return WORKLOADS.flatMap((workload, index) => {
    const careless = ["--bin", join(here, "wrong.py"), "--", workload];
    const programs = [[], index % 3 === 0 ? ["--env", `CRASH=${choose(0.9, 1.7)}`, ...careless] : careless];
    if (workload in EXAMPLES) programs.push(["--bin", join(root, "Examples", "BuggyNodes", EXAMPLES[workload])]);
    return programs.map((program) => {
      const faults = choose(...FAULTS, ...FAULTS.slice(-2));
      // With few clients and a high rate, an operation begins at the instant at which the last one ends.
      return ["-w", workload, "--seed", choose(1, 2, 3, 4, 5), "--node-count", choose(2, 3), "--concurrency", choose("1n", "2n", "6"),
        "--latency", choose(0, 20, 50), "--rate", choose(20, 60), "--time-limit", faults[0] === "--fault" ? 7 : 3, ...faults, ...program].map(String);
    });
  });
}

const microseconds = (nanoseconds) => Math.floor(nanoseconds / 1000);

/** The operations in the files, each with its `requests`; and the messages, each with its `replies`. */
function readFiles(directory) {
  const history = linesOf(directory, "history.jsonl");
  const messages = linesOf(directory, "messages.jsonl").sort((a, b) => a.id - b.id);
  const calls = new Map();
  for (const message of messages) {
    const { src, dest, message: { body } } = message;
    message.replies = [];
    message.request = calls.get(`${dest} ${src} ${body.in_reply_to}`);
    message.request?.replies.push(message);
    if (body.msg_id !== undefined) calls.set(`${src} ${dest} ${body.msg_id}`, message);
  }
  const unclaimed = new Map();
  const operations = history.filter(({ type }) => type === "invoke").map((invocation) => {
    const completion = history.find(({ index, process }) => index > invocation.index && process === invocation.process);
    if (!unclaimed.has(invocation.client)) unclaimed.set(invocation.client, messages.filter(({ src }) => src === invocation.client));
    // Each operation sends one request. Of kafka's, some send none, and a poll may be followed by a commit.
    const sent = unclaimed.get(invocation.client);
    const isSilent = invocation.f === "crash" || (invocation.f === "assign" && invocation["final?"]);
    return { invocation, completion, requests: sent.splice(0, isSilent ? 0 : sent[1]?.type === "commit_offsets" ? 2 : 1) };
  });
  return { history, messages, operations };
}

function compareMessages(run, { messages }) {
  assert.deepEqual(Array.from(run.number), messages.map(({ id }) => id));
  for (const [index, { id, src, dest, type, sent, received, dropped = [] }] of messages.entries()) {
    const name = (lane, real) => (run.lanes[lane].role === "setup" && /^c\d+$/.test(real) ? real : run.laneName(lane));
    const times = (kind) => Array.from(run.arrivals.of(index)).filter((event) => run.kind[event] === kind).map((event) => run.time[event]);
    assert.deepEqual(
      [id, name(run.from[index], src), name(run.to[index], dest), run.types[run.type[index]], run.time[run.send[index]], times(page.RECEIVE), times(page.DROP)],
      [id, src, dest, type, microseconds(sent), received.map(microseconds), dropped.map(([time]) => microseconds(time))]);
  }
}

function compareOperations(run, { operations }) {
  assert.equal(run.operations.length, operations.length);
  for (const { invocation: { index, client, node, f, time }, completion } of operations) {
    const shown = run.operations[run.operationOfEntry.get(index)];
    assert.deepEqual(
      [shown.entry, run.laneName(shown.lane), run.nodes[run.lanes[shown.lane].node], shown.f, run.time[shown.invoke], shown.end, shown.outcome, run.time[shown.complete]],
      [index, client, node, f, microseconds(time), completion?.index, completion?.type, completion && microseconds(completion.time)]);
  }
}

// A box has the requests of its operation and the reply that ended it, and no other request of its column.
function compareBoxes(run, { operations }) {
  const filter = new page.Filter(run);
  const { position, invoked, completed } = new page.Layout(run, true, filter);
  for (const { invocation, completion, requests } of operations) {
    const index = run.operationOfEntry.get(invocation.index);
    const { lane } = run.operations[index];
    const column = filter.columns?.[filter.placeOf.get(lane)] ?? [lane];
    const inBox = (kind) => column.flatMap((each) => Array.from(run.onLane.of(each)))
      .filter((event) => run.kind[event] === kind && position[event] >= invoked[index] && position[event] <= completed[index])
      .map((event) => run.number[run.subject[event]]);
    assert.deepEqual(inBox(page.SEND), requests.map(({ id }) => id), `the requests in the box of operation ${invocation.index}`);
    const answer = requests.at(-1)?.replies.find(({ received }) => received[0] === completion?.time);
    if (completion && answer) assert.ok(inBox(page.RECEIVE).includes(answer.id), `message ${answer.id} is in the box of operation ${invocation.index}`);
  }
}

function compareLinks(run, { history, messages }, html) {
  const starts = history.filter(({ process, f }) => process === "nemesis" && /^(start-.*|kill|pause)$/.test(f));
  for (const [, kind, digits, text] of html.matchAll(/<a href="#(op|m|fault|story)-(\d+)"[^>]*>([^<]*)</g)) {
    const number = Number(digits);
    if (kind === "story") {
      assert.ok(run.stories[number] !== undefined && html.includes(`id="account-${number}"`), `story ${number}`);
      continue;
    }
    assert.match(text.split(":")[0], new RegExp(`\\b${number}$`));
    const { index } = page.selectionOfFragment(run, `${kind}-${number}`) ?? assert.fail(`#${kind}-${number} leads nowhere`);
    if (kind === "op") assert.ok([run.operations[index].entry, run.operations[index].end].includes(number));
    if (kind === "m") assert.equal(run.time[run.send[index]], microseconds(messages.find(({ id }) => id === number).sent));
    if (kind === "fault") assert.equal(run.faults[index].start, microseconds(starts[number].time));
  }
}

// An operation's requests, what their receivers send at once while it runs, and so on, with all replies. What a node sends
// upon several messages of one instant may be for any of them.
function messagesOf({ completion, requests }, messages) {
  const found = new Set(requests);
  for (const message of found) {
    const isAlone = (time) => messages.filter(({ dest, received }) => dest === message.dest && received.includes(time)).length === 1;
    const effects = messages.filter(({ id, src, dest, sent, request }) => id > message.id && src === message.dest && !/^c\d/.test(src) &&
      !/^c\d/.test(dest) && request === undefined && message.received.includes(sent) && isAlone(sent) && sent <= (completion?.time ?? Infinity));
    for (const effect of [...message.replies, ...effects]) found.add(effect);
  }
  return [...found];
}

function compareStories(run, { messages, operations }, directory) {
  const examples = anomaliesIn(JSON.parse(textOf(directory, "results.json"))).flatMap((anomaly) => anomaly.examples);
  const stories = run.stories.filter(({ isRoute }) => !isRoute);
  assert.equal(stories.length, Math.min(12, examples.filter((example) => example.operations.length > 0).length));
  for (const [number, story] of stories.entries()) {
    const proof = [...story.proof];
    const example = examples.find((each) => `${[...new Set(each.operations)]}` === `${proof}`) ?? assert.fail(`story ${number} is of no example`);
    const cited = operations.filter(({ invocation, completion }) => proof.includes(invocation.index) || proof.includes(completion?.index));
    const needed = [...cited.flatMap((operation) => messagesOf(operation, messages)), ...messages.filter(({ id }) => example.messages?.includes(id))];
    const filter = new page.Filter(run, story);
    assert.deepEqual(needed.map(({ id }) => id).filter((id) => !filter.message[run.messageOfNumber.get(id)]), [], `story ${number} lacks messages`);
    assert.ok(cited.every(({ invocation }) => filter.operation[run.operationOfEntry.get(invocation.index)]), `story ${number} lacks operations`);
    if (number > 0) continue;
    // The picture is the first story.
    const picture = textOf(directory, "messages.svg");
    assert.equal(picture.match(/<g class="m [^"]*"><title>/g)?.length ?? 0, filter.shown);
    assert.ok(picture.includes(`>${filter.shown.toLocaleString("en-US")} of ${messages.length.toLocaleString("en-US")} messages`));
    for (const { invocation: { index, client } } of cited) assert.ok(picture.includes(`<title>operation ${index}:`) && picture.includes(`>${client}</text>`));
  }
}

const seen = { stories: 0, timeOuts: 0, sharedInstants: 0, aborts: 0 };

for (const words of drawRuns(Number(process.env.SEED ?? 20261))) {
  test(`eddy simulate ${words.join(" ").replaceAll(`${root}/`, "")}`, { skip }, async (context) => {
    const directory = runEddy("simulate", ...words);
    const html = textOf(directory, "index.html");
    const run = new page.Run(JSON.parse(/id="run-data">(.*?)<\/script>/s.exec(html)[1]));
    const files = readFiles(directory);
    await context.test("messages", () => compareMessages(run, files));
    await context.test("operations", () => compareOperations(run, files));
    await context.test("boxes", () => compareBoxes(run, files));
    await context.test("links", () => compareLinks(run, files, html));
    await context.test("stories", () => compareStories(run, files, directory));
    const ends = new Set(files.operations.map(({ completion }) => `${completion?.client} ${completion?.time}`));
    seen.stories += run.stories.length;
    seen.timeOuts += files.operations.filter(({ completion }) => completion?.type === "info").length;
    seen.sharedInstants += files.operations.filter(({ invocation: { client, time }, completion }) => completion?.time > time && ends.has(`${client} ${time}`)).length;
    seen.aborts += html.includes(">Aborted</p>") ? 1 : 0;
  });
}

test("the runs have what the comparisons are about", { skip }, () => {
  for (const [name, count] of Object.entries(seen)) assert.ok(count >= 3, `${count} ${name}`);
});
