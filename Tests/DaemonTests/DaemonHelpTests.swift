import EddyNode
import Foundation
import TestSupport
import Testing

/// What `eddy-node WORKLOAD --help` says.
@Suite(.threaded) struct DaemonHelpTests {
  @Test(arguments: [
    "echo", "unique-ids", "broadcast", "g-set", "g-counter", "pn-counter", "kafka", "txn-rw-register",
  ])
  func everyOptionIsDescribedAndNoDefaultIsANumberForAName(workload: String) throws {
    let help = try DaemonProcess.run([workload, "--help"], on: []).output
    expectAny(help) { $0.contains("(values: debug, info, warning, error; default: info)") }
    expectNone(help) { $0.contains("default: 1)") || $0.contains("9223372036854775807") }
    expectNone(help, "a value without a description") { $0.hasSuffix(" - ") }
    expectContains(help, "COMMON OPTIONS:")
    expectAny(
      help
    ) { $0.hasPrefix("Example: eddy-node \(workload)") }
    expectEach(help) { $0.count <= 80 || $0.hasPrefix("USAGE") }
  }

  @Test func theWorkloadsAreGrouped() throws {
    let help = try DaemonProcess.run(["--help"], on: []).output
    let groups = help.filter { $0.hasSuffix(" SUBCOMMANDS:") }
    expectEqual(
      groups, ["BASIC", "SET", "COUNTER", "LOG AND TRANSACTION", "CONSENSUS"].map { "\($0) SUBCOMMANDS:" })
  }

  @Test func aDefaultIsTheWorkloadsOwn() throws {
    for (workload, window) in [("g-set", 200), ("g-counter", 2000), ("kafka", 50), ("txn-rw-register", 250)] {
      let words = try DaemonProcess.run([workload, "--help"], on: []).output.flatMap {
        $0.split(separator: " ")
      }
      expectContains(words, "\(window))", "\(workload)")
    }
    let broadcast = try DaemonProcess.run(["broadcast", "--help"], on: []).output.joined(separator: " ")
    #expect(broadcast.contains(/default\s+is\s+200,\s+2000\s+with\s+--direct/), "\(broadcast)")
  }

  @Test func theDaemonPrintsThePackagesVersion() throws {
    let result = try DaemonProcess.run(["--version"], on: [])
    expectEqual(result.exit, .code(0))
    #if DEBUG
      let suffix = " (not optimized)"
    #else
      let suffix = ""
    #endif
    expectEqual(result.output + result.log, [EddyVersion.current + suffix])
  }
}
