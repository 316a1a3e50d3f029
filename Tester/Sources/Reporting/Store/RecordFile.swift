import EddyHistory
import EddyTiming
import EddyWire

/// A run's `events.jsonl`: its commands, the services that have ended, then assertions and events. Times are in nanoseconds
/// since the start of operations, and a node is its index.
///
///     {"type":"command","index":0,"node":2,"service":"client","name":"anytime_read.sh","start":0,"time":9000000, …}
///     {"type":"assertion","index":0,"node":2,"service":"client","time":8000000,"command":0,"kind":"always", …}
///     {"type":"event","index":1,"node":0,"service":"db","time":8500000,"name":"elected","value":{"term":2}}
struct RecordFile {
  /// The name of the file in the directory of a run.
  static let name = "events.jsonl"
  /// The member of `options.json` that has the number of its lines.
  static let lengthOption = "event-lines"

  private(set) var record = TestRecord()

  /// Reads the file of a run. A verdict depends on every line, so a file that is damaged, cut off or missing is an error.
  ///
  /// - Parameters:
  ///   - nodes: The number of nodes of the run.
  ///   - length: The number of lines that the run has written.
  init(in directory: String, nodes: Int, length: Int) throws(StoredRunError) {
    let plain = "\(directory)/\(Self.name)"
    guard let path = StoredFile(plain)?.path else {
      throw StoredRunError("\(plain) is missing. It recorded the run's assertions and test commands")
    }
    let isWhole = try LineFields.read(path) { try take($0, nodes: nodes) }
    let count = Self.length(of: record)
    guard isWhole, count >= length else {
      throw StoredRunError(
        "\(path) is truncated at line \(count + 1). The run wrote \(length.counted("line"))")
    }
  }

  static func length(of record: TestRecord) -> Int {
    record.knownCommands.count + record.commands.count + record.endedServices.count
      + record.observations.count
  }

  private mutating func take(_ bytes: [UInt8], nodes: Int) throws {
    // What a program has written keeps its text.
    var (reader, members, raw) = (JSONReader(bytes), JSONObject(), RawJSON?.none)
    try reader.beginObject()
    while let key = try reader.nextKey() {
      if key == "details" || key == "value" {
        raw = try reader.readRaw()
      } else {
        members[key] = try reader.readValue()
      }
    }
    let line = LineFields(json: .object(members))
    let (type, node) = (try line.text("type"), try line.count("node", below: nodes))
    switch type {
    case "known-command":
      record.knownCommands.append(CommandRun(node: node, name: try line.text("name"), start: .zero))
    case "command": record.commands.append(try line.run(on: node))
    case "service": record.endedServices.append(try line.run(on: node))
    case "assertion", "event":
      var observation = try Observation(
        type == "event" ? .event(name: line.text("name"), raw ?? .null) : .assertion(line.assertion(raw)),
        time: line.time("time"), node: node)
      if members["command"] != nil {
        observation.command = try line.count("command", below: record.commands.count)
      }
      if members["count"] != nil { observation.count = try line.count("count", below: 1 << 40) }
      record.observations.append(observation)
    default: throw LineFields.Wrong("type", "known-command, command, service, assertion or event")
    }
  }
}

extension LineFields {
  fileprivate func run(on node: Int) throws -> CommandRun {
    var run = try CommandRun(node: node, name: text("name"), start: time("start"))
    run.end = try time("time")
    guard let output = json["output"]?.strings else { throw Wrong("output", "a list of strings") }
    run.output = output.map(\.withoutColors)
    run.deadlock = json["deadlock"]?.strings ?? []
    run.site = CrashSite(json: json["crash"])
    run.lastWords = json["message"]?.text
    if json["pass"] != nil {
      let pass: CommandRun.Pass = try word("pass")
      run.pass = pass
    }
    func finding(_ key: String) throws -> CommandRun.Finding? {
      guard json[key] != nil else { return nil }
      let messages: [Int] = json["messages"]?.elements.compactMap(\.integer) ?? []
      var finding = try CommandRun.Finding(
        name: text(key), detail: text("detail"), story: text("story"), messages: messages)
      (finding.file, finding.line) = (json["file"]?.text ?? "", json["line"]?.integer ?? 0)
      (finding.aliases, finding.repeatedCommand) = (json["aliases"]?.strings ?? [], json["repeated"]?.text)
      return finding
    }
    if json["hold-start"] != nil {
      let start: Instant = try time("hold-start")
      run.hold = try start..<max(start, time("hold-end"))
    }
    run.finding = try finding("finding")
    run.suspicion = try finding("suspicion")
    switch try text("ending") {
    case "exited": run.ending = .exited(code: try integer("code"))
    case "broken":
      let cause = try text("cause")
      run.ending = .broken(cause, signal: json["signal"]?.integer ?? StoredRun.signal(inReason: cause))
    case "killed": run.ending = .killed
    case "overdue": run.ending = .overdue
    case "unhealthy": run.ending = .unhealthy(try text("cause"))
    case "restarted": run.ending = .restarted(code: try integer("code"))
    case "crash-loop": run.ending = .crashLoop(code: try integer("code"), restarts: try integer("restarts"))
    case "optional": run.ending = .optional(code: try integer("code"))
    case "failed": run.ending = .failed(try text("cause"), code: try integer("code"))
    default:
      throw Wrong(
        "ending", "exited, broken, killed, overdue, unhealthy, restarted, crash-loop, optional or failed")
    }
    return run
  }

