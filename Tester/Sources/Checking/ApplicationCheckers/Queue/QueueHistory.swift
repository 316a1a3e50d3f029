import EddyHistory
import EddyVerdicts
import EddyWire

/// The operations on a queue, by message. An operation is the index of its invocation.
struct QueueHistory {
  /// The operations with one value, each kind in the order of the invocations.
  struct Message {
    var enqueues: [Int] = []
    /// The successful dequeues and drains.
    var deliveries: [Int] = []
    /// The acks that did not fail.
    var acks: [Int] = []
    /// Its index in the result of the first delivery, if that is a drain.
    var positionInDrain = 0
  }

  private enum Function: String { case enqueue, dequeue, drain, ack }

  let calls: Calls
  private(set) var names = Names()
  private(set) var messages: [Message] = []
  /// Whether consumers acknowledge messages.
  private(set) var hasAcks = false
  /// The dequeues and the drains of unknown outcome.
  private(set) var unknownDequeues: [Int] = [], unknownDrains: [Int] = []
  /// The last operation that shows the queue empty at the end of the test; nil if there is none.
  ///
  /// A poll of SQS or of a lagging replica may find nothing in a queue that has messages. So a `dequeue` that is not
  /// marked as final counts only if the test has finished with it.
  private(set) var lastEmpty: Call?
  /// The last `dequeue` that found nothing, if the test continued after it.
  private(set) var lastEmptyPoll: Call?

  init(_ history: History) throws(MalformedHistory) {
    calls = Calls(history, .queue)
    // The last invocation of an operation that may have changed which messages are ready.
    var lastChange = -1
    try calls.each { (call) throws(MalformedHistory) in
      guard let function = Function(rawValue: call.function) else { return }
      if function == .dequeue || function == .drain, call.argument.arrayElements?.dropFirst() == [.null] {
        throw MalformedHistory(
          call, has: call.argument,
          expected: "a value without a key, because this checker supports only one queue")
      }
      if try add(call, function) { lastChange = call.start }
    }
    if let poll = lastEmptyPoll, poll.start > lastEmpty?.start ?? -1, lastChange < poll.end {
      lastEmpty = lastEmptyPoll.take()
    }
    if let stray = messages.first(where: { $0.deliveries.isEmpty && !$0.acks.isEmpty }) {
      let call = calls[stray.acks[0]]
      throw MalformedHistory(
        call, has: call.argument, expected: "a message that a successful `dequeue` returned")
    }
  }

  /// Records an operation. Returns whether it may have enqueued or dequeued a message.
  private mutating func add(_ call: Call, _ function: Function) throws(MalformedHistory) -> Bool {
    switch (function, call.outcome) {
    case (.enqueue, _):
      messages[try message(of: call)].enqueues.append(call.start)
      return call.outcome != .fail
    case (.ack, _):
      let message = try message(of: call)
      hasAcks = true
      if call.outcome != .fail { messages[message].acks.append(call.start) }
      return false
    case (.dequeue, .ok):
      let value = call.result
      guard value != .null else {
        noteEmpty(call)
        return false
      }
      messages[number(of: value)].deliveries.append(call.start)
    case (.drain, .ok):
      guard let values = call.result.arrayElements, !values.contains(.null) else {
        throw MalformedHistory(call, has: call.result, expected: "an array of the remaining messages")
      }
      for (position, value) in values.enumerated() {
        let message = number(of: value)
        if messages[message].deliveries.isEmpty { messages[message].positionInDrain = position }
        messages[message].deliveries.append(call.start)
      }
      lastEmpty = call
    case (_, .fail):
      if function == .dequeue, Self.meansEmpty(calls.history.error(of: call.entry)) { noteEmpty(call) }
      return false
    case (.dequeue, _): unknownDequeues.append(call.start)
    case (.drain, _): unknownDrains.append(call.start)
    }
    return true
  }

  private mutating func noteEmpty(_ dequeue: Call) {
    if dequeue.isFinal { lastEmpty = dequeue } else { lastEmptyPoll = dequeue }
  }

  /// The message of an `enqueue` or an `ack`.
  private mutating func message(of call: Call) throws(MalformedHistory) -> Int {
    let argument = call.argument
    let value = argument == .null ? call.result : argument
    guard value != .null else { throw MalformedHistory(call, has: value, expected: "a non-null message") }
    return number(of: value)
  }

  /// Whether a dequeue that failed so found the queue empty. One that was refused a connection has seen nothing.
  private static func meansEmpty(_ error: OperationError?) -> Bool {
    guard let error else { return true }
    let words = "\(error.name) \(error.text ?? "")".lowercased().split { !$0.isLetter }
    return ["empty", "queueempty"].contains(words.last) || words == ["exhausted"]
      || words == ["empty", "queue"]
  }

  private mutating func number(of value: RawJSON) -> Int {
    let number = names.number(of: value.name)
    if number == messages.count { messages.append(Message()) }
    return number
  }
}
