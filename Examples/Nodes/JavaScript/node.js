#!/usr/bin/env node
// A node for the workloads echo and broadcast, on Node.js: one thread, a timer for the gossip.
//
// A value is sent to each neighbour again and again until the neighbour acknowledges it. The neighbours are those of the
// topology; before it comes, all other nodes.
//
// With a directory as its argument the node writes each value to a file there before it acknowledges it, and reads the
// file when it starts. Without one a killed node forgets.
'use strict';

const fs = require('node:fs');
const readline = require('node:readline');

let nodeId;
const journal = fs.openSync(process.argv[2] ? `${process.argv[2]}/values` : '/dev/null', 'a+');
const values = new Set(fs.readFileSync(journal, 'utf8').split('\n').slice(0, -1).map((line) => JSON.parse(line)));
let unacknowledged = new Map(); // For each neighbour, the values that it is not known to have.

function send(dest, body) {
  process.stdout.write(JSON.stringify({ src: nodeId, dest, body }) + '\n');
}

function setNeighbours(nodes) {
  unacknowledged = new Map(nodes.map((node) => [node, new Set(values)]));
}

function learn(messages) {
  for (const value of messages) {
    if (values.has(value)) continue;
    fs.writeSync(journal, JSON.stringify(value) + '\n');
    values.add(value);
    for (const lacking of unacknowledged.values()) lacking.add(value);
  }
}

function acknowledge(node, messages) {
  for (const value of messages) unacknowledged.get(node)?.delete(value);
}

function gossip() {
  for (const [node, lacking] of unacknowledged) {
    if (lacking.size > 0) send(node, { type: 'gossip', messages: [...lacking] });
  }
  setTimeout(gossip, 200 + 100 * Math.random());
}

// Each returns what the reply has beside its type.
const handlers = {
  init(source, body) {
    nodeId = body.node_id;
    setNeighbours(body.node_ids.filter((node) => node !== nodeId));
    setTimeout(gossip, 200 + 100 * Math.random());
  },
  echo: (source, body) => ({ echo: body.echo }),
  topology(source, body) {
    setNeighbours(body.topology[nodeId]);
  },
  broadcast(source, body) {
    learn([body.message]);
  },
  read: () => ({ messages: [...values] }),
  gossip(source, body) {
    learn(body.messages);
    acknowledge(source, body.messages);
    send(source, { type: 'gossip_ok', messages: body.messages });
  },
  gossip_ok(source, body) {
    acknowledge(source, body.messages);
  },
};

const input = readline.createInterface({ input: process.stdin });
input.on('line', (line) => {
  const { src, body } = JSON.parse(line);
  const reply = handlers[body.type](src, body);
  if ('msg_id' in body) send(src, { type: body.type + '_ok', in_reply_to: body.msg_id, ...reply });
});
input.on('close', () => process.exit(0));
