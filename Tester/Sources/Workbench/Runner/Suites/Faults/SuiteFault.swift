package import EddyCheckers
import EddyHistory
package import EddyRun
import EddyTraffic

/// One entry of the list of faults that a suite is run under.
package struct SuiteFault: Sendable {
  enum Kind: Hashable, Sendable {
    /// A service is killed, or cut off.
    case outage(String, isPartition: Bool)
    /// The connection ends at the write.
    case cut(ConnectionCut)
    /// The receiver is killed before it reads the write, or the sender right after it.
    case killReceiver, killSender
  }

  /// A sweep selects its faults from each family by other rules.
  enum Family: Comparable, Sendable {
    /// An outage, a crash, or a reset between services.
    case service
    /// A reset of one of the suite's own connections, at a change or at the first other call of a kind.
    case own
    /// A reset with another ending.
    case ending
    /// A reset of one of the suite's own connections, at any other call.
    case laterRead
  }

  private(set) var kind: Kind
  var family: Family = .service
  /// Nil for an outage.
  let write: FaultedWrite?
  /// The two parts of a finding's name, such as `api>redis` and `SET`.
  var link: String
  var subject: String = ""
  /// The index of the suite's call that has caused the message, and its label.
  var owner: Int?
  var endpoint: String = ""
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
  /// False if the suite cannot run twice.
  var testsRecovery: Bool = true

  init(outageOf service: String, isPartition: Bool, link: String) {
    (kind, write, self.link) = (.outage(service, isPartition: isPartition), nil, link)
  }

  /// - Parameter span: The time of the test pass.
  init(_ kind: Kind, at target: SuiteTarget, in span: Range<Int>) {
    if case .outage = kind { assertionFailure("an outage hits no write") }
    (self.kind, write) = (kind, FaultedWrite(target, in: span))
    (link, subject, owner, call) = (target.call.link, target.call.mainCall, target.owner, target.call.action)
  }

  var isOutage: Bool { write == nil }
  /// Whether it would test only the recovery, which cannot be checked.
  var isPointless: Bool { isOutage && !testsRecovery }
  /// How it ends a connection; nil if it does something else. The optimizer of Swift 6.3.1 crashes if it inlines this.
  @inline(never) var cut: ConnectionCut? { if case .cut(let cut) = kind { cut } else { nil } }
  /// Whether it cuts a reply of a few bytes, which in practice arrives whole or not at all.
  var isUnlikely: Bool { cut?.isPartial == true && write?.hasShortReply == true }
  var isRequest: Bool { write?.isRequest == true }
  var time: Int { write?.time ?? 0 }
  var callStart: Int { write?.callStart ?? 0 }

  /// The message at which it starts.
  var message: Int {
    guard let write else { return 0 }
    return kind == .killSender || cut?.isPartial == true ? write.messages.last : write.messages.first
  }

  /// The service that is killed or cut off.
  var service: String {
    if case .outage(let service, _) = kind { return service }
    return (kind == .killSender ? write?.sender : write?.receiver) ?? ""
  }

  /// What happens, such as "redis was killed before it read SET from api".
  var clause: String {
    guard let write else {
      return "\(service) was \(name.kind == .partition ? "unreachable" : "down") for 20 s"
    }
    switch (kind, cut) {
    case (_, .reset?): return "a connection reset lost \(write.words)"
    case (_, .close?): return "a closed connection lost \(write.words)"
    case (_, .resetInside?): return "the connection was reset in the middle of \(write.words)"
    case (_, .closeInside?): return "the connection ended in the middle of \(write.words)"
    case (.killReceiver, _):
      return "\(write.receiver) was killed before it read \(write.content) from \(write.sender)"
    default:
      let deed: String = write.isAnswer ? "answered" : "sent \(write.receiver) \(write.content)"
      return "\(write.sender) was killed right after it \(deed)"
    }
  }

  package var name: SuiteFaultName {
    let word: SuiteFaultName.Kind =
      switch kind {
      case .outage(_, let isPartition): isPartition ? .partition : .outage
      case .cut(.reset): isRequest ? .loseRequest : .loseReply
      case .cut(.close): isRequest ? .closeAtRequest : .closeAtReply
      case .cut(.closeInside): .closeInReply
      case .cut(.resetInside): .resetInReply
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
    case .outage(let service, let isPartition): makeScene(.outage(service, isPartition: isPartition))
    case .cut(let cut): makeScene(.cut(message: message, by: cut))
    case .killReceiver: makeScene(.killReceiver(message: message))
    case .killSender: makeScene(.killSender(message: message))
    }
  }

  /// A reset with another ending; nil if its write does not allow that.
  func ending(by cut: ConnectionCut) -> SuiteFault? {
    guard let write, family != .laterRead, !write.mayNeedFIN || cut.whole == .reset else { return nil }
    // Inside the suite, Eddy could not tell a truncated value from an error that the code does not retry.
    if cut.isPartial, !write.isDivisible || peer != nil { return nil }
    var fault: SuiteFault = self
    (fault.kind, fault.family, fault.probe, fault.isAtRollback) = (.cut(cut), .ending, nil, false)
    return fault
  }

  func makeScene(_ fault: SuiteScene.Fault) -> SuiteScene {
    var scene = SuiteScene(fault: fault)
    (scene.passLimit, scene.testsRecovery) = (.seconds(passLimit), testsRecovery)
    if peer != nil {
      // A hold would stop the code under test too, and the next pass is a new process.
      scene.holdTime = nil
      scene.testsRecovery = false
    }
    return scene
  }
}

extension [SuiteFault] {
  /// Numbers the faults that would have the same name. Later reads do not give the first read of a kind a position.
  mutating func assignPositions() {
    for same in Dictionary(grouping: indices, by: { self[$0].name }).values where same.count > 1 {
      let sorted: [Int] = same.sorted { self[$0].message < self[$1].message }
      let reads: [Int] = sorted.filter { self[$0].write?.effect != .change }
      let firsts: [Int] = sorted.filter { self[$0].family != .laterRead }
      for (earlier, index) in reads.enumerated() where reads.count > 1 && self[index].family == .laterRead {
        self[index].position = SuiteFaultName.Position(earlier + 1, of: reads.count)
      }
      for (earlier, index) in firsts.enumerated() where firsts.count > 1 {
        self[index].position = SuiteFaultName.Position(earlier + 1, of: firsts.count)
      }
    }
  }
}
