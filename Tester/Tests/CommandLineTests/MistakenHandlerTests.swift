import EddyProcess
import Foundation
import TesterSupport
import Testing

/// What becomes of handlers that hang, print or leave their thread, in a daemon and in virtual time.
@Suite(.threaded) final class MistakenHandlerTests {
  let store = TestPath.temporary()
  static let program = Files.executable("MistakenHandler")

  deinit { try? FileManager.default.removeItem(at: store) }

  func simulate(_ flags: String) throws -> (code: Int32, text: String) {
    let common = ["simulate", "--store", store.path, "--node-count", "1", "--time-limit", "8"]
    return try output(of: Self.program, common + flags.split(separator: " ").map(String.init))
  }

  private func daemon(_ mistake: String) throws -> DaemonProcess {
    let daemon = try DaemonProcess(["daemon", mistake], program: Self.program)
    daemon.write(Line.initialize)
    for id in 2...4 { daemon.write(Line.request(#""type":"ping","msg_id":\#(id)"#)) }
    return daemon
  }

  @Test func aReplyFromAnotherThreadIsNamedByTheDaemon() throws {
    let daemon = try daemon("thread")
    // The input stays open: at its end the daemon could exit before the task runs.
    try daemon.run { !daemon.log.isEmpty || daemon.output.count > 3 }
    expectContains(daemon.log.first, "a node was used from another thread")
    try expectNotEqual(daemon.waitForEnd().exit, .code(0))
  }

  @Test func aTaskThatWaitsForTheMachinesClockIsNamedInVirtualTime() throws {
    let text = try simulate("--seed 1 -- clock").text
    expectContains(text, "n0 has 1 task waiting for something other than the node")
  }

  @Test func whatAHandlerPrintsIsItsLog() throws {
    let outcome = try daemon("print").finish()
    expectEqual(outcome.log, ["request 3"])
    expectEach(outcome.output) { $0.hasPrefix("{") }
    let (code, text) = try simulate("--seed 1 -- print")
    expectEqual(code, 0, "\(text)")
    expectLacks(text, "request 3")
    try expectContains(
      String(contentsOf: store.appending(path: "latest/node-logs/n0.log"), encoding: .utf8), "request 3\n")
  }

  @Test func aHandlerIsStoppedAtTheEndOfItsInput() throws {
    let output = try daemon("none").finish().output
    expectEqual(
      output.suffix(2),
      [
        Line.reply(#""type":"ping_ok","in_reply_to":4"#), Line.reply(#""type":"goodbye""#),
      ])
  }
}
