import EddyTraffic

/// The request or reply that a fault of a suite hits, as the run without faults has it.
struct FaultedWrite: Sendable {
  let sender: String
  let receiver: String
  /// Such as "the reply to SET".
  let content: String
  /// The whole request, and whether that has keys.
  let request: (words: String, hasKeys: Bool)
  /// The main command of the call, such as `INSERT`; nil if the protocol is unknown.
  let verb: String?
  let isRequest: Bool
  /// Whether it answers a call of the suite.
  let isAnswer: Bool
  let effect: SuiteCall.Effect
  let messages: (first: Int, last: Int)
  let time: Int
  let callStart: Int
  /// The messages at which resets lose the call's request and its reply; nil unless the test pass has both.
  let twins: (request: Int, reply: Int)?
  /// Whether it is a reply of which a part can be lost.
  let isDivisible: Bool
  let hasShortReply: Bool
  /// Whether the call has an unknown protocol, and the baseline does not show that its messages end without FIN.
  let mayNeedFIN: Bool

  var caller: String { isRequest ? sender : receiver }

  /// Such as "the reply to SET from redis to api".
  var words: String { "\(content) from \(sender) to \(receiver)" }

  /// - Parameter span: The time of the test pass.
  init(_ target: SuiteTarget, in span: Range<Int>) {
    let (call, write): (SuiteCall, SuiteCall.Write) = (target.call, target.write)
    (sender, receiver) = write.isRequest ? (call.caller, call.callee) : (call.callee, call.caller)
    let firstReply: Int = call.writes.first { !$0.isRequest }?.time ?? .max
    content =
      call.label.hasSuffix("SUBSCRIBE") && write.time > firstReply
      ? "a published message" : write.isRequest ? call.words : "the reply to \(call.words)"
    (isRequest, isAnswer, effect) = (write.isRequest, target.isAnswer, call.effect)
    messages = (write.messages[0], write.messages[write.messages.count - 1])
    request = (call.keyedWords ?? call.fullWords, call.keyedWords != nil)
    verb = call.wire == .opaque ? nil : String(call.subject.prefix { $0 != " " })
    (time, callStart) = (write.time, call.start)
    twins = target.isAnswer ? nil : call.twins(in: span)
    isDivisible = !write.isRequest && (call.wire != .http || !call.body.isEmpty)
    let isText: Bool = call.wire == .redis || call.wire == .opaque && !call.body.isEmpty
    hasShortReply = isText && call.status.utf8.count + call.body.count < 32
    mayNeedFIN = call.wire == .opaque && (call.error != nil || call.effect == .setup)
  }
}

extension SuiteCall {
  /// See ``FaultedWrite/twins``.
  func twins(in span: Range<Int>) -> (request: Int, reply: Int)? {
    guard let request = writes.first(where: \.isRequest), let last = writes.lastIndex(where: \.isRequest),
      last + 1 < writes.count, span.contains(request.time), span.contains(writes[last + 1].time)
    else { return nil }
    return (request.messages[0], writes[last + 1].messages[0])
  }
}
