import EddyEventLoop
import EddyNode
import EddyProcess
import Skipping
import Testing

/// A broadcast daemon on the real event loop, with a peer that never answers.
@Suite struct DaemonGossipTests {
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
    #expect(first.contains("7]") && second.contains("7]") && delay >= 100)
  }

  @Test func `the flush timer sends what has arrived meanwhile as one batch`() throws {
    let (first, second, delay) = try batches(of: start(["--retransmit", "10000"], values: 7..<10))
    #expect(first.contains(",0,7]") && second.contains(",1,8,9]") && delay >= 200)
  }

  @Test func `the end of input flushes the batch`() throws {
    #expect(
      try start(["--window", "60000"], values: 7..<10).finish().output.last?.contains("7,8,9]") == true)
  }

  @Test(arguments: [1, 2]) func `a stop waits for the peer until a timeout or a second signal`(signals: Int)
    throws
  {
    let daemon = try start([], values: 7..<8)
    _ = try batches(of: daemon)
    daemon.child.signal(.terminate)
    if signals == 2 { daemon.child.signal(.interrupt) }
    let outcome = try daemon.waitForEnd()
    #expect(outcome.exit == .code(0))
    #expect(
      outcome.log.contains { $0.contains("exits before its last updates were confirmed") } == (signals == 1))
  }

  @Test(arguments: [
    ("g-set", #""type":"read""#, #""type":"add","element":1"#),
    ("txn-list-append", #""type":"txn","txn":[]"#, #""type":"txn","txn":[["append",1,1]]"#),
  ])
  func `an ambiguous workload names its argument`(workload: String, read: String, update: String) throws {
    for requests in [[update], [read, update]] {
      let outcome = try DaemonProcess.run([], on: [Line.initialize] + requests.map(Line.request))
      #expect(outcome.exit == .code(1) && outcome.log.contains { $0.contains("Add '-- \(workload)'") })
    }
  }

  @Test(arguments: [["--direct"], ["--ack", "local"], ["--topology", "given"], ["--data-dir", "/nowhere"]])
  func `the simple node rejects flags that it does not support`(flags: [String]) throws {
    #expect(try DaemonProcess.run(["broadcast", "--simple"] + flags, on: []).exit == .code(64))
  }

  @Test(
    .needsPtrace,
    arguments: sample(
      ["3c", "3a", "3b", "3d", "3e"].map { ($0, "-- broadcast --simple") }
        + ["1", "3c", "4"].map { ($0, "") }))
  func `a challenge is solved with --simple, or without arguments`(challenge: String, arguments: String)
    throws
  {
    let (code, text) = try ProjectFolder(services: "").eddy(
      "challenge \(challenge) --simulate --seeds 1..1 --bin '\(DaemonProcess.path)' \(arguments)")
    #expect(code == 0 && text.contains("is solved"), "\(text)")
  }

  /// A cycle of parents, a slow reply past the end of kafka's log, an election after a long pause, failed
  /// requests before and after an idle period, and repeated split votes.
  @Test(
    .long,
    arguments: [
      "g-counter --no-heal --seed 622", "kafka --no-heal --seed 2930", "txn-list-append --seed 260",
      "lin-kv --seed 2452", "txn-list-append --seed 2991",
    ])
  func `hard swarm seeds pass`(flags: String) throws {
    let (code, text) = try ProjectFolder(services: "").eddy("simulate --swarm -w \(flags)")
    #expect(code == 0, "\(text)")
  }

  /// The challenges themselves send a thousand requests per second.
  @Test(
    .needsPtrace,
    arguments: sample(["kafka", "unique-ids", "txn-rw-register --consistency-models read-committed"]))
  func `the other workloads need no argument either`(workload: String) throws {
    let (code, text) = try ProjectFolder(services: "").eddy(
      "simulate -w \(workload) --node-count 2 --rate 50 --time-limit 3 --seed 1 --bin '\(DaemonProcess.path)'"
    )
    #expect(code == 0, "\(text)")
  }
}
