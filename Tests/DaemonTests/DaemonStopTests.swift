import EddyEventLoop
import Glibc
import TestSupport
import Testing

/// The deadline of a stop, and its exit code.
@Suite(.threaded) struct DaemonStopTests {
  private static let longText = "\"" + String(repeating: "x", count: 200_000) + "\""

  /// Sends the signal, or else ends the input. Does not wait for the end of the output.
  private func stop(_ daemon: DaemonProcess, by signal: Signal?) throws -> SpawnedProgram.Exit? {
    if let signal { daemon.child.signal(signal) } else { daemon.input.finish() }
    try daemon.run { daemon.child.exit != nil }
    return daemon.child.exit
  }

  /// A broadcast node that has acknowledged a long value, and whose peer never answers.
  private func isolatedNode(_ arguments: [String]) throws -> DaemonProcess {
    let daemon = try DaemonProcess(arguments)
    _ = try daemon.ask(Line.request(#""type":"init","msg_id":1,"node_id":"n1","node_ids":["n1","n2"]"#))
    let value = String(repeating: "x", count: 100_000)
    daemon.write(Line.request(#""type":"broadcast","msg_id":2,"message":"\#(value)""#))
    try daemon.run { daemon.output.contains { $0.contains("broadcast_ok") } }
    return daemon
  }

  /// An echo node with more output than its pipe holds, and with a full log that nobody reads either.
  private func unreadNode() throws -> DaemonProcess {
    let daemon = try DaemonProcess()
    _ = try daemon.ask(Line.initialize)
    daemon.outputReader?.pause()
    daemon.logReader?.pause()
    for _ in 0..<3000 { daemon.write("no message") }
    daemon.write(Line.echo(2, Self.longText))
    try daemon.run { daemon.input.count == 0 && daemon.inputIsRead }
    return daemon
  }

  /// Ends the input, and waits until the daemon has closed it, which makes it block again.
  private func endInput(of daemon: DaemonProcess) throws {
    daemon.input.finish()
    try daemon.run { fcntl(daemon.sharedInput, F_GETFL) & O_NONBLOCK == 0 }
  }

  @Test func `only a signal drops output, and no stop waits for the log`() throws {
    let (piped, signaled) = (try unreadNode(), try unreadNode())
    try endInput(of: piped)
    // Once this stop has run into its deadline, the earlier one has lasted at least as long.
    try expectEqual(stop(signaled, by: .terminate), .code(0))
    piped.outputReader?.resume()
    try expectEqual(stop(piped, by: nil), .code(0))
    try piped.run { piped.output.count == 2 }
    expectEqual(piped.output.last, Line.echoReply(2, Self.longText))
  }

  @Test func `a signal after the end of input ends the stop, and reports the dropped hand-over`() throws {
    let daemon = try isolatedNode(["broadcast"])
    daemon.outputReader?.pause()
    try endInput(of: daemon)
    try expectEqual(stop(daemon, by: .terminate), .code(1))
    try daemon.run { daemon.log.contains { $0.contains("neither stored nor handed over") } }
  }

  @Test func `a loss under backpressure is reported`() throws {
    let daemon = try isolatedNode([])
    daemon.outputReader?.pause()
    // Less than PIPE_BUF, so that the daemon gets all requests in one read.
    for id in 3..<53 { daemon.write(Line.request(#""type":"read","msg_id":\#(id)"#)) }
    try daemon.run { daemon.input.count == 0 && daemon.inputIsRead }
    try expectEqual(stop(daemon, by: .interrupt), .code(1))
    for text in ["drops unread output", "neither stored nor handed over"] {
      try daemon.run { daemon.log.contains { $0.contains(text) } }
    }
  }

  @Test func `the end of input is no failure`() throws {
    try expectEqual(stop(isolatedNode(["broadcast"]), by: nil), .code(0))
  }

  @Test func `the end of input after a signal does not hide a loss`() throws {
    let daemon = try isolatedNode(["broadcast"])
    daemon.child.signal(.terminate)
    while try field("ShdPnd", of: "/proc/\(daemon.child.id)/status").contains(where: { $0 != "0" }) {}
    try expectEqual(stop(daemon, by: nil), .code(1))
  }
}
