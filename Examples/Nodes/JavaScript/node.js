#!/usr/bin/env node
// A node for the workloads echo and broadcast, on Node.js: one thread, a timer for the gossip.
//
// A value is sent to each neighbour again and again until the neighbour acknowledges it. The neighbours are those of the
// topology; before it comes, all other nodes.
//
// With a directory as its argument the node syncs each value to a file there before it acknowledges it, and reads the
// file when it starts. It ends if the disk fails. Without a directory a killed node forgets.
'use strict';

const fs = require('node:fs');
const readline = require('node:readline');

let nodeId;
const values = new Set();
const journal = process.argv[2] ? openJournal(process.argv[2]) : fs.openSync('/dev/null', 'w');
let unacknowledged = new Map(); // For each neighbour, the values that it is not known to have.

// Returns the file of the values, whose writes are synced, and takes the values that it has.
function openJournal(directory) {
  const { O_RDWR, O_CREAT, O_SYNC } = fs.constants;
  const file = fs.openSync(`${directory}/values`, O_RDWR | O_CREAT | O_SYNC);
  fs.fsyncSync(fs.openSync(directory)); // The file's name.
  const text = fs.readFileSync(`${directory}/values`, 'utf8');
  fs.writeFileSync(file, text + '\n'); // After a failed sync, what is read may not be on the disk: write it again.
  for (const line of text.split('\n')) {
    try {
      for (const value of JSON.parse(line)) values.add(value);
    } catch {
      // A loss of power may have torn a line.
    }
  }
  return file;
}

function send(dest, body) {
  process.stdout.write(JSON.stringify({ src: nodeId, dest, body }) + '\n');
}

function setNeighbours(nodes) {
  unacknowledged = new Map(nodes.map((node) => [node, new Set(values)]));
}

function learn(messages) {
  const fresh = messages.filter((value) => !values.has(value));
  if (fresh.length > 0) fs.writeFileSync(journal, JSON.stringify(fresh) + '\n');
  for (const value of fresh) {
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
