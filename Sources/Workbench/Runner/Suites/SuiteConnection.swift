import EddyNetwork
import EddyTiming
import EddyWire

/// Splits the segments of one TCP connection into calls.
final class SuiteConnection {
  /// A call, and the times at which its connection lost a segment, was reset, or was used after its end.
  typealias Entry = (call: SuiteCall, troubles: [Int])

  /// Segments that follow each other faster are one write. This is just below the default latency.
  private static let writeGap = 900_000

  private var entries: [Entry] = []
  private var reader = CallReader()
  /// The first entry that has no subject yet.
  private var transactionStart = 0
  private var call: SuiteCall
  private var troubles: [Int] = []
  private var request: [UInt8] = []
  private var answer: [UInt8] = []
  private var lastNumbers: (request: Int, answer: Int) = (0, 0)
  private var isAccepted = false
  private var isClosedByCaller = false
  private var isClosedByCallee = false
  private var isBroken = false

  private init(_ record: MessageRecord) {
    call = SuiteCall(caller: record.source, callee: record.destination, start: record.sent.nanoseconds)
  }

  /// The calls of all connections, in the order of their starts.
  static func entries(in records: [MessageRecord]) -> [Entry] {
    var all: [SuiteConnection] = []
    var byAddresses: [[String]: SuiteConnection] = [:]
    for record in records {
      guard let segment = try? Message(parsing: record.line), let kind = try? segment.string("tcp"),
        let from = try? segment.string("from"), let to = try? segment.string("to")
      else { continue }
      if kind == "connect", (try? segment.integer("repetition")) == nil {
        all.append(SuiteConnection(record))
        byAddresses[[from, to]] = all.last
      }
      let connection: SuiteConnection? = byAddresses[[from, to]] ?? byAddresses[[to, from]]
      connection?.add(record, segment, kind: kind)
    }
    for connection in all { connection.endCall(isLast: true) }
    let entries: [Entry] = all.flatMap { $0.entries }
    return entries.sorted { $0.call.start < $1.call.start }
  }

  private func add(_ record: MessageRecord, _ segment: Message, kind: String) {
    let time: Int = record.sent.nanoseconds
    let isRequest: Bool = record.source == call.caller
    let isHeard: Bool = !isClosedByCaller && (isRequest || !record.received.isEmpty)
    var isTrouble: Bool = kind == "reset" || !record.dropped.isEmpty
    switch kind {
    case "accept": isAccepted = isAccepted || isHeard
    case "data":
      if isHeard { addData(record, segment, isRequest: isRequest) }
      if isRequest ? isClosedByCallee : isClosedByCaller { isTrouble = true }
    case "end", "reset":
      guard isHeard else { break }
      if kind == "reset" || !isRequest { isBroken = true }
      if isRequest { isClosedByCaller = true } else { isClosedByCallee = true }
      call.end = min(call.end, time)
    default: break
    }
    if isTrouble { troubles.append(time) }
  }

  private func addData(_ record: MessageRecord, _ segment: Message, isRequest: Bool) {
    let time: Int = record.sent.nanoseconds
    let number: Int = (try? segment.integer("number")) ?? 0
    guard number > (isRequest ? lastNumbers.request : lastNumbers.answer) else { return }
    var bytes: [UInt8] = []
    if let text = try? segment.string("text") {
      bytes = Array(text.utf8)
    } else if let encoded = try? segment.string("bytes") {
      bytes = [UInt8](base64: encoded) ?? []
    }
    if isRequest {
      lastNumbers.request = number
      if !answer.isEmpty, !HTTPAnswer.withoutInterim(answer).isEmpty {
        call.end = min(call.end, time - 1)
        endCall(isLast: false)
      }
      if request.isEmpty {
        call.start = time
        call.label = record.type
      }
      request += bytes
    } else {
      lastNumbers.answer = number
      answer += bytes
    }
    if let last = call.writes.last, last.isRequest == isRequest, time - last.time < Self.writeGap {
      let index: Int = call.writes.count - 1
      call.writes[index].messages.append(record.id)
      call.writes[index].time = time
    } else {
      call.writes.append(SuiteCall.Write(isRequest: isRequest, messages: [record.id], time: time))
    }
  }

  private func endCall(isLast: Bool) {
    if !isAccepted {
      call.error = "no connection"
    } else if !request.isEmpty, answer.isEmpty {
      call.error = "no answer"
    } else if call.writes.isEmpty, isClosedByCaller || isClosedByCallee {
      // A fault may keep a test from using a connection that it opened early. That must not shift the earlier calls.
      call.start = call.end
    }
    if !request.isEmpty { reader.read(request, answer, into: &call) }
    // Closing an idle HTTP connection is no error.
    if isBroken, !request.isEmpty, call.wire != .http, call.error == nil {
      call.error = "a closed connection"
    }
    entries.append((call: call, troubles: troubles))
    if isLast || (call.effect != .setup && !reader.isInTransaction) { endTransaction() }
    call = SuiteCall(caller: call.caller, callee: call.callee, start: call.start)
    troubles = []
    request = []
    answer = []
  }

  private func endTransaction() {
    let calls: [SuiteCall] = entries[transactionStart...].map { $0.call }
    let change: SuiteCall? = calls.first { $0.effect == .tentative || $0.effect == .change }
    let main: SuiteCall = change ?? calls.first(where: { $0.effect == .read }) ?? call
    for index in transactionStart..<entries.count {
      entries[index].call.subject = main.label
      if entries[index].call.resource.isEmpty { entries[index].call.resource = main.resource }
    }
    transactionStart = entries.count
  }
}