  fileprivate func assertion(_ details: RawJSON?) throws -> Assertion {
    let condition = json["condition"]
    guard condition == true || condition == false || condition == .some(.null) else {
      throw Wrong("condition", "true, false or null")
    }
    var assertion = try Assertion(
      word("kind"), id: text("id"), message: text("message"),
      condition: condition == .some(.null) ? nil : condition == true)
    (assertion.file, assertion.line) = (try text("file"), try integer("line"))
    (assertion.function, assertion.details) = (try text("function"), details)
    return assertion
  }
}

// MARK: - Writing

extension RecordFile {
  struct Line: JSONEncodable {
    fileprivate let write: (inout JSONWriter) -> Void

    func encode(into writer: inout JSONWriter) { writer.object { write(&$0) } }
  }

  /// The lines of the file of a record.
  static func lines(of record: TestRecord, nodes: [String]) -> [Line] {
    func line(_ type: String, _ index: Int, _ node: Int, _ rest: @escaping (inout JSONWriter) -> Void) -> Line
    {
      Line {
        $0.field("type", type)
        $0.field("index", index)
        $0.field("node", node)
        if nodes.indices.contains(node) { $0.field("service", nodes[node]) }
        rest(&$0)
      }
    }
    let known = record.knownCommands.enumerated().map { index, run in
      line("known-command", index, run.node) { $0.field("name", run.name) }
    }
    let runs = [("command", record.commands), ("service", record.endedServices)].flatMap { type, runs in
      runs.enumerated().map { index, run in line(type, index, run.node) { write(run, &$0) } }
    }
    let observations = record.observations.enumerated().map { index, observation in
      let type = if case .event = observation.kind { "event" } else { "assertion" }
      return line(type, index, observation.node) { write(observation, &$0) }
    }
    return known + runs + observations
  }

  private static func write(_ run: CommandRun, _ writer: inout JSONWriter) {
    writer.field("name", run.name)
    writer.field("start", run.start.nanoseconds)
    writer.field("time", run.end.nanoseconds)
    switch run.ending {
    case .exited(let code):
      writer.field("ending", "exited")
      writer.field("code", code)
    case .broken(let cause, let signal):
      writer.field("ending", "broken")
      if let signal { writer.field("signal", signal) }
      writer.field("cause", cause)
    case .killed: writer.field("ending", "killed")
    case .overdue: writer.field("ending", "overdue")
    case .unhealthy(let cause):
      writer.field("ending", "unhealthy")
      writer.field("cause", cause)
    case .restarted(let code):
      writer.field("ending", "restarted")
      writer.field("code", code)
    case .crashLoop(let code, let restarts):
      writer.field("ending", "crash-loop")
      writer.field("code", code)
      writer.field("restarts", restarts)
    case .optional(let code):
      writer.field("ending", "optional")
      writer.field("code", code)
    case .failed(let cause, let code):
      writer.field("ending", "failed")
      writer.field("code", code)
      writer.field("cause", cause)
    }
    writer.field("output", run.output)
    if let message = run.lastWords { writer.field("message", message) }
    if let site = run.site { writer.field("crash") { $0.value(site.json) } }
    if !run.deadlock.isEmpty { writer.field("deadlock", run.deadlock) }
    if let pass = run.pass { writer.field("pass", pass.rawValue) }
    if let hold = run.hold {
      writer.field("hold-start", hold.lowerBound.nanoseconds)
      writer.field("hold-end", hold.upperBound.nanoseconds)
    }
    guard let finding = run.finding ?? run.suspicion else { return }
    writer.field(run.finding == nil ? "suspicion" : "finding", finding.name)
    writer.field("detail", finding.detail)
    writer.field("story", finding.story)
    writer.field("messages", finding.messages)
    if !finding.aliases.isEmpty { writer.field("aliases", finding.aliases) }
    if let command = finding.repeatedCommand { writer.field("repeated", command) }
    guard !finding.file.isEmpty else { return }
    writer.field("file", finding.file)
    writer.field("line", finding.line)
  }

  private static func write(_ observation: Observation, _ writer: inout JSONWriter) {
    writer.field("time", observation.time.nanoseconds)
    if let command = observation.command { writer.field("command", command) }
    if observation.count != 1 { writer.field("count", observation.count) }
    switch observation.kind {
    case .event(let name, let value):
      writer.field("name", name)
      writer.field("value", value)
    case .assertion(let assertion):
      writer.field("kind", assertion.kind.rawValue)
      writer.field("id", assertion.id)
      writer.field("message", assertion.message)
      writer.field("condition", assertion.condition.map { JSONValue.bool($0) } ?? JSONValue.null)
      writer.field("file", assertion.file)
      writer.field("line", assertion.line)
      writer.field("function", assertion.function)
      if let details = assertion.details { writer.field("details", details) }
    }
  }
}
