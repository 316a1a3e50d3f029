// What the page's scripts compute, without a browser.

import assert from "node:assert/strict";
import { test } from "node:test";
import { column, runData, unsigned } from "./runs.mjs";
import { load } from "./scripts.mjs";

const page = load("run", [
  "Run", "Layout", "Filter", "States", "View", "SVGSurface", "Diagram", "cone", "relatives", "causeOf", "effectOf", "selectionOf",
  "decodeColumn", "signed", "seconds", "visible", "labelOf", "valueOf", "lacks", "mermaid", "mermaidText", "selectionOfFragment",
  "fragmentOf", "escapeMarkup", "valueText", "tells", "changeOf", "duration", "decodeTexts", "rerunsOf",
]);

test("a body is restored from the one before", () => {
  assert.deepEqual(page.decodeTexts([["a,b,,ä"], [1, "x", 2, "y,"], [2], [""]]), ["a,b,,ä", "a,x,,ä,y,", "a,x", ""]);
});

test("the filter says when it cannot search whole bodies", () => {
  const summary = (body, value) => {
    const run = new page.Run(runData({ events: [["send", 0, 0]], messages: [[0, 1, "gossip", body]] }));
    return Object.assign(new page.Filter(run, null), { value }).summary;
  };
  assert.match(summary("[1,…", "7"), /messages\.jsonl/);
  assert.doesNotMatch(summary("[1,…", "") + summary("[1]", "7"), /messages\.jsonl/);
});

test("a duration is never a thousand milliseconds", () => {
  assert.deepEqual([999499, 999500, 1e6].map(page.duration), ["999\u00a0ms", "0.999\u00a0s", "1.000\u00a0s"]);
});

// n0 sends to n1 at 1 ms, which arrives at 3 and makes n1 send to n2, which is lost; n2 logs at 2 and sends to n0 at 4.
const chain = new page.Run(runData({
  nodes: ["n0", "n1", "n2"],
  messages: [[0, 1, "gossip", '{"type":"gossip","values":[29]}'], [1, 2, "gossip", '{"type":"gossip","values":[29,30]}'], [2, 0, "ping", '{"type":"ping"}']],
  marks: [{ lane: 2, level: "info", text: "waiting" }],
  events: [["send", 0, 1], ["log", 0, 2], ["receive", 0, 3], ["send", 1, 3], ["drop", 1, 3], ["send", 2, 4], ["receive", 2, 5]],
}));

test("columns hold numbers of any size", () => {
  const numbers = [0, 1, 127, 128, 300, 2 ** 31, 2 ** 45 + 1];
  assert.deepEqual(Array.from(page.decodeColumn(column(numbers), numbers.length)), numbers);
  for (const number of [0, -1, 1, -300, 2 ** 40]) assert.equal(page.signed(unsigned(number)), number);
});

const palette = new Proxy({}, { get: (_, name) => (["type", "label", "tint", "outcome", "ofType"].includes(name) ? () => "#123456" : "#654321") });

test("a run is read as it was written", () => {
  assert.deepEqual(Array.from(chain.time), [1000, 2000, 3000, 3000, 3000, 4000, 5000]);
  assert.deepEqual(Array.from(chain.lane), [0, 2, 1, 1, 2, 2, 0]);
  assert.deepEqual(Array.from(chain.arrivals.of(1)), [4]);
  assert.ok(chain.isLost(1) && !chain.isLost(0));
  assert.equal(chain.eventsUntil(3000), 5);
  assert.equal(chain.eventsUntil(999), 0);
});

test("causes are followed through messages and along lanes, and not through lost ones", () => {
  assert.deepEqual(Array.from(page.cone(chain, [3], false)), [1, 0, 1, 1, 0, 0, 0]);
  assert.deepEqual(Array.from(page.cone(chain, [0], true)), [1, 0, 1, 1, 0, 0, 1]);
  assert.deepEqual(Array.from(page.relatives(chain, { kind: "message", index: 0 })), [3, 0, 3, 2, 2, 0, 2]);
  assert.equal(page.causeOf(chain, 2), 0);
  assert.equal(page.causeOf(chain, 3), 2);
  assert.equal(page.causeOf(chain, 0), -1);
  assert.equal(page.effectOf(chain, 0), 2);
  assert.equal(page.effectOf(chain, 3), 4);
  assert.equal(page.effectOf(chain, 4), -1);
});

