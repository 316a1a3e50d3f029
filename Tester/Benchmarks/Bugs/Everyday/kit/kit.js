// Correct building blocks for the Node.js servers. They speak the protocol of kit.py.
const net = require("node:net");

/**
 * Yields complete lines only.
 * @param {net.Socket} socket
 * @returns {AsyncGenerator<string>}
 */
async function* lines(socket) {
  let rest = "";
  for await (const chunk of socket.setEncoding("utf8")) {
    const parts = (rest + chunk).split("\n");
    rest = parts.pop();
    yield* parts;
  }
}

/**
 * Sends a request on a new connection, and yields the lines of the reply.
 * @param {string} host
 * @param {string} line
 * @param {number} timeout The longest silence in milliseconds, or 0 for no limit, which is the default of Node.js.
 * @returns {AsyncGenerator<string>}
 */
function request(host, line, timeout) {
  const socket = net.connect({ host, port: 8000, family: 4, timeout });
  socket.on("timeout", () => socket.destroy(new Error("timed out")));
  socket.write(`${line}\n`);
  return lines(socket);
}

/** @param {(request: string) => string} handle */
function serve(handle) {
  const server = net.createServer(async (socket) => {
    socket.on("error", () => socket.destroy());
    try {
      for await (const line of lines(socket)) socket.write(`${handle(line)}\n`);
    } catch (error) {
      console.log("failed:", error.message);
    }
  });
  server.listen(8000, "0.0.0.0");
}

module.exports = { FIXED: process.env.FIXED === "1", request, serve };
