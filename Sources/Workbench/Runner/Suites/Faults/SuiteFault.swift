package import EddyCheckers
import EddyHistory
package import EddyRun
import EddyTraffic

/// One entry of the list of faults that a suite is run under.
package struct SuiteFault: Sendable {
  enum Kind: String, Sendable { case outage, partition, reset, killReceiver, killSender }

  let kind: Kind
  /// How the kind `reset` ends the connection.
  var cut: ConnectionCut = .reset
  /// The service that is killed or cut off.
  let service: String
  /// The two parts of a finding's name, such as `api>redis` and `SET`.
  var link: String
  var subject: String = ""
  /// What happens, such as "redis was killed before it read SET from api".
  var clause: String
  /// Such as "the reply to SET from redis to api".
  var writeWords: String = ""
  var effect: SuiteCall.Effect = .setup
  var message: Int = 0
  /// The last message of a reply, if a part of it can be lost.
  var divisibleMessage: Int?
  var hasShortReply: Bool = false
  /// Whether the call has an unknown protocol, and the baseline does not show that its messages end without FIN.
  var mayNeedFIN: Bool = false
  var time: Int = 0
  /// The start of the call that the message belongs to.
  var callStart: Int = 0
  /// The index of the suite's call that has caused the message, and its label.
  var owner: Int?
  var endpoint: String = ""
  /// Whether the message is a part of a request.
  var isRequest: Bool = false
  /// The messages at which resets lose the call's request and its reply; nil unless the test pass has both.
  var twins: (request: Int, reply: Int)?
  /// Nil unless it resets one of the suite's own connections.
  var peer: SuitePeers.Role?
  /// Whether an earlier fault does the same to a call of the same kind.
  var isRepetition: Bool = false
  /// The call in its name, such as `api>db COMMIT of INSERT orders for POST /orders`; empty for an outage.
  var call: String = ""
  var position: SuiteFaultName.Position?
  /// Nil unless it resets a write that a call of the suite waits for.
  var probe: Scout.Probe?
  /// Whether it resets a write that follows others for a request which is then rejected.
  var isAtRollback: Bool = false
  /// In seconds.
  var passLimit: Int = 0

  /// Whether it cuts a reply of a few bytes, which in practice arrives whole or not at all.
  var isUnlikely: Bool { cut.isPartial && hasShortReply }
  var isOutage: Bool { kind == .outage || kind == .partition }

  package var name: SuiteFaultName {
    let word: SuiteFaultName.Kind =
      switch kind {
      case .outage: .outage
      case .partition: .partition
      case .reset:
        switch cut {
        case .reset: isRequest ? .loseRequest : .loseReply
        case .close: isRequest ? .closeAtRequest : .closeAtReply
        case .closeInside: .closeInReply
        case .resetInside: .resetInReply
        }
      case .killReceiver: .killBeforeRequest
      case .killSender: isRequest ? .killAfterRequest : .killAfterReply
      }
    var name = SuiteFaultName(word, isOutage ? service : call)
    name.position = position
    return name
  }

  package var title: String { endpoint.isEmpty ? clause : "\(clause) (\(endpoint))" }

  package var scene: SuiteScene {
    switch kind {
    case .outage, .partition: makeScene(.outage(service, isPartition: kind == .partition))
    case .reset: makeScene(.cut(message: message, by: cut))
    case .killReceiver: makeScene(.killReceiver(message: message))
    case .killSender: makeScene(.killSender(message: message))
    }
  }

  /// A reset with another ending; nil if its write does not allow that.
  func ending(by cut: ConnectionCut) -> SuiteFault? {
    guard !mayNeedFIN || cut.whole == .reset else { return nil }
    var fault: SuiteFault = self
    (fault.cut, fault.probe, fault.isAtRollback) = (cut, nil, false)
    fault.clause = "a closed connection lost \(writeWords)"
    guard cut.isPartial else { return fault }
    // Inside the suite, Eddy could not tell a truncated value from an error that the code does not retry.
    guard let divisibleMessage, peer == nil else { return nil }
    fault.message = divisibleMessage
    fault.clause =
      "the connection \(cut == .resetInside ? "was reset" : "ended") in the middle of \(writeWords)"
    return fault
  }

  func makeScene(_ fault: SuiteScene.Fault) -> SuiteScene {
    var scene = SuiteScene(fault: fault)
    scene.passLimit = .seconds(passLimit)
    if peer != nil {
      // A hold would stop the code under test too, and the next pass is a new process.
      scene.holdTime = nil
      scene.testsRecovery = false
    }
    return scene
  }
}

extension SuiteFault {
  /// - Parameter span: The time of the test pass.
  init(_ kind: Kind, at target: SuiteTarget, in span: Range<Int>) {
    let call: SuiteCall = target.call
    let write: SuiteCall.Write = target.write
    let sender: String = write.isRequest ? call.caller : call.callee
    let receiver: String = write.isRequest ? call.callee : call.caller
    let victim: String = kind == .killSender ? sender : receiver
    var what: String = write.isRequest ? call.words : "the reply to \(call.words)"
    if call.label.hasSuffix("SUBSCRIBE"), let reply = call.writes.first(where: { !$0.isRequest }),
      write.time > reply.time
    {
      what = "a published message"
    }
    let words: String = "\(what) from \(sender) to \(receiver)"
    var clause: String = "a connection reset lost \(words)"
    if kind == .killReceiver { clause = "\(receiver) was killed before it read \(what) from \(sender)" }
    if kind == .killSender {
      let deed: String = target.isAnswer ? "answered" : "sent \(receiver) \(what)"
      clause = "\(sender) was killed right after it \(deed)"
    }
    self.init(
      kind: kind, service: victim, link: call.link, subject: call.subject, clause: clause,
      message: write.messages[kind == .killSender ? write.messages.count - 1 : 0], time: write.time,
      callStart: call.start, owner: target.owner, isRequest: write.isRequest,
      twins: target.isAnswer ? nil : call.twins(in: span), call: call.action)
    (writeWords, effect) = (words, call.effect)
    let isText: Bool = call.wire == .redis || call.wire == .opaque && !call.body.isEmpty
    hasShortReply = isText && call.status.utf8.count + call.body.count < 32
    mayNeedFIN = call.wire == .opaque && (call.error != nil || call.effect == .setup)
    if !write.isRequest, call.wire != .http || !call.body.isEmpty { divisibleMessage = write.messages.last }
  }
}

extension SuiteCall {
  /// See ``SuiteFault/twins``.
  func twins(in span: Range<Int>) -> (request: Int, reply: Int)? {
    guard let request = writes.first(where: \.isRequest), let last = writes.lastIndex(where: \.isRequest),
      last + 1 < writes.count, span.contains(request.time), span.contains(writes[last + 1].time)
    else { return nil }
    return (request.messages[0], writes[last + 1].messages[0])
  }
}

extension [SuiteFault] {
  /// Numbers the faults that would have the same name.
  mutating func assignPositions() {
    for same in Dictionary(grouping: indices, by: { self[$0].name }).values where same.count > 1 {
      for (earlier, index) in same.sorted(by: { self[$0].message < self[$1].message }).enumerated() {
        self[index].position = SuiteFaultName.Position(earlier + 1, of: same.count)
      }
    }
  }
}
