import EddyCheckers
import EddyHistory
import EddyReport
import EddyRun
import EddyStore
import EddyTiming
import EddyWire
import Foundation
import TesterSupport
import Testing

/// The same calls have one verdict, however they are written. Single quotes stand for double quotes.
@Suite(.threaded) final class HistoryLayoutTests {
  private typealias Call = SeededCalls.Call
  /// The names and the JSON of a record's fields.
  private typealias Record = [(name: String, value: String)]

  private enum Shape: CaseIterable { case pairs, indexedPairs, barePairs, calls, inputsAndOutputs, mixed }
  private enum Order: CaseIterable { case byTime, byClient, shuffled, filePerClient }
  private enum Syntax: CaseIterable { case lines, wrapped, array, oneLine, pretty, edn, csv, spreadsheet }
  private enum Clock: CaseIterable { case nanoseconds, seconds, unixMicroseconds, dates }

  private let directory = TestPath.temporary()

  init() throws { try FileManager.default.createDirectory(at: directory, withIntermediateDirectories: true) }

  deinit { try? FileManager.default.removeItem(at: directory) }

  /// The verdict on some files, and all that is said about them.
  func check(_ texts: [String], _ checker: String) throws -> (validity: Validity, text: String) {
    let paths: [String] = try texts.enumerated().map { number, text in
      let path = directory.appending(path: "f\(number)")
      try Data(text.replacing("'", with: "\"").utf8).write(to: path)
      return path.path
    }
    let run = try StoredRun(path: paths[0], and: Array(paths.dropFirst()))
    var options = TestOptions(workload: TestOptions.selfDriven, nodes: ["n0"])
    options.check.name = checker
    options.check.leaseDuration = .seconds(60)
    let result = CheckerRegistry.checker(options).check(run.recording.history)
    return (result.validity, (run.warnings + [result.reason ?? ""]).joined(separator: "\n"))
  }

  @Test(arguments: [("0,1", Validity.valid), ("4,5", .invalid)])
  func aRequestLogMayNameAMethodAndAMissingKey(times: String, expected: Validity) throws {
    let log = "worker,method,key,value,status,start,end\nw1,PUT,x,1,ok,2,3\nw2,GET,x,,not_found,\(times)\n"
    let (validity, text) = try check([log + "w1,GET,x,1,ok,6,7\n"], "lin-kv")
    expectEqual(validity, expected, "\(text)")
    expectLacks(text, "worker")
  }

  @Test(
    arguments: ["'level': 'info', 'status': 'ok', 'result': 200", "'path': '/kv/x'", "'status': 200"], 0...2)
  func anAccessLogHasNoOperations(fields: String, position: Int) throws {
    var lines = [
      "{'op': 'put', 'key': 'x', 'value': 1, 'status': 'ok', 'start': 3, 'end': 4}",
      "{'op': 'get', 'key': 'x', 'value': 1, 'status': 'ok', 'start': 5, 'end': 6}",
    ]
    lines.insert("{\(fields), 'method': 'GET', 'key': 'x', 'start': 7, 'end': 8}", at: position)
    let (validity, text) = try check([lines.joined(separator: "\n")], "lin-kv")
    expectEqual(validity, .valid, "\(text)")
  }

  @Test(arguments: ["", "'level': 'info', "], 0...2)
  func aRequestWithoutAValueCountsInARequestLog(fields: String, position: Int) throws {
    func verdict(with call: String, read: String) throws -> Validity {
      var lines = [
        "'method': 'PUT', 'value': 1, 'status': 'ok', 'start': 1, 'end': 2",
        "'method': 'GET', 'value': \(read), 'status': 'ok', 'start': 5, 'end': 6",
      ]
      lines.insert("\(call), 'start': 3, 'end': 4", at: position)
      return try check([lines.map { "{\(fields)'key': 'x', \($0)}\n" }.joined()], "lin-kv").validity
    }
    try expectEqual(verdict(with: "'method': 'GET', 'status': 'not_found'", read: "1"), .invalid)
    try expectEqual(verdict(with: "'method': 'DELETE', 'status': 'ok'", read: "null"), .valid)
  }

