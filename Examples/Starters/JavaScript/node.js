#!/usr/bin/env node
// A node for the workload echo. Standard output carries the messages, so print with console.error.
const node = { id: "", ids: [] };
// Each handler takes the request's body and sender, and returns the reply's fields. It may be async.
const handlers = new Map();

handlers.set("init", (body) => {
  node.id = body.node_id;
  node.ids = body.node_ids;
});

handlers.set("echo", (body) => ({ echo: body.echo }));

function notImplemented(body) {
  return { type: "error", code: 10, text: `${body.type} is not implemented` };
}

function send(dest, body) {
  console.log(JSON.stringify({ src: node.id, dest, body }));
}

const input = require("node:readline").createInterface({ input: process.stdin });
input.on("line", async (line) => {
  const { src, body } = JSON.parse(line);
  const reply = await (handlers.get(body.type) ?? notImplemented)(body, src);
  if ("msg_id" in body) send(src, { type: `${body.type}_ok`, in_reply_to: body.msg_id, ...reply });
});
input.on("close", () => process.exit(0));