test("clients of setup share a lane without an order", () => {
  const run = new page.Run(runData({
    nodes: ["n0"], lanes: [{ role: "setup", name: "setup", node: -1 }, { role: "node", name: "n0", node: 0 }],
    messages: [[1, 0, "init_ok"], [0, 1, "init"]], events: [["send", 0, 1], ["receive", 0, 1], ["send", 1, 2], ["receive", 1, 2]],
  }));
  assert.deepEqual(Array.from(page.cone(run, [2], false)), [0, 0, 1, 0]);
});

for (const isCompact of [true, false]) {
  test(`positions grow with causes and with time (${isCompact ? "compact" : "linear"})`, () => {
    const { position } = new page.Layout(chain, isCompact, new page.Filter(chain));
    for (let event = 0; event < chain.eventCount; event += 1) {
      const cause = page.causeOf(chain, event);
      if (cause >= 0) assert.ok(position[event] > position[cause], `event ${event}`);
      for (let other = 0; other < event; other += 1) {
        if (chain.time[other] < chain.time[event]) assert.ok(position[other] < position[event]);
      }
    }
  });

  test(`the time at the position of an instant is that instant (${isCompact ? "compact" : "linear"})`, () => {
    const layout = new page.Layout(chain, isCompact, new page.Filter(chain));
    for (const time of [1000, 1500, 2000, 2500, 3500, 4000, 4999]) {
      assert.ok(Math.abs(layout.timeAt(layout.positionOf(time)) - time) <= 1, `${time}`);
    }
  });
}

test("the messages in view are those of the definition", () => {
  const events = [];
  const messages = [];
  // Latencies from 1 to 700 ms, so that long arrows reach over many short ones.
  for (let index = 0; index < 2000; index += 1) {
    messages.push([index % 2, 1 - (index % 2), "gossip"]);
    events.push(["send", index, 2 * index], ["receive", index, 2 * index + 1 + ((index * 7919) % 700)]);
  }
  events.sort((a, b) => a[2] - b[2] || a[1] - b[1]);
  const run = new page.Run(runData({ messages, events }));
  const layout = new page.Layout(run, false, new page.Filter(run));
  for (const [from, to] of [[0, 10], [500, 501], [3990, 9000], [1000, 3000]]) {
    const seen = [];
    layout.forEachMessage(from, to, 1, (message) => seen.push(message));
    const expected = messages.map((_, index) => index).filter((index) => layout.last[index] >= from && layout.first[index] <= to);
    assert.deepEqual(seen, expected);
    const thinned = [];
    layout.forEachMessage(from, to, 8, (message) => thinned.push(message));
    assert.deepEqual(thinned, expected.filter((index) => index % 8 === 0));
    assert.ok(layout.estimateMessages(from, to) >= expected.length);
  }
});

test("a moving view draws some of many messages and operations, and at rest it draws more", () => {
  const [events, messages, operations] = [[], [], []];
  for (let index = 0; index < 500; index += 1) {
    messages.push([index % 2, 1 - (index % 2), "gossip"]);
    operations.push({ lane: 2 });
    events.push(["send", index, 4 * index], ["invoke", index, 4 * index + 1], ["complete", index, 4 * index + 2], ["receive", index, 4 * index + 3]);
  }
  const lanes = [{ role: "node", name: "n0", node: 0 }, { role: "node", name: "n1", node: 1 }, { role: "client", name: "c1", node: 0 }];
  const run = new page.Run(runData({ lanes, events, messages, operations }));
  const filter = new page.Filter(run);
  const view = Object.assign(new page.View(new page.Layout(run, true, filter)), { width: 600, height: 900 });
  view.arrange(filter);
  view.show(view.layout.start, view.layout.end);
  const drawn = (scene) => {
    const diagram = new page.Diagram(run, palette);
    diagram.draw(new page.SVGSurface("sans-serif"), view, { filter, related: null, selection: null, instant: null, cursor: -1, ...scene });
    return { messages: diagram.arrows.map(({ message }) => message), operations: diagram.boxes.length };
  };
  const [resting, moving] = [drawn({}), drawn({ isMoving: true })];
  assert.equal(resting.messages.length, 500);
  assert.deepEqual(moving.messages, resting.messages.filter((message) => message % 2 === 0));
  assert.ok(moving.operations < resting.operations && moving.operations > 0);
  const selection = { kind: "message", index: 7 };
  assert.ok(drawn({ isMoving: true, selection }).messages.includes(7));
});