  private static let requests = """
    {'method': 'PUT', 'key': 'x', 'value': 1, 'status': 'ok', 'start': 1, 'end': 2}
    {'method': 'GET', 'key': 'x', 'value': 1, 'status': 'ok', 'start': 5, 'end': 6}

    """
  private static let miss = "{'method': 'GET', 'key': 'x', 'status': 'not_found', 'start': 3, 'end': 4}\n"

  @Test(arguments: [[requests, miss], [miss, requests]])
  func aClientMayHaveOnlyRequestsWithoutValues(files: [String]) throws {
    let (validity, text) = try check(files, "lin-kv")
    expectEqual(validity, .invalid, "\(text)")
  }

  @Test(arguments: [
    miss.replacing("{", with: "{'level': 'info', "), miss.replacing("not_found", with: "ok"),
    miss + "{'op': 'put', 'key': 'y', 'value': 5, 'status': 'ok', 'start': 1, 'end': 2}\n",
  ])
  func aRequestOfAnotherLoggerIsAmbiguous(lines: String) throws {
    for file in [lines + Self.requests, Self.requests + lines] {
      let (validity, text) = try check([file], "lin-kv")
      expectEqual(validity, .unknown, "\(text)")
      expectContains(text, "may be from an access log")
    }
  }

  @Test func aRequestOnASingleRegisterNeedsNoKey() throws {
    let log = (Self.requests + Self.miss).replacing("'key': 'x', ", with: "")
    let (validity, text) = try check([log], "register")
    expectEqual(validity, .invalid, "\(text)")
    let deleted = log.replacing("'GET', 'status': 'not_found'", with: "'DELETE', 'status': 'ok'")
      .replacing("'GET', 'value': 1", with: "'GET', 'value': null")
    try expectEqual(check([deleted], "register").validity, .valid)
  }

  /// A write of 1 and a later read of it, around another line.
  private func check(_ line: String, between fields: String, _ checker: String) throws -> Validity {
    let lines = [
      "{\(fields): 'PUT', 'value': 1, 'status': 'ok', 'start': 1, 'end': 2}",
      "{\(line), 'start': 3, 'end': 4}",
      "{\(fields): 'GET', 'value': 1, 'status': 'ok', 'start': 5, 'end': 6}",
    ]
    return try check([lines.joined(separator: "\n")], checker).validity
  }

  @Test(
    arguments: [
      "'method': 'DELETE', 'status': 'ok', 'host': 'a'", "'method': 'DEL', 'status': 'ok'",
      "'method': 'PUT', 'body': 2, 'status': 'ok'", "'method': 'GET', 'status': 404",
      "'method': 'GET', 'error': 'not found'", "'method': 'GET', 'status': 'not_found', 'level': 'info'",
      "'method': 'GET', 'status': 'ok', 'result': 200, 'host': 'a'",
      "'method': 'GET', 'status': 'ok', 'result': 2, 'level': 'info'",
      "'method': 'GET', 'status': 'ok', 'output': 'json', 'level': 'info'",
    ], ["op", "method"])
  func aRequestThatCouldChangeTheVerdictIsNotDropped(line: String, name: String) throws {
    try expectEqual(check("'key': 'x', " + line, between: "'key': 'x', '\(name)'", "lin-kv"), .unknown)
  }

  @Test(arguments: [
    ("'method': 'GET', 'status': 'ok', 'result': 2", Validity.invalid),
    ("'method': 'GET', 'status': 'ok', 'output': 2", .invalid), ("'method': 'PUT', 'input': 2", .invalid),
    ("'method': 'GET', 'status': 404", .unknown), ("'method': 'DEL', 'status': 'ok'", .unknown),
    ("'method': 'read', 'type': 'ok'", .unknown), ("'method': 'GET', 'value': 2, 'level': 'info'", .unknown),
    ("'method': 'DELETE', 'path': '/session/9', 'status': 204", .unknown),
  ])
  func aRequestWithoutAKeyIsNotDropped(line: String, expected: Validity) throws {
    try expectEqual(check(line, between: "'method'", "register"), expected)
  }

