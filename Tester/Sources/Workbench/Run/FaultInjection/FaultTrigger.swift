import EddyHistory
import EddyTiming
import EddyWire

/// When a fault follows an event: the parts of `on leader#2 after 0.3..1 50%: FAULT for 0.8..1.5` around the fault.
struct FaultTrigger: Hashable, Sendable {
  enum Event: Hashable, Sendable {
    case raft(RaftTrigger)
    /// The end of a fault has started a node again.
    case restart
    case systemCall(CallSite)

    init(parsing word: String) throws(ScriptedFault.Refusal) {
      var all: [Event] = RaftTrigger.allCases.map { Event.raft($0) }
      all.append(.restart)
      all += CallKind.allCases.map { Event.systemCall(CallSite(NamedCall($0))) }
      guard let event = all.first(where: { $0.name == word }) else {
        let names = all.map(\.name).enumerated(limit: .max, conjunction: "or")
        throw .init("\"\(word)\" is not an event. Use one of \(names)")
      }
      self = event
    }

    var name: String {
      switch self {
      case .raft(let event): event.rawValue
      case .restart: "restart"
      case .systemCall(let site): site.call.kind.rawValue
      }
    }

    var isOfRaft: Bool { if case .raft = self { true } else { false } }
    var call: CallKind? { if case .systemCall(let site) = self { site.call.kind } else { nil } }
  }

  var event: Event
  /// The node whose events count; nil for all.
  var node: String?
  /// The events that count, numbered from 1 within the run; nil for all.
  var ordinals: ClosedRange<Int>?
  /// Whether the calls of the setup count, instead of those of the test.
  var isInSetup: Bool = false
  /// Whether the fault starts before the call. A call of `exit` never returns.
  var isEntering: Bool = false
  var delay = Duration.zero ... .zero
  var percent = 100
  /// Nil if the fault lasts until all faults end.
  var duration: ClosedRange<Duration>?

  var site: CallSite? { if case .systemCall(let site) = event { site } else { nil } }

  init(afterFirstRestart delay: Duration) { (event, ordinals, self.delay) = (.restart, 1...1, delay...delay) }

  /// Counts the calls of one node at a site.
  init(_ site: CallSite, number: Int, in node: String?) {
    (event, self.node, ordinals) = (.systemCall(site), node, number...number)
  }

  /// - Parameter words: The words between `on` and the colon.
  init(parsing all: [String]) throws(ScriptedFault.Refusal) {
    let words: ArraySlice<String> = all.dropFirst(all.first == "entering" ? 1 : 0)
    let name = (words.first ?? "").split(separator: "#", maxSplits: 1, omittingEmptySubsequences: false)
    event = try Event(parsing: String(name[0]))
    isEntering = words.count < all.count || event.call == .exit
    if isEntering, event.call == nil {
      throw .init("\"entering\" requires a system call, as in \"on entering fsync#2\"")
    }
    if name.count > 1 { ordinals = try Self.ordinals(name[1]) }
    var rest = words.dropFirst()
    if let kind = event.call { event = .systemCall(try CallSite(kind, parsing: &rest)) }
    if rest.first == "in", rest.count > 1 {
      node = rest.dropFirst().first
      rest = rest.dropFirst(2)
    }
    if rest.starts(with: ["during", "setup"]) {
      isInSetup = true
      rest = rest.dropFirst(2)
    }
    if rest.first == "after" {
      delay = try ClosedRange(parsingSeconds: rest.dropFirst().first ?? "")
      rest = rest.dropFirst(2)
    }
    guard !rest.isEmpty else { return }
    guard rest.joined().hasSuffix("%") else {
      throw .init(
        "unexpected \"\(rest.joined(separator: " "))\". Write on EVENT \(event.call == nil ? "[in NODE]" : "[of FILE] [to NAME] [following CALL] [in NODE] [during setup]") [after A..B] [P%]: FAULT [for A..B]"
      )
    }
    percent = try ScriptedFault.percentage(rest.joined())
  }

  private static func ordinals(_ text: Substring) throws(ScriptedFault.Refusal) -> ClosedRange<Int> {
    let ends = text.split(separator: "..", maxSplits: 1, omittingEmptySubsequences: false).map { Int($0) }
    guard let first = ends[0], let last = ends[ends.count - 1], 1 <= first, first <= last else {
      throw .init("\"#\(text)\" must be the number of an event or a range of numbers, such as #1 or #2..4")
    }
    return first...last
  }

  func applies(to name: String) -> Bool { node == nil || node == name }

  /// The whole rule, given the text of its fault.
  func text(around fault: String) -> String {
    let numbers = ordinals.map {
      "#\($0.lowerBound)" + ($0.lowerBound == $0.upperBound ? "" : "..\($0.upperBound)")
    }
    let place: String =
      (site?.qualifiers ?? "") + (node.map { " in \($0)" } ?? "") + (isInSetup ? " during setup" : "")
    return "on \(isEntering && event.call != .exit ? "entering " : "")\(event.name)\(numbers ?? "")\(place)"
      + (delay.upperBound > .zero ? " after \(delay.secondsText)" : "")
      + (percent < 100 ? " \(percent)%" : "") + ": \(fault)"
      + (duration.map { " for \($0.secondsText)" } ?? "")
  }
}

extension RaftTrigger {
  init(parsing word: String) throws(ScriptedFault.Refusal) {
    guard let event = Self(rawValue: word) else {
      throw .init(
        "\"\(word)\" is not an event. Use one of \(Self.allCases.map(\.rawValue).enumerated(limit: .max, conjunction: "or"))"
      )
    }
    self = event
  }
}

extension ClosedRange<Duration> {
  init(parsingSeconds text: String) throws(ScriptedFault.Refusal) {
    guard let range = Self(secondsText: text) else {
      throw .init(
        "\"\(text)\" must be a number of seconds from 0 to 1000000, or a range with the smaller number first, such as 0.5..2 or 500ms..2s"
      )
    }
    self = range
  }
}
