import EddyEventLoop
import EddyNode
import TestSupport
import Testing

/// A broadcast daemon on the real event loop, with a peer that never answers.
@Suite(.threaded) struct DaemonGossipTests {
  private func start(_ flags: [String], values: Range<Int>) throws -> DaemonProcess {
    let daemon = try DaemonProcess(["broadcast"] + flags)
    _ = try daemon.ask(Line.request(#""type":"init","msg_id":1,"node_id":"n1","node_ids":["n1","n2"]"#))
    daemon.write(values.map { Line.request(#""type":"broadcast","message":\#($0)"#) }.joined(separator: "\n"))
    return daemon
  }

  /// The first two messages with values, and the milliseconds between them on the daemon's clock.
  private func batches(of daemon: DaemonProcess) throws -> (first: String, second: String, delay: Int) {
    var lines: [String] { daemon.output.filter { $0.contains("entries") || $0.contains("values") } }
    try daemon.run { lines.count >= 2 }
    let times = try lines.map { line in
      let message = try Message(parsing: Array(line.utf8))
      return try message.optionalInteger("at") ?? message.integer("sent") / 1000
    }
    return (lines[0], lines[1], (times[1] - times[0] + 500) / 1000)
  }

  @Test(arguments: [[], ["--simple"]]) func `the retransmit timer repeats a value`(flags: [String]) throws {
    let (first, second, delay) = try batches(of: start(flags, values: 7..<8))
    expectContains(first, "7]")
    expectContains(second, "7]")
    expectAtLeast(delay, 100)
  }

  @Test func `the flush timer sends what has arrived meanwhile as one batch`() throws {
    let (first, second, delay) = try batches(of: start(["--retransmit", "10000"], values: 7..<10))
    expectContains(first, ",0,7]")
    expectContains(second, "8,9]")
    // A batch leaves a little early, so that it catches the round.
    expectAtLeast(delay, 187)
  }

  @Test func `the end of input flushes the batch`() throws {
    try expectContains(start(["--window", "60000"], values: 7..<10).finish().output.last, "7,8,9]")
  }

  @Test(arguments: [1, 2]) func `a stop waits for the peer until a timeout or a second signal`(signals: Int)
    throws
  {
    let daemon = try start([], values: 7..<8)
    _ = try batches(of: daemon)
    // While the daemon is stopped, its timeout cannot begin between the signals.
    daemon.child.signal(.stop)
    daemon.child.signal(.terminate)
    if signals == 2 { daemon.child.signal(.interrupt) }
    daemon.child.signal(.continue)
    let outcome = try daemon.waitForEnd()
    expectEqual(outcome.exit, .code(1))
    expectAny(outcome.log) { $0.contains("neither stored nor handed over") }
  }

  @Test(arguments: [["--direct"], ["--ack", "local"], ["--topology", "given"], ["--data-dir", "/nowhere"]])
  func `the simple node rejects flags that it does not support`(flags: [String]) throws {
    try expectEqual(DaemonProcess.run(["broadcast", "--simple"] + flags, on: []).exit, .code(64))
  }
}