  @Test func aMissWithoutAKeyMayBeOfAnotherURL() throws {
    let line = "'method': 'GET', 'path': '/favicon.ico', 'status': 'not_found'"
    try expectEqual(check(line, between: "'path': '/register', 'method'", "register"), .unknown)
  }

  @Test(arguments: [
    "'method': 'DELETE', 'path': '/session/9', 'status': 204",
    "'method': 'Put', 'level': 'info', 'code': 'OK'",
    "'method': 'POST', 'request_uri': '/login', 'status': 200", "'severity': 'INFO', 'method': 'Check'",
    "'method': 'GET', 'key': 'x', 'result': 'ok', 'msg': 'request', 'error': null",
  ])
  func aServersLineThatCannotMatterIsIgnored(line: String) throws {
    try expectEqual(check(line, between: "'key': 'x', 'op'", "lin-kv"), .valid)
  }

  @Test func anOperationWithinAServersLineCounts() throws {
    let read = "{'op': 'get', 'key': 'x', 'value': 2, 'status': 'ok', 'start': 3, 'end': 4}"
    let line = "'level': 'info', 'method': 'GET', 'fields': {'eddy_operation': \(read)}"
    try expectEqual(check(line, between: "'key': 'x', 'op'", "lin-kv"), .invalid)
  }

  @Test func aPlainRequestBesideOperationsIsAmbiguous() throws {
    let (validity, text) = try check([Self.requests.replacing("method", with: "op"), Self.miss], "lin-kv")
    expectEqual(validity, .unknown, "\(text)")
    expectContains(text, "may be from an access log")
  }

  @Test func aWorkerThatIsNoNameIsIgnored() throws {
    let lines = """
      {'op': 'put', 'worker': {'id': 1}, 'key': 'x', 'value': 1, 'status': 'ok', 'start': 1, 'end': 2}
      {'op': 'get', 'worker': {'id': 1}, 'key': 'x', 'value': 1, 'status': 'ok', 'start': 5, 'end': 6}
      """
    let (validity, text) = try check([lines], "lin-kv")
    expectEqual(validity, .valid, "\(text)")
  }

  @Test func theResultOfAReadThatFoundNothingIsNotItsValue() throws {
    let line = "{'op': 'get', 'key': 'x', 'status': 'not_found', 'result': 404, 'start': 1, 'end': 2}"
    let (validity, text) = try check([line], "lin-kv")
    expectEqual(validity, .unknown, "\(text)")
    expectContains(text, "do not read the field \"result\"")
  }

  // MARK: Layouts

  private func records(of calls: [Call], _ shape: Shape, _ clock: Clock) -> [(Int, Call, Record)] {
    func time(_ microseconds: Int) -> String {
      let fraction = String(1_000_000 + microseconds % 1_000_000).dropFirst()
      return switch clock {
      case .nanoseconds: "\(microseconds)000"
      case .seconds: "\(microseconds / 1_000_000).\(fraction)"
      case .unixMicroseconds: "\(1_790_000_000_000_000 + microseconds)"
      case .dates: "'2026-01-01T10:00:\(10 + microseconds / 1_000_000).\(fraction)Z'"
      }
    }
    func record(_ call: Call, _ fields: KeyValuePairs<String, String?>) -> Record {
      [("process", "\(call.process)")] + fields.compactMap { name, value in value.map { (name, $0) } }
        + (call.isFinal ? [("final", "true")] : [])
    }
    let all: [(Int, Call, Record)] = calls.flatMap { call -> [(Int, Call, Record)] in
      let (f, type, start, end) = ("'\(call.function)'", "'\(call.type)'", time(call.start), time(call.end))
      let value: String? = call.output ?? call.input
      guard shape == .calls || shape == .inputsAndOutputs || shape == .mixed && call.start % 2 == 0 else {
        let isBare: Bool = shape == .barePairs
        let invocation = record(call, ["type": "'invoke'", "f": f, "value": call.input, "time": start])
        let completion = record(
          call, ["type": type, "f": isBare ? nil : f, "value": isBare ? call.output : value, "time": end])
        return [(call.start, call, invocation), (call.end, call, completion)]
      }
      let values: Record =
        shape == .inputsAndOutputs || call.function == "echo"
        ? [("input", call.input ?? "null"), ("output", call.output ?? "null")] : [("value", value ?? "null")]
      return [(call.end, call, record(call, ["type": type, "f": f, "start": start, "end": end]) + values)]
    }
    return all.sorted { $0.0 < $1.0 }.enumerated().map { index, entry in
      (entry.0, entry.1, entry.2 + (shape == .indexedPairs ? [("index", "\(index)")] : []))
    }
  }

