import EddyHistory
import EddyNetwork
import EddyRun
import EddySimulatedRuns
import EddyTiming
import EddyTraffic

/// The passes of a suite in one run, and the calls between the services.
struct SuiteRun {
  struct Pass {
    /// Its index among the commands of the record.
    let number: Int
    let command: CommandRun
    let calls: [SuiteCall]
    /// Whether the journal has all messages of its time.
    let isComplete: Bool
    /// What programs were waiting for when it failed.
    var waits: [(wait: Wait, request: (label: String?, message: Int)?)] = []

    var span: Range<Int> { command.start.nanoseconds..<command.end.nanoseconds }
    var hasPassed: Bool { command.isPassed }

    /// A failed lookup leaves no trace on the network.
    var hasFailedLookup: Bool { command.output.contains(where: \.reportsUnknownHost) }
  }

  /// Work that the suite has caused may go on for so long after its end.
  private static let settlingTime = 10_000_000_000

  let client: String
  private(set) var nodes: [String] = []
  private(set) var tests: [Pass] = []
  private(set) var recoveries: [Pass] = []
  /// The calls that services have made, from the beginning of the setup.
  let inner: [SuiteCall]
  /// The calls that were made while nothing was asked of the services.
  private(set) var idle: [SuiteCall] = []
  /// The times of faults, and those at which services ended by themselves.
  let incidents: [Int]
  let hasFault: Bool
  /// The requests of the health check of the suite's service, which are no part of the suite.
  let healthChecks: Set<Int>
  /// The log, whose times do not count from the origin.
  private var log: (lines: [LogLine], origin: Instant)?

  /// - Parameter healthChecks: Those of the baseline, since a run without recovery passes is never idle.
  init(_ outcome: SimulationOutcome, client: String, healthChecks: Set<Int> = []) {
    let run: TestRun = outcome.run
    self.init(
      run.testRecord.since(run.origin), messages: Array(run.network.journal.records(since: run.origin)),
      faults: run.history.faults.map(\.start.nanoseconds), client: client, healthChecks: healthChecks)
    log = (outcome.log, run.origin)
    nodes = run.options.nodes
  }

  init(
    _ record: TestRecord, messages: [MessageRecord], faults: [Int], client: String,
    healthChecks: Set<Int> = []
  ) {
    var all: [SuiteCall] = CallIndex(messages).tcpCalls()
    var contexts: [Int: Int] = [:]
    for index in all.indices {
      all[index].replaceBytesWithHashes(context: &contexts[all[index].connection, default: 0])
    }
    all.nameLocalServers()
    self.client = client
    inner = all.filter { $0.caller != client }
    incidents = faults + record.endedServices.map(\.end.nanoseconds)
    hasFault = !faults.isEmpty
    if let test = record.commands.last(where: { $0.pass == .test }),
      let recovery = record.commands.first(where: { $0.pass == .recovery })
    {
      let settled: Int = test.end.nanoseconds + Self.settlingTime
      idle = all.filter { $0.start > settled && $0.start < recovery.start.nanoseconds }
    }
    let checks: Set<Int> = healthChecks.union(
      idle.filter { $0.caller == client && $0.wire == .http }.map(\.request))
    self.healthChecks = checks
    let own: [SuiteCall] = all.filter { $0.caller == client && !checks.contains($0.request) }
    let gap: Int? = messages.indices.dropFirst().first { messages[$0].id != $0 }
    for (number, command) in record.commands.enumerated() where command.pass != nil {
      var end: Int = command.end.nanoseconds
      // It is not the service's fault that the last call of a killed suite has no answer.
      if command.ending == .overdue { end -= 1_000_000_000 }
      let calls: [SuiteCall] = own.filter { $0.start >= command.start.nanoseconds && $0.start <= end }
      var isComplete = true
      if let gap {
        // A test pass also needs the connections that services have opened earlier.
        let isAfter: Bool = command.pass == .recovery && command.start > messages[gap].sent
        isComplete = isAfter || command.end < messages[gap - 1].sent
      }
      var pass = Pass(number: number, command: command, calls: calls, isComplete: isComplete)
      for wait in record.waits(at: command.end, node: command.node, command: number) ?? [] {
        pass.waits.append((wait, wait.lastRequest(in: messages, until: command.end)))
      }
      if command.pass == .test { tests.append(pass) } else { recoveries.append(pass) }
    }
  }

  /// All that the log has of a pass's output. O(log).
  func output(of pass: Pass) -> [String] {
    guard let (lines, origin) = log else { return pass.command.output }
    let label: String = SideProgram.label(ofCommand: pass.command.arguments)
    let span: ClosedRange<Int> = pass.span.lowerBound...pass.span.upperBound
    return lines.filter {
      $0.node == pass.command.node && span.contains(($0.time - origin).nanoseconds)
        && $0.text.utf8.starts(with: label.utf8)
    }
    .map { String(decoding: $0.text.utf8.dropFirst(label.utf8.count), as: UTF8.self) }
  }

  /// When a call between services failed, or its connection had trouble. Troubles of one kind have one key.
  var troubles: [(time: Int, call: SuiteCall, key: String)] {
    var found: [(time: Int, call: SuiteCall, key: String)] = []
    for call in inner where call.error != nil && !call.hasInvalidData || !call.troubles.isEmpty {
      let key: String = call.wire == .opaque ? "\(call.result) \(call.request)" : call.result
      let all: [Int] = call.troubles + (call.error == nil ? [] : [call.writes.last?.time ?? call.start])
      for time in all { found.append((time: time, call: call, key: key)) }
    }
    return found
  }
}

extension [SuiteCall] {
  /// A server that the suite has started is no service, and its port may be random. So it is named after its protocol.
  fileprivate mutating func nameLocalServers() {
    let local: [Int] = indices.filter { self[$0].caller == self[$0].callee }
    var protocols: [Int: String] = [:]
    for call in local.map({ self[$0] }) where protocols[call.port] == nil {
      if call.wire != .opaque { protocols[call.port] = call.wire.rawValue.lowercased() }
      if call.statement != nil { protocols[call.port] = "mysql" }
    }
    for index in local {
      self[index].callee = SuiteCall.localPrefix + (protocols[self[index].port] ?? "server")
    }
  }
}
