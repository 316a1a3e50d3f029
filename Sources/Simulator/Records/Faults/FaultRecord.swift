import EddyWire

/// One fault: drawn, scripted, or read from a history.
///
/// The fault's effect says which of `links`, `victims` and `share` it has. What a history does not say stays empty.
package struct FaultRecord: Equatable, Sendable {
  package let fault: Fault
  package private(set) var links: CutLinks
  /// The names of the nodes concerned.
  package private(set) var victims: [String]
  /// The probability with which a message is concerned.
  package private(set) var share: Double?
  /// The additional latency of a late message.
  package var delay: ClosedRange<Duration>?
  /// The system call that started it, such as `unlink /data/journal`. See ``Fault/Trait/precedesCall``.
  package var call: String?
  /// Whether `on entering` has started it before that call.
  package var isEntering: Bool = false
  /// What `dns` has delayed. Only a fault that is read from a history has them.
  package var lookups: [SlowLookup] = []
  /// The signals of `stop` other than SIGTERM. Only a fault that is read from a history has them.
  package var signals: [StopSignal] = []
  /// Whether the test has caused it with `eddy-ctl`. Such a fault is independent of the injected faults of its kind.
  package var isByTest = false

  package init(_ fault: Fault, links: CutLinks = CutLinks(), victims: [String] = [], share: Double? = nil) {
    (self.fault, self.links, self.victims, self.share) = (fault, links, victims, share)
  }

  /// Whether Eddy has chosen it or a flag has asked for it, so that a rerun can omit it.
  package var isInjected: Bool { !isByTest && fault != .givingUp && fault != .dependentRestart }

  /// Whether it is not a partition, and hits only the messages on ``links``.
  package var isLimitedToLinks: Bool { fault.effect != .links && links.kind != nil }

  /// Whether it affects any node. A partition that separates no nodes does not.
  package var isEffective: Bool { fault.effect != .links && !isLimitedToLinks || !links.isolated.isEmpty }

  /// Whether the other fault cannot be in force beside this one: it is of the same kind, and neither about other nodes nor
  /// another partition or `late` of a script.
  package func excludes(_ other: FaultRecord) -> Bool {
    guard fault == other.fault, isByTest == other.isByTest else { return false }
    if fault == .late { return self == other }
    if isLimitedToLinks || other.isLimitedToLinks { return links == other.links }
    if links.kind == CutLinks.scripted, other.links.kind == CutLinks.scripted { return self == other }
    return victims.isEmpty || other.victims.isEmpty || !Set(victims).isDisjoint(with: other.victims)
  }

  /// The share in whole per cent, such as `12 %` or `10 % by 0.1..1.5 s`.
  var percentage: String? {
    share.map { "\(Int(($0 * 100).rounded())) %" + (delay.map { " by \($0.secondsText) s" } ?? "") }
  }
}

// MARK: - In a history

extension FaultRecord {
  /// The fault that an entry with this value starts.
  init(_ fault: Fault, started value: JSONValue?) {
    if fault.takesLinks, fault.effect != .links, value?["isolated"] != nil {
      self.init(fault, started: value?["value"])
      links = CutLinks(value)
      return
    }
    self.init(fault)
    switch (fault.effect, value) {
    case (.links, _): links = CutLinks(value)
    // Jepsen maps the nodes to outcomes.
    case (.nodes, .object(let nodes)?): victims = nodes.keys
    case (.nodes, _), (.lookups, _): victims = value?.strings ?? []
    case (.messages, .string(let text)?) where text.hasSuffix(" %"):
      share = UInt8(text.dropLast(2)).map { Double($0) / 100 }
    case (.messages(.late), .string(let text)?):
      let words = text.split(separator: " ")
      share = words.first.flatMap { UInt8($0) }.map { Double($0) / 100 }
      delay = words.dropFirst(3).first.flatMap { ClosedRange(secondsText: $0) }
    case (.messages, _): break
    }
  }

  /// Whether another entry of its kind belongs to this fault. If so, adds its fields.
  ///
  /// Jepsen's histories have two entries for one of Eddy's: the request and its outcome.
  mutating func absorb(_ outcome: FaultRecord) -> Bool {
    // In a small cluster a partition may separate no nodes, so an empty field may be complete.
    if fault.effect == .links, links.isolated.isEmpty, outcome.links.kind == nil {
      links.isolated = outcome.links.isolated
      return true
    }
    if victims.isEmpty { victims = outcome.victims }
    return outcome == self
  }

  /// The value of the entry that starts it. In an entry that ends one of several faults it says which.
  var value: JSONValue? {
    var object: JSONObject = [
      "kind": links.kind.map { .string($0) } ?? .null, "isolated": links.isolatedValue,
    ]
    guard fault.effect != .links else { return .object(object) }
    let own: JSONValue? = fault.hitsNodes ? JSONValue(strings: victims) : percentage.map { .string($0) }
    object["value"] = own
    return isLimitedToLinks ? .object(object) : own
  }
}