  private func text(of records: [Record], _ syntax: Syntax) -> String {
    func objects(_ separator: String = ", ") -> [String] {
      records.map { "{" + $0.map { "'\($0)': \($1)" }.joined(separator: separator) + "}" }
    }
    func table(_ delimiter: String, _ header: (String) -> String) -> [String] {
      let names: [String] = Set(records.joined().map(\.name)).sorted()
      let rows: [[String]] = records.map { record in
        names.map { name in
          let json: String = record.first { $0.name == name }?.value ?? ""
          return json.hasPrefix("'") ? json : "'\(json.replacing("'", with: "''"))'"
        }
      }
      return ([names.map(header)] + rows).map { $0.joined(separator: delimiter) }
    }
    return switch syntax {
    case .lines: objects().joined(separator: "\n") + "\n"
    case .wrapped: objects().map { "{'eddy_operation': \($0)}\n" }.joined()
    case .array: "[\n" + objects().joined(separator: ",\n") + "\n]\n"
    case .oneLine: "[" + objects().joined(separator: ",") + "]"
    case .pretty: "[\n  " + objects(",\n    ").joined(separator: ",\n  ") + "\n]\n"
    case .edn:
      objects().map { $0.replacing(/'(\w+)':/) { ":\($0.1)" }.replacing("null", with: "nil") + "\n" }.joined()
    case .csv: table(",") { $0 }.joined(separator: "\n") + "\n"
    case .spreadsheet: "\u{FEFF}" + table(";") { $0.uppercased() }.joined(separator: "\r\n")
    }
  }

  /// Checks a right and a wrong history in one layout for each shape and syntax. The seed chooses the order and the clock.
  func expectOneVerdict(of checker: String, seed: Int, every step: Int = 1) throws {
    let history = SeededCalls(checker: checker, seed: seed)
    var random = SeededGenerator(seed: UInt64(seed))
    let layouts = Shape.allCases.flatMap { shape in Syntax.allCases.map { (shape, $0) } }
    for (number, (shape, syntax)) in layouts.enumerated() where number % step == 0 {
      let (order, clock) = (random.pick(Order.allCases)!, random.pick(Clock.allCases)!)
      for (calls, expected) in [(history.calls, Validity.valid), (history.wrongCalls, .invalid)] {
        let all = records(of: calls, shape, clock)
        let byClient = (0...3).map { process in all.filter { $0.1.process == process }.map(\.2) }
        let files: [[Record]] =
          switch order {
          case .byTime: [all.map(\.2)]
          case .byClient: [Array(byClient.joined())]
          case .shuffled: [all.map { (random.below(1_000), $0.2) }.sorted { $0.0 < $1.0 }.map(\.1)]
          case .filePerClient: byClient.filter { !$0.isEmpty }
          }
        let texts: [String] = files.map { text(of: $0, syntax) }
        let result = try check(texts, checker)
        // A few shuffled lines may alternate by chance, and then look like those of a clock that was set back.
        if order == .shuffled, result.validity == .unknown, result.text.contains("Use a monotonic clock") {
          continue
        }
        expectEqual(
          result.validity, expected, "\(checker), \(shape), \(order): \(result.text)\n\(texts.joined())")
      }
    }
  }

