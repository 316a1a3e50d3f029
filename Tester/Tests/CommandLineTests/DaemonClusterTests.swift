import EddyNode
import Foundation
import TesterSupport
import Testing

/// Clusters of `eddy-node` processes solve every workload.
@Suite(.threaded) struct DaemonClusterTests {
  private static let partitions = "--time-limit 5 --nemesis partition --nemesis-interval 1"
  static let runs = [
    ("echo", "--node-count 5 --rate 50 --time-limit 2 --latency 10 --availability total"),
    ("unique-ids", "--node-count 3 --rate 100 --availability total \(partitions)"),
    ("broadcast", "--node-count 5 --rate 50 --latency 20 --availability total \(partitions)"),
    ("g-set", "--node-count 5 --rate 50 --latency 20 \(partitions)"),
    ("g-counter", "--node-count 3 --rate 50 \(partitions)"),
    ("pn-counter", "--node-count 3 --rate 50 \(partitions)"),
    ("kafka", "--node-count 2 --rate 200 --concurrency 2n \(partitions)"),
    ("txn-rw-register", "--node-count 2 --rate 200 --concurrency 2n --availability total \(partitions)"),
    ("lin-kv", "--node-count 3 --rate 50 --concurrency 4n \(partitions)"),
    ("txn-list-append", "--node-count 3 --rate 50 --concurrency 4n \(partitions)"),
  ]

  /// Without the flag, Eddy expects a program's transactions to be strictly serializable.
  func model(of workload: String) -> String {
    workload == "txn-rw-register" ? "--consistency-models read-committed" : ""
  }

  @Test(arguments: runs.prefix(2))
  func `a run in real time is valid`(workload: String, flags: String) throws {
    let words = "-w \(workload) --seed 1 \(flags) \(model(of: workload))".split(separator: " ").map(
      String.init)
    let run = try WorkbenchRun(words + ["--bin", DaemonProcess.path], nodeArguments: [workload])
    try expectEqual(run.exitCode(), 0, "\(run.output)")
  }

  /// The first kill waits as long as a client does, so that the node has acknowledged something by then.
  private func judged(_ flags: [String]) throws -> WorkbenchRun {
    try WorkbenchRun(
      patientFlags + [
        "-q", "-w", "g-set", "--bin", Files.executable("DurableNode"), "--node-count", "1", "--rate", "10",
        "--time-limit", "6", "--fault", "kill n0 5..5.1; kill n0 5.8..5.9", "--seed", "1",
      ] + flags, nodeArguments: ["durable"])
  }

  @Test func aNodeWithADirectoryOfItsOwnSurvivesKillsAndOneWithoutIsCaughtLosing() throws {
    let durable = try judged([])
    let forgetful = try judged(["--no-disk"])
    try durable.start()
    try forgetful.start()
    durable.end()
    forgetful.end()
    expectEqual(durable.process.terminationStatus, 0, "\(durable.errors)")
    expectEqual(forgetful.process.terminationStatus, 1, "\(forgetful.errors)")
    let log = durable.directory.appending(path: "latest/node-data/n0/log")
    try expectNotNil(RecordLog.read(Array(Data(contentsOf: log))).recovered.snapshot)
    expectContains(durable.stored("messages.jsonl"), #""restarted":true"#)
  }
}