test("filters combine", () => {
  const filter = new page.Filter(chain);
  const shown = () => Array.from(filter.message);
  assert.deepEqual(shown(), [1, 1, 1]);
  filter.value = "30";
  filter.apply(null);
  assert.deepEqual(shown(), [0, 1, 0]);
  filter.value = "3";
  filter.apply(null);
  assert.deepEqual(shown(), [0, 0, 0], "a value is a whole number");
  filter.value = "(";
  filter.apply(null);
  assert.deepEqual(shown(), [0, 0, 0], "a value is no pattern");
  filter.value = "";
  filter.onlyLost = true;
  filter.apply(null);
  assert.deepEqual(shown(), [0, 1, 0]);
  filter.onlyLost = false;
  filter.nodes.delete(1);
  filter.apply(null);
  assert.deepEqual(shown(), [0, 0, 1]);
  assert.deepEqual(filter.lanes, [0, 2]);
});

test("a request is shown with its reply, and what proves an anomaly always is", () => {
  const run = new page.Run(runData({
    lanes: [{ role: "client", name: "c0", node: 0 }, { role: "node", name: "n0", node: 0 }], nodes: ["n0"],
    messages: [[0, 1, "read", '{"type":"read","msg_id":7,"key":"sum"}'], [1, 0, "read_ok", '{"type":"read_ok","in_reply_to":7,"value":8}'], [0, 1, "write", '{"type":"write","msg_id":8}']],
    operations: [{ lane: 0, value: "1" }, { lane: 0, value: "2" }], proof: [1],
    events: [["invoke", 0, 1], ["send", 0, 1], ["receive", 0, 1], ["send", 1, 2], ["receive", 1, 2], ["complete", 0, 2], ["invoke", 1, 3], ["send", 2, 3], ["receive", 2, 3], ["complete", 1, 4]],
  }));
  const filter = new page.Filter(run);
  filter.value = "sum";
  filter.apply(null);
  assert.deepEqual(Array.from(filter.message), [1, 1, 0]);
  assert.deepEqual(filter.operation, [true, false]);
});

test("a story is shown alone, and nothing else takes room", () => {
  const run = new page.Run(runData({
    nodes: ["n0", "n1", "n2"],
    messages: [[0, 1, "gossip"], ...Array.from({ length: 50 }, () => [2, 1, "ping"]), [1, 0, "gossip"]],
    events: [["send", 0, 0], ["receive", 0, 10], ...Array.from({ length: 50 }, (_, index) => ["send", index + 1, 20 + index]), ["send", 51, 1000], ["receive", 51, 1010]],
    stories: [{ name: "lost", proof: [], operations: [], messages: [0, 51], marks: [] }],
  }));
  const [story] = run.stories;
  const filter = new page.Filter(run, story);
  assert.deepEqual(Array.from(filter.message.keys()).filter((message) => filter.message[message] === 1), [0, 51]);
  assert.deepEqual(filter.lanes, [0, 1]);
  assert.deepEqual([0, 2, 52].map((event) => page.tells(run, story, event)), [true, false, true]);
  const layout = new page.Layout(run, true, filter);
  const whole = new page.Layout(run, true, new page.Filter(run));
  assert.ok(layout.end - layout.start < 15 && whole.end - whole.start > 50);
  const seen = [];
  layout.forEachMessage(layout.start, layout.end, 1, (message) => seen.push(message));
  assert.deepEqual(seen, [0, 51]);
  assert.equal(layout.estimateMessages(layout.start, layout.end), 2);
  for (const time of [0, 5000, 10_000, 500_000, 1_010_000]) assert.ok(Math.abs(layout.timeAt(layout.positionOf(time)) - time) < 1);
});

test("times are written at instants, the next one after each position", () => {
  const layout = new page.Layout(chain, true, new page.Filter(chain));
  const found = [];
  for (let at = layout.start; layout.instantFrom(at); at = layout.instantFrom(at).position + 0.01) found.push(layout.instantFrom(at).time);
  assert.deepEqual(found, [1000, 2000, 3000, 4000, 5000]);
});