  /// Rounding the times down makes many equal, but a correct history stays correct.
  func expectNoAlarmFromCoarseClock(of checker: String, seed: Int) throws {
    for step in [100_000, 300_000, 1_000_000] {
      let calls: [Call] = SeededCalls(checker: checker, seed: seed).calls.map { call in
        var call: Call = call
        (call.start, call.end) = (call.start / step * step, call.end / step * step)
        return call
      }
      let text = text(of: records(of: calls, .calls, .dates).map(\.2), .lines)
      try expectNotEqual(check([text], checker).validity, .invalid, "\(checker): \(text)")
    }
  }

  @Test(arguments: ["lin-kv", "txn-list-append"]) func `a checker has one verdict`(checker: String) throws {
    try expectOneVerdict(of: checker, seed: 1, every: 5)
    try expectNoAlarmFromCoarseClock(of: checker, seed: 1)
  }

  // MARK: Indices

  /// The entries of a register, as process, type, function, value and time.
  @Test(
    arguments: [
      (
        "0 invoke write 1 1; 1 invoke read null 3; 1 ok read null 4; 0 ok write 1 2", Validity.invalid,
        .unknown
      ),
      ("0 invoke write 1 1; 0 ok write 1 4; 1 invoke read null 2; 1 ok read null 3", .valid, .unknown),
      ("0 invoke write 1 1; 0 ok write 1 4; 1 invoke read null 2; 1 ok read 1 5", .valid, .valid),
      ("0 invoke write 1 1; 0 ok write 1 4; 1 invoke read null 2; 1 ok read 7 5", .invalid, .invalid),
    ] as [(String, Validity, Validity)])
  func `times decide, unless indices give another verdict`(script: String, timed: Validity, indexed: Validity)
    throws
  {
    let records: [Record] = script.split(separator: "; ").map { entry in
      let words: [String] = entry.split(separator: " ").map { $0.contains(/^[iorw]/) ? "'\($0)'" : "\($0)" }
      return zip(["process", "type", "f", "value", "time"], words).map { ($0, $1) }
    }
    let numbered: [Record] = records.enumerated().map { $1 + [("index", "\($0)")] }
    for syntax in Syntax.allCases {
      try expectEqual(check([text(of: records, syntax)], "register").validity, timed, "\(syntax)")
      try expectEqual(check([text(of: numbered, syntax)], "register").validity, indexed, "\(syntax)")
    }
  }

  // MARK: Calls

