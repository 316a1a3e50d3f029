import Eddy
import EddyRecords
import EddySimulation
import Logging
import TestSupport
import Testing

@Suite(.threaded) struct LoggerTests {
  private final class Talkative: Handler {
    func receive(_ request: Message, on node: Node) {
      var log = node.log
      log[metadataKey: "zone"] = "a b"
      log.notice("took over", metadata: ["from": "n2", "epoch": "\(7)"])
      log.debug("not shown")
      log.critical("lost")
      // The node's own way beside it.
      node.log(.warning, "as before", ["reason": "none"])
      node.reply(to: request, type: "talk_ok")
    }
  }

  @Test func aLoggerWritesToTheNodesLog() throws {
    let cluster = Simulation(nodes: 1, seed: 1) { Talkative() }
    try cluster.request("n0", "talk")
    // Level, time in milliseconds, and the rest.
    let lines = cluster.log.map { line in line.text.split(separator: " ", maxSplits: 3).map(String.init) }
    expectEqual(lines.map(\.first), ["info", "error", "warning"])
    expectEqual(
      lines.map(\.last),
      [
        #"n0 took over epoch=7 from=n2 zone="a b""#, #"n0 lost zone="a b""#, "n0 as before reason=none",
      ])
  }
}