test("an instant begins before its events", () => {
  const layout = new page.Layout(chain, true, new page.Filter(chain));
  assert.ok(layout.startOf(3000) < layout.position[2] && layout.startOf(3000) > layout.position[1]);
});

test("states are rebuilt from differences, also in other alphabets, and compared", () => {
  const rows = [[0, 0, 0, 0, '{"values":[]}'], [0, 1, 0, 0, '{"values":["ä"]}']];
  const values = [];
  for (let value = 0; value < 100; value += 1) {
    const before = JSON.stringify({ values });
    values.push(value === 50 ? "日本" : value);
    const after = JSON.stringify({ values });
    const [old, next] = [Buffer.from(before), Buffer.from(after)];
    rows.push([1000 * (value + 1), 0, old.length - 2, 2, next.subarray(old.length - 2, next.length - 2).toString()]);
  }
  const states = new page.States({ nodes: ["n0", "n1"], states: rows });
  for (const value of [0, 31, 32, 33, 50, 63, 99]) {
    assert.deepEqual(states.at(0, 1000 * (value + 1)).members.values, values.slice(0, value + 1));
  }
  assert.equal(states.at(0, -1), undefined);
  assert.deepEqual([...states.at(0, 1000).changed], ["values"]);
  const both = [states.at(0, 2000), states.at(1, 2000)];
  assert.deepEqual(page.lacks(both), [["values lacks ä"], ["values lacks 0, 1"]]);
  const logs = [{ 10: [[0, 1]], 11: [] }, { 10: [[0, 1], [1, 2]] }, undefined].map((members) => members && { members: { logs: members } });
  assert.deepEqual(page.lacks(logs), [["logs 10: 1 of 2"], ["logs lacks 11"], []]);
});

test("states that were not recorded after each step say of which instant they are", () => {
  const states = new page.States({ nodes: ["n0", "n1"], states: [
    [0, 0, 0, 0, "{}"], [1000, 1, 0, 0, "{}"], [9000, 0, 0, 0, '{"a":1}'], [9000, 1, 0, 0, '{"a":2}', 8],
  ] });
  for (const [asked, recorded] of [[-5, -5], [500, 500], [1000, 1000], [5000, 1000], [9000, 9000], [9500, 9500]]) {
    assert.equal(states.recordedAt(asked), recorded);
  }
});

test("a step of a state is told by what it changed", () => {
  for (const [before, after, words] of [
    [[1, 2], [1, 2, 3], "added 3"], [[1, 2], [2, 3], "added 3, removed 1"], [null, "n0", "was null"], [undefined, 1, "new"],
    [{ 10: [1], 11: [] }, { 10: [1, 7], 11: [] }, "10: added 7"], [[[0, 1]], [[0, 1], [1, 2]], "was [[0,1]]"],
  ]) assert.equal(page.changeOf(before, after), words);
});

test("times are written as in the report", () => {
  assert.equal(page.seconds(2104999), "2.104\u00a0s");
  assert.equal(page.seconds(0), "0.000\u00a0s");
  assert.equal(page.seconds(-1), "−0.001\u00a0s");
});