  @Test(
    arguments: [
      // Calls that touch overlap, unless they are one client's.
      ("0,write,1,1,2,ok|1,read,,2,3,ok|1,read,1,4,5,ok", Validity.valid, ""),
      ("0,write,1,1,2,ok|0,read,,2,3,ok", .invalid, ""),
      ("0,read,1,2,3,ok|0,write,1,1,2,ok", .valid, ""),
      ("0,read,1,5,5,ok|0,write,1,5,5,ok|0,read,,1,2,ok", .unknown, "higher resolution"),
      ("0,read,1,1,2,ok|0,read,1,2,3,ok|1,read,,1,2,ok|1,write,1,2,3,ok", .unknown, "higher resolution"),
      // Calls of one process that overlap, and calls without a process.
      ("0,write,1,1,4,ok|0,read,,2,3,ok", .valid, ""),
      (",write,1,1,2,ok|,read,,2,3,ok|,read,1,4,5,ok", .valid, ""),
      (",write,1,1,2,ok|,read,,3,4,ok", .invalid, ""),
      // A call without an end takes effect at any time after its start, or never.
      ("0,write,1,1,,|0,read,,3,4,ok|0,read,1,5,6,ok", .valid, ""),
      ("0,write,1,3,,|1,read,1,1,2,ok", .invalid, ""),
      ("0,write,1,1,NULL,ok|1,read,,3,4,ok|1,read,1,5,6,ok", .valid, "no \"end\""),
      ("0,write,1,1,,fail|1,read,1,3,4,ok", .invalid, ""),
      ("0,write,1,1,9223372036854775807,info|1,read,1,3,4,ok", .valid, ""),
      ("0,write,1,1,0,timeout|1,read,1,3,4,ok", .valid, ""),
      ("0,write,1,1,-1,|1,read,1,3,4,SUCCESS", .valid, ""),
      // IDs that look like numbers, and words that look like null.
      ("0,write,12e3456,1,2,ok|1,read,99e9999,3,4,ok", .invalid, ""),
      ("0,write,none,1,2,ok|1,read,,3,4,ok", .invalid, ""),
      ("0,write,1,1,2,ok|1,read,1.0,3,4,ok", .valid, ""),
      // Rows that cannot be used.
      ("0,write,1,2,1,ok", .unknown, "\"end\" is before \"start\""),
      ("0,write,1,,1,ok", .unknown, "field \"start\""),
      ("Total,,3,,,", .unknown, "field \"start\""), ("0,write,1,1,2,500", .unknown, "\"type\" must be"),
      ("0,write,1,1,2,", .unknown, "field \"type\""),
      ("0,write,1,1.79E+12,1.79E+12,ok", .unknown, "spreadsheet"),
      ("0,write,1,1/2/26,2,ok", .unknown, "ISO 8601"),
      ("0,write,[1,2],1,2,ok", .unknown, "7 cells"), ("0,write,[1,1,2,ok", .unknown, "not valid JSON"),
      ("0,write,'1,1,2,ok|1,read,1,3,4,ok", .unknown, "never closed"),
      ("0,write,'a|b',1,2,ok|1,read,'a|c',3,4,ok", .invalid, ""),
    ] as [(String, Validity, String)])
  func `a table of calls has its verdict`(rows: String, expected: Validity, words: String) throws {
    let text: String = "process,f,value,start,end,type|\(rows)|".replacing("|", with: "\n")
    let result = try check([text], "register")
    expectEqual(result.validity, expected, "\(result.text)")
    if !words.isEmpty { expectContains(result.text, words) }
  }

