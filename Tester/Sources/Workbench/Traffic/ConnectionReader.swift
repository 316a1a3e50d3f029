import EddyNetwork
import EddyTiming
import EddyWire

/// Splits the segments of one TCP connection into calls.
final class ConnectionReader {
  /// Segments that follow each other faster are one write. This is just below the default latency.
  private static let writeGap = 900_000

  /// The calls that have ended.
  private(set) var calls: [TCPCall] = []
  private var reader = ProtocolReader()
  /// The first call that has no subject yet.
  private var transactionStart = 0
  private var call: TCPCall
  private var lastNumbers: (request: Int, answer: Int) = (0, 0)
  private let serverAddress: String
  private var isAccepted = false
  private var isClosedByCaller = false
  private var isClosedByCallee = false
  private var isBroken = false

  init(_ record: MessageRecord, to address: String) {
    serverAddress = address
    let port: Int = Int(address.split(separator: ":").last ?? "") ?? 0
    call = TCPCall(
      caller: record.source, callee: record.destination, port: port, connection: record.id,
      start: record.sent.nanoseconds
    )
  }

  /// The `id` of the message that opened it.
  var id: Int { call.connection }

  /// True if the last segment was the first of a request, false for that of a reply, and otherwise nil.
  private(set) var beganRequest: Bool?

  /// The last call, as far as its segments have been added.
  var current: TCPCall {
    var (partial, copy): (TCPCall, ProtocolReader) = (call, reader)
    if !partial.requestBytes.isEmpty { copy.read(&partial) }
    partial.subject = Self.main(of: calls[transactionStart...] + [partial])?.label ?? partial.label
    return partial
  }

  /// Ends the connection, and returns all of its calls.
  func finish() -> [TCPCall] {
    endCall(isLast: true)
    return calls
  }

  func add(_ record: MessageRecord, _ segment: Message, kind: String) {
    let time: Int = record.sent.nanoseconds
    let isRequest: Bool =
      call.caller == call.callee ? segment.segmentHeader?.to == serverAddress : record.source == call.caller
    let isHeard: Bool = !isClosedByCaller && (isRequest || !record.received.isEmpty)
    var isTrouble: Bool = kind == "reset" || !record.dropped.isEmpty
    beganRequest = nil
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
    if isTrouble { call.troubles.append(time) }
  }

  private func addData(_ record: MessageRecord, _ segment: Message, isRequest: Bool) {
    let time: Int = record.sent.nanoseconds
    let number: Int = (try? segment.integer("number")) ?? 0
    guard number > (isRequest ? lastNumbers.request : lastNumbers.answer) else { return }
    let bytes: [UInt8] = segment.payload ?? []
    if isRequest {
      lastNumbers.request = number
      if !call.answerBytes.isEmpty, !HTTP.withoutInterim(call.answerBytes).isEmpty {
        call.end = min(call.end, time - 1)
        endCall(isLast: false)
      }
      if call.requestBytes.isEmpty {
        beganRequest = true
        call.start = time
        call.label = record.type
      }
      call.requestBytes += bytes
    } else {
      lastNumbers.answer = number
      if call.answerBytes.isEmpty { beganRequest = false }
      call.answerBytes += bytes
    }
    if let last = call.writes.last, last.isRequest == isRequest, time - last.time < Self.writeGap {
      let index: Int = call.writes.count - 1
      call.writes[index].messages.append(record.id)
      call.writes[index].time = time
    } else {
      call.writes.append(TCPCall.Write(isRequest: isRequest, messages: [record.id], time: time))
    }
  }

  private func endCall(isLast: Bool) {
    if !isAccepted {
      call.error = "no connection"
    } else if !call.requestBytes.isEmpty, call.answerBytes.isEmpty {
      call.error = "no answer"
    } else if call.writes.isEmpty, isClosedByCaller || isClosedByCallee {
      // A fault may keep a test from using a connection that it opened early. That must not shift the earlier calls.
      call.start = call.end
    }
    if !call.requestBytes.isEmpty { reader.read(&call) }
    // Closing an idle HTTP connection is no error.
    if isBroken, !call.requestBytes.isEmpty, call.wire != .http, call.error == nil {
      call.error = "a closed connection"
    }
    calls.append(call)
    if isLast || (call.effect != .setup && !call.isInTransaction) { endTransaction() }
    call = TCPCall(
      caller: call.caller, callee: call.callee, port: call.port, connection: call.connection,
      start: call.start,
      isInTransaction: call.isInTransaction)
  }

  private static func main(of transaction: ArraySlice<TCPCall>) -> TCPCall? {
    transaction.first { $0.effect == .tentative || $0.effect == .change }
      ?? transaction.first { $0.effect == .read }
  }

  private func endTransaction() {
    let main: TCPCall = Self.main(of: calls[transactionStart...]) ?? call
    for index in transactionStart..<calls.count {
      calls[index].subject = main.label
      if calls[index].resource.isEmpty { calls[index].resource = main.resource }
    }
    transactionStart = calls.count
  }
}