test("what a node prints stays text", () => {
  const hostile = "</script>\u202e\u0007<b>\n\u2028";
  assert.equal(page.visible(hostile), "</script>\\u202e␇<b>␊\\u2028");
  assert.equal(page.escapeMarkup('<a href="&">'), "&lt;a href=&quot;&amp;&quot;&gt;");
  assert.doesNotMatch(page.mermaidText('x;y #1: %% "a" <b>\n  Note over A: b'), /[;:%<>"\n](?<!#\d+;)/);
});

test("arrows are labelled with their values", () => {
  assert.equal(page.labelOf(chain, 0), "gossip [29]");
  assert.equal(page.valueOf('{"type":"broadcast","msg_id":3,"message":29}'), "29");
  assert.equal(page.valueOf('{"type":"broadcast","mess…'), "");
  assert.equal(page.valueOf('{"type":"txn","txn":[["append",8,3],["r",9,null],["r",8,[1,2]]]}'), "append 8 3, r 9, r 8 [1,2]");
  // Whether a long list has what the story is about matters more than its beginning.
  const reply = '{"type":"read_ok","messages":[0,1,2,3,4,5,16]}';
  assert.deepEqual(["6", "5"].map((value) => page.valueOf(reply, value)), ["without 6", "with 5"]);
  assert.equal(page.valueText(Array.from({ length: 500 }, (_, index) => index)).startsWith("[4"), true);
});

function gossipLabel(fields) {
  const messages = [[0, 1, "gossip", JSON.stringify({ type: "gossip", ...fields })]];
  const data = runData({ events: [["send", 0, 0]], messages });
  return page.labelOf(new page.Run(data), 0);
}

test("built-in gossip is labelled with its entries and no other number", () => {
  const state = { from: 169, at: 0, has: [0, 169, 1] };
  assert.equal(gossipLabel({ ...state, forgotten: [[0, 169, 0, 1]] }), "gossip");
  assert.equal(gossipLabel(state), "gossip");
  assert.equal(gossipLabel({ ...state, entries: [[0, 2, 0, 36, 37], [1, 2, 0, 38]] }), "gossip 36, 37, 38");
  assert.equal(gossipLabel({ incarnation: 169, at: 0, counts: [1], entries: [[0, 2, 0, 36]] }), "gossip 36");
  assert.equal(gossipLabel({ push: true, entries: [[0, 2, 0, 37]] }), "gossip 37");
});

test("a user's gossip is labelled with all of its fields", () => {
  assert.equal(gossipLabel({ from: "n0", to: "n1", entries: [[29, 1]] }), "gossip n0 n1 [[29,1]]");
  assert.equal(gossipLabel({ push: true, entries: [29] }), "gossip true [29]");
});

test("links name what they lead to, and nothing else", () => {
  for (const selection of [{ kind: "message", index: 1 }, { kind: "mark", index: 0 }]) {
    assert.deepEqual(page.selectionOfFragment(chain, page.fragmentOf(chain, selection)), selection);
  }
  for (const fragment of ["m-3", "m-99", "op-0", "fault-0", "m--1", "m-0x", "x", ""]) {
    assert.equal(page.selectionOfFragment(chain, fragment), undefined, fragment);
  }
});

test("a fault has the number by which --without-faults knows it", () => {
  const faults = [{ number: 1, kind: "pause", start: 0, label: "pause", marks: [] }];
  const run = new page.Run(runData({ events: [], faults }));
  assert.equal(page.fragmentOf(run, { kind: "fault", index: 0 }), "fault-1");
  assert.deepEqual(page.selectionOfFragment(run, "fault-1"), { kind: "fault", index: 0 });
  assert.equal(page.selectionOfFragment(run, "fault-0"), undefined);
});

test("a suite is offered only the rerun that it accepts", () => {
  const faults = [{ number: 0, kind: "reset", start: 0, label: "reset", marks: [] }];
  const run = new page.Run(runData({ events: [["send", 0, 0]], messages: [[0, 1, "PUT", ""]], faults }));
  const reruns = (flags, kind) =>
    page.rerunsOf(Object.assign(run, { command: `eddy simulate ${flags}` }), { kind, index: 0 }).map(([, line]) => line);
  assert.deepEqual(reruns("--suite 'rspec --seed 5' --seed 3", "fault"), ["eddy simulate --suite 'rspec --seed 5' --seed 0"]);
  assert.deepEqual(reruns("--suite rspec --seed 3", "message"), []);
  assert.match(reruns("--run 'robot --suite a' --seed 3", "message")[0], / --drop /);
});

test("a view as SVG and as Mermaid has its messages", () => {
  const layout = new page.Layout(chain, true, new page.Filter(chain));
  const view = Object.assign(new page.View(layout), { width: 800, height: 600 });
  const filter = new page.Filter(chain);
  view.arrange(filter);
  view.show(layout.start, layout.end);
  const surface = new page.SVGSurface("sans-serif");
  new page.Diagram(chain, palette).draw(surface, view, { filter, related: null, selection: null, instant: null, cursor: -1 });
  assert.match(surface.markup, /^<svg xmlns/);
  assert.match(surface.markup, />gossip \[29\]</);
  const text = page.mermaid(chain, view, filter);
  assert.match(text, /^sequenceDiagram\n {2}participant L0 as n0\n/);
  assert.match(text, /L0->>L1: gossip #91;29#93;/);
  assert.match(text, /L1--xL2: /);
});