  @Test(arguments: [
    "op,key,value,start,end,status\nput,x,1,1.0,1.5,ok\nget,x,?,2.0,2.5,ok",
    "sep=;\r\nClient ID;Operation;Key;Value;Start Time;End Time\r\na;PUT;x;1;1,25;1,5\r\n;;;;;\r\nb;GET;x;?;1,75;2\r\n",
    "f\tkey\tvalue\tstart\tend\rput\tx\t1\t1\t2\rget\tx\t?\t3\t4\r",
    "f, value, start, end\nput, '[''x'', 1]', 1, 2\nf, value, start, end\nget, '[''x'', ?]', 3, 4\n",
    "{'ClientId': 0, 'f': 'put', 'Input': ['x', 1], 'Call': 1, 'Output': 'OK', 'Return': 2}\n"
      + "{'ClientId': 1, 'f': 'get', 'Input': 'x', 'Call': 3, 'Output': ?, 'Return': 4}\n",
    "web-1 | {'level': 'info', 'op': 'put', 'key': 'x', 'value': 1, 'status': 'ok', 'start': 1, 'end': 2}\n"
      + "db-1 | {'level': 'info', 'op': 'compact', 'status': 'ok', 'start': 1, 'end': 2}\n"
      + "web-2 | {'level': 'info', 'op': 'get', 'key': 'x', 'value': ?, 'status': 'ok', 'start': 3, 'end': 4}\n",
    // A line at the start of a call, and a whole record at its end, are one operation.
    "{'process': 0, 'type': 'invoke', 'f': 'put', 'value': ['x', 1], 'start': 1}\n"
      + "{'process': 0, 'type': 'ok', 'f': 'put', 'value': ['x', 1], 'start': 1, 'end': 2}\n"
      + "{'process': 0, 'type': 'ok', 'f': 'get', 'value': ['x', ?], 'start': 3, 'end': 4}\n",
    "op,key,value,start,end\nput,1.10,1,1,2\nput,1.1,2,3,4\nget,1.10,?,5,6\n",
    "op,key,input,output,start,end\nput,x,1,,1,2\ncas,x,'[5,6]',false,3,4\nget,x,,?,5,6\n",
    "op,key,input,output,start,end\nput,x,5,,1,2\ncas,x,'[5,1]',true,3,4\nget,x,,?,5,6\n",
    "op,key,value,start,end,error\nput,x,1,1,2,<nil>\nget,x,?,3,4,-\n",
    ",id,op,key,value,start,end,response_time\n0,a,put,x,1,1,2,1\n1,b,get,x,?,3,4,1\n",
    "op,key,value,start,end,success\nput,x,1,1,2,true\nput,x,2,3,4,false\nget,x,?,5,6,True\n",
    "op,key,value,result,start,end,status\nput,x,1,,1,2,ok\nget,x,,?,3,4,ok\n",
    "[{'ClientId': 0, 'Input': {'op': 'put', 'key': 'x', 'value': 1}, 'Call': 1, 'Output': {}, 'Return': 2},\n"
      + "{'ClientId': 1, 'Input': {'op': 'get', 'key': 'x', 'value': ''}, 'Call': 3, 'Output': {'value': ?}, 'Return': 4}]",
  ])
  func `calls are read as people write them`(text: String) throws {
    for (value, expected) in [("1", Validity.valid), ("null", .invalid)] {
      let result = try check([text.replacing("?", with: value)], "lin-kv")
      expectEqual(result.validity, expected, "\(result.text)")
    }
  }

  @Test(arguments: [
    ("f,value,start,end\nacquire,a,1,2\nrelease,a,3,4\n", "mutex", "has no \"process\""),
    ("process,f,value,start,end\n0,acquire,a,1,4\n0,release,a,3,5\n", "mutex", "overlaps another call"),
    ("process,f,value,start,end\n0,acquire,7,1,2\n", "mutex", "a lock or a token"),
    ("f,value,start,end\necho,1,1,2\n", "echo", "\"input\" and \"output\""),
    (
      "f,value,start,end,httpCode\nwrite,1,1,2,500\n", "register", "\"httpCode\" may say that the call failed"
    ),
    ("f,value,start,end,level\nwrite,1,1,2,ERROR\n", "register", "\"level\" may say"),
    ("f,value,start,end,result\nwrite,1,1,2,no\n", "register", "\"result\" may say"),
    ("f,value,start,end,Status\nwrite,1,1,2,500\n", "register", "\"Status\" must be"),
    ("f,value,start_ms,end_us\nwrite,1,1,2000\n", "register", "different units"),
    ("[{'ClientId': 0, 'Input': 1, 'Call': 1, 'Return': 2}]", "register", "1 line could not be used"),
    ("{'process': 0, 'type': 'ok', 'f': 'txn', 'value': [['append', 1, 1]]}\n", "lin-kv", ""),
    ("f,value,start,end\n", "register", "one record with \"start\" and \"end\""),
  ])
  func `what a file does not say is not guessed`(text: String, checker: String, words: String) throws {
    let result = try check([text], checker)
    expectEqual(result.validity, .unknown, "\(result.text)")
    if !words.isEmpty { expectContains(result.text, words) }
    expectLacks(result.text, "sdk.jsonl")
  }

  @Test(arguments: [("9", true), ("", false)])
  func `a result without an end is a gap`(value: String, isGap: Bool) throws {
    let text: String = try check(["f,value,start,end\nwrite,1,1,2\nread,\(value),3,\n"], "register").text
    expectEqual(text.contains("was not checked"), isGap, "\(text)")
  }
}
