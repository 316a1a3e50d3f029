import EddyHistory
import EddyNetwork
import EddyServices
import EddyTiming
import EddyWire

@testable import EddyRunner

/// The messages and passes of a run of a suite, written by hand. Each segment takes a millisecond.
final class Traffic {
  typealias Link = (caller: String, callee: String, port: Int)

  var faults: [Int] = []
  /// The number of messages that the journal has left out.
  var omitted = 0
  private(set) var now = 0
  private var record = TestRecord()
  private(set) var messages: [MessageRecord] = []

  var run: SuiteRun { SuiteRun(record, messages: messages, faults: faults, client: "tests") }

  /// Only `redis` and `db` have volumes.
  var baseline: SuiteBaseline {
    var services: [ServiceDefinition] = []
    for name in ["redis", "db", "mock", "api", "worker", "tests"] {
      var service = ServiceDefinition(name: name, program: ServiceProgram([name]))
      if services.count < 2 { service.files.mounts = [ServiceFiles.Mount(.volume(name), at: "/data")] }
      services.append(service)
    }
    return SuiteBaseline(run, services: services)
  }

  func wait(_ seconds: Int) { now += seconds * 1_000_000_000 }

  func pass(
    _ kind: CommandRun.Pass, _ ending: CommandRun.Ending = .exited(code: 0), output: [String] = [],
    _ body: () -> Void
  ) {
    var command = CommandRun(node: 5, name: "pytest", start: Instant(nanoseconds: now))
    body()
    wait(2)
    command.end = Instant(nanoseconds: now)
    command.pass = kind
    command.ending = ending
    command.output = output
    record.commands.append(command)
    wait(20)
  }

  func segment(_ kind: String, on link: Link, isReply: Bool = false, _ bytes: [UInt8] = []) {
    let from: String = isReply ? link.callee : link.caller
    let to: String = isReply ? link.caller : link.callee
    let id: Int = messages.count + omitted
    let line: String = """
      {"id":\(id),"sent":\(now),"received":[\(now + 1_000_000)],"message":{"src":"\(from)","dest":"\(to)","body":\
      {"type":"tcp","tcp":"\(kind)","from":"\(from):\(link.port)","to":"\(to):\(link.port)","number":\(id),\
      "bytes":"\(bytes.base64)"}}}
      """
    guard let message = try? MessageRecord(parsing: Array(line.utf8)) else { preconditionFailure(line) }
    messages.append(message)
    now += 1_000_000
  }

  func connect(_ caller: String, _ callee: String) -> Link {
    let link: Link = (caller: caller, callee: callee, port: messages.count)
    segment("connect", on: link)
    segment("accept", on: link, isReply: true)
    return link
  }

  func exchange(on link: Link, _ request: String, _ answers: String...) {
    segment("data", on: link, Array(request.utf8))
    for answer in answers { segment("data", on: link, isReply: true, Array(answer.utf8)) }
  }

  func http(_ request: String, _ code: Int = 200, _ body: String = "", during work: () -> Void = {}) {
    let link: Link = connect("tests", "api")
    exchange(on: link, "\(request) HTTP/1.1\r\n\r\n")
    work()
    segment("data", on: link, isReply: true, Array("HTTP/1.1 \(code) -\r\nDate: \(now)\r\n\r\n\(body)".utf8))
    segment("end", on: link)
  }

  /// Without a reply, the connection is reset.
  func redis(
    _ command: String, _ reply: String? = "+OK", from caller: String = "api", to callee: String = "redis"
  ) {
    let link: Link = connect(caller, callee)
    let words: [String] = command.split(separator: " ").map { "$\($0.count)\r\n\($0)\r\n" }
    exchange(on: link, "*\(words.count)\r\n\(words.joined())")
    guard let reply else { return segment("reset", on: link) }
    segment("data", on: link, isReply: true, Array("\(reply)\r\n".utf8))
  }

  /// Messages of PostgreSQL, each from its letter and a short body.
  static func postgreSQL(_ messages: String...) -> String {
    var bytes: [UInt8] = []
    for message in messages {
      let text: [UInt8] = Array(message.utf8)
      bytes += [text[0], 0, 0, 0, UInt8(text.count + 3)]
      bytes += text[1...]
    }
    return String(decoding: bytes, as: UTF8.self)
  }
}

extension SuiteControl {
  static let passed = SuiteControl(test: .init(hasPassed: true, hasErrors: false))
  static let failed = SuiteControl(test: .init(hasPassed: false, hasErrors: false))
}

extension SuiteVerdict {
  var text: String {
    switch self {
    case .passed: "passed"
    case .onlyRecovery: "told"
    case .raised: "raised"
    case .excused: "excused"
    case .untested: "untested"
    case .undecided(let suspicion, _): "undecided: \(suspicion.story)"
    case .failed(let finding, _): finding.story
    }
  }
}
