import EddyHistory
import EddyTiming
import EddyWire

// The notation of faults on a command line:
//
//     partition n0,n1|n2 2..5         only n0 and n1 hear each other, and n2 nobody of them
//     partition n0>n1 2..5            what n0 sends does not reach n1
//     kill n2 at 3, restart at 4      the same as: kill n2 3..4
//     power-loss n0,n1 8..9           as a kill, and their disks lose what is not synced
//     pause n1,n2 2..                 until all faults end
//     loss 30% 1..3                   without a number 20 %
//     late 10% 0.1..1.5               the delay; times may follow
//     reset app>cache 100% 1..3       any fault of messages takes the links of a partition
//     hold n1 until leader 2..5       messages to n1 wait until n1 next becomes the leader
//     on vote 70%: kill it for 0.5    see ``FaultTrigger``
//     on write#3: power-loss it, state 4
//
// Times count from the beginning of operations, in seconds unless they have a unit.

extension ScriptedFault {
  /// Why a text is no fault, in words that name the part that is wrong.
  public struct Refusal: Error, Hashable, Sendable, CustomStringConvertible {
    public let description: String

    init(_ description: String) { self.description = description }
  }

  /// Reads a fault. Any number of spaces may be between words and beside `,`, `|` and `>`.
  public init(parsing text: String) throws(Refusal) {
    try self.init(parsing: text, hasTimes: true)
  }

  /// - Parameter hasTimes: False for a fault that the test starts and ends.
  init(parsing text: String, hasTimes: Bool) throws(Refusal) {
    let (rest, state): (String, Int?) = try Self.splitState(from: text)
    var (trigger, words) = try Self.splitTrigger(from: rest)
    guard let kind = words.first else {
      throw Refusal(
        "must specify a fault, such as \(trigger == nil ? Self.example : "on leader: kill it for 1..2")")
    }
    guard let fault = Fault.scriptable.first(where: { $0.rawValue == kind }) else {
      throw Refusal(
        "\"\(kind)\" in \"\(text)\" is not a fault. Use one of "
          + Fault.scriptable.map(\.rawValue).enumerated(limit: .max, conjunction: "or"))
    }
    words.removeFirst()
    self.init(kind: fault, from: .zero, to: nil)
    (self.trigger, self.state) = (trigger, state)
    try takeParameters(from: &words, in: text)
    if let first = Self.firstWordOfTimes(words) {
      guard hasTimes else {
        throw Refusal("\"\(text)\" must have no time: it starts now, and lasts until eddy-ctl heal")
      }
      guard trigger == nil else {
        throw Refusal(
          "\"\(text)\" has both an event and a time. For a duration, write for \(words[words.count - 1])")
      }
      let times = try FaultTimes(parsing: Array(words[first...]), of: fault)
      (start, end) = (times.start, times.end)
      words.removeSubrange(first...)
    } else if hasTimes, trigger == nil, fault != .late {
      throw Refusal("\"\(text)\" has no time. Add when the \(fault) happens, such as 2..5 or at 2")
    }
    if fault == .fail, trigger?.duration != nil {
      throw Refusal("\"\(text)\" fails one call, so it takes no for")
    }
    try readSubject(words, in: text)
  }

  /// Reads the nodes, the links and the percentage.
  private mutating func readSubject(_ words: [String], in text: String) throws(Refusal) {
    let namesLinks: Bool = fault.takesLinks && words.contains { $0.contains("|") || $0.contains(">") }
    var words: [String] = words
    if case .messages = fault.effect {
      // The sign may be a word of its own.
      let end: Int? = words.firstIndex { $0.hasSuffix("%") }
      let share: Range<Int> =
        end.map { max(0, words[$0] == "%" ? $0 - 1 : $0)..<$0 + 1 } ?? 0..<(namesLinks ? 0 : words.count)
      percent = try Self.percentage(Self.joined(words[share]))
      words.removeSubrange(share)
      guard !words.isEmpty else { return }
    }
    let subject: String = try Self.joined(words[...])
    if namesLinks || !fault.hitsNodes {
      (groups, isOneWay) = try links(subject)
    } else if fault != .dns || !subject.isEmpty {
      groups = [try Self.names(subject, in: text)]
    }
  }

  /// Reads and removes `, state N`. A node may have the name `state`, but times and `for` are no numbers.
  private static func splitState(from text: String) throws(Refusal) -> (String, Int?) {
    for mark in text.ranges(of: ", state ") + text.ranges(of: ",state ") {
      let rest: Substring = text[mark.upperBound...].drop { $0 == " " }
      let word: Substring = rest.prefix { $0 != " " }
      guard let number = Int(word) else { continue }
      guard number > 0 else { throw Refusal("the state in \"\(text)\" must be at least 1") }
      return (String(text[..<mark.lowerBound] + rest.dropFirst(word.count)), number)
    }
    return (text, nil)
  }

  /// Reads `on EVENT …:` and `for A..B`, and returns the words between them.
  private static func splitTrigger(from text: String) throws(Refusal) -> (FaultTrigger?, [String]) {
    func words(_ text: Substring) -> [String] { text.split(separator: " ").map(String.init) }
    guard words(text[...]).first == "on" else { return (nil, words(text[...])) }
    guard let colon = text.firstIndex(of: ":") else {
      throw Refusal("\"\(text)\" needs a colon after the event, as in \"on leader: kill it for 1..2\"")
    }
    var trigger = try FaultTrigger(parsing: Array(words(text[..<colon]).dropFirst()))
    let rest = words(text[colon...].dropFirst())
    guard let place = rest.lastIndex(of: "for") else { return (trigger, rest) }
    trigger.duration = try ClosedRange(parsingSeconds: rest[(place + 1)...].joined(separator: " "))
    guard trigger.duration?.upperBound != .zero else {
      throw Refusal("the duration in \"\(text)\" must be more than 0")
    }
    return (trigger, Array(rest[..<place]))
  }

  /// Reads and removes the delay of `late`, or the event of `hold`.
  private mutating func takeParameters(from words: inout [String], in text: String) throws(Refusal) {
    if fault == .late {
      let place = words.firstIndex { $0.hasSuffix("%") }.map { $0 + 1 } ?? words.count
      guard place < words.count else {
        throw Refusal("\"\(text)\" needs a percentage and a delay in seconds, as in \"late 10% 0.1..1.5\"")
      }
      delay = try ClosedRange(parsingSeconds: words.remove(at: place))
      guard delay?.upperBound != .zero else { throw Refusal("the delay in \"\(text)\" must be more than 0") }
    } else if fault == .hold, let place = words.firstIndex(of: "until") {
      release = try RaftTrigger(parsing: words.dropFirst(place + 1).first ?? "")
      words.removeSubrange(place...(place + 1))
    }
  }

  private static let example = "partition n0,n1|n2 2..5"

  /// The place of the word with which the times begin: a word with two dots that begins with a digit, or `at`.
  private static func firstWordOfTimes(_ words: [String]) -> Int? {
    words.firstIndex(of: "at") ?? words.lastIndex { $0.contains("..") }
  }

  /// The words as one. Two words with nothing between them that joins them are refused.
  private static func joined(_ words: ArraySlice<String>) throws(Refusal) -> String {
    var text = ""
    for word in words {
      if let last = text.last, let first = word.first, !joints.contains(last), !joints.contains(first),
        first != "%"
      {
        throw Refusal("expected a comma, | or > between \"\(text)\" and \"\(word)\"")
      }
      text += word
    }
    return text
  }

  private static let joints: Set<Character> = [",", "|", ">"]

  private func links(_ subject: String) throws(Refusal) -> (groups: [[String]], isOneWay: Bool) {
    let isOneWay = subject.contains(">")
    let separator: Character = isOneWay ? ">" : "|"
    guard !isOneWay || !subject.contains("|") else {
      throw Refusal(
        "\"\(subject)\" has both | and >. Use | to separate groups, or > to block one direction")
    }
    var groups: [[String]] = []
    for part in subject.split(separator: separator, omittingEmptySubsequences: false) {
      groups.append(try Self.names(String(part), in: subject))
    }
    guard groups.count > 1 else {
      throw Refusal(
        """
        "\(subject)" is only one group. \(fault == .partition ? "A partition" : "The fault \(fault)") needs several groups (n0,n1|n2) or a direction (n0>n1)
        """)
    }
    guard !isOneWay || groups.count == 2 else {
      throw Refusal("\"\(subject)\" has more than one >. Use a separate fault for each direction")
    }
    return (groups, isOneWay)
  }

  /// Names of nodes, separated by commas.
  private static func names(_ list: String, in text: String) throws(Refusal) -> [String] {
    let names = list.split(separator: ",", omittingEmptySubsequences: false).map(String.init)
    guard names.allSatisfy({ !$0.isEmpty }) else {
      throw Refusal("a node name is missing in \"\(text)\"")
    }
    if let odd = names.first(where: { $0.contains { joints.contains($0) } }) {
      throw Refusal("\"\(odd)\" in \"\(text)\" is not a node name. This fault hits nodes, and takes no links")
    }
    return names
  }

  static func percentage(_ subject: String) throws(Refusal) -> Int {
    if subject.isEmpty { return standardPercentage }
    guard subject.hasSuffix("%"), let percent = Int(subject.dropLast()), (1...100).contains(percent) else {
      throw Refusal("\"\(subject)\" must be a whole percentage from 1% to 100%, or be omitted")
    }
    return percent
  }
}

/// The times of a fault in its text.
private struct FaultTimes {
  var start: Duration
  var end: Duration?

  /// - Parameter words: `2..5`, `2..`, or `at 2` and perhaps `, restart at 5`.
  init(parsing words: [String], of fault: Fault) throws(ScriptedFault.Refusal) {
    if words[0] == "at" { try self.init(clauses: words, of: fault) } else { try self.init(range: words) }
    if let end, end <= start {
      throw .init("the end time (\(Self.text(end))) must be after the start time (\(Self.text(start)))")
    }
  }

  private init(range words: [String]) throws(ScriptedFault.Refusal) {
    guard words.count == 1 else {
      throw .init("unexpected \"\(words[1])\" after \"\(words[0])\"")
    }
    guard let dots = words[0].firstRange(of: "..") else { preconditionFailure("the word has two dots") }
    start = try Self.time(words[0][..<dots.lowerBound], in: words[0])
    let rest = words[0][dots.upperBound...]
    end = rest.isEmpty ? nil : try Self.time(rest, in: words[0])
  }

  private init(clauses: [String], of fault: Fault) throws(ScriptedFault.Refusal) {
    let text = clauses.joined(separator: " ")
    let parts = text.split(separator: ",", omittingEmptySubsequences: false).map {
      $0.split(separator: " ")
    }
    guard parts[0].count == 2 else {
      throw .init("expected one time after \"at\", not \"\(parts[0].dropFirst().joined(separator: " "))\"")
    }
    start = try Self.time(parts[0][1], in: text)
    guard parts.count > 1 else { return }
    let ending = fault.ending
    guard parts.count == 2, parts[1].count == 3, parts[1][0] == ending, parts[1][1] == "at" else {
      let found = parts[1...].map { $0.joined(separator: " ") }.joined(separator: ", ")
      throw .init("expected \"\(ending) at\" and a time after the comma, not \"\(found)\"")
    }
    end = try Self.time(parts[1][2], in: text)
  }

  private static func time(_ word: Substring, in text: String) throws(ScriptedFault.Refusal) -> Duration {
    guard let seconds = TimeText.number(String(word)), (0...1e6).contains(seconds) else {
      throw .init(
        "\"\(word)\" in \"\(text)\" must be a number of seconds from 0 to 1000000, or a time such as 500ms")
    }
    return .nanoseconds(Int((seconds * 1e9).rounded()))
  }

  static func text(_ time: Duration) -> String { (Double(time.nanoseconds) / 1e9).shortest }
}

extension ScriptedFault: CustomStringConvertible {
  /// The text that ``init(parsing:)`` reads, in its short form: `kill n2 3..4`.
  public var description: String {
    let times = "\(FaultTimes.text(start))..\(end.map(FaultTimes.text) ?? "")"
    let names = groups.map { $0.joined(separator: ",") }.joined(separator: isOneWay ? ">" : "|")
    let words = [
      fault.rawValue, names, percent.map { "\($0)%" }, delay?.secondsText,
      release.map { "until \($0.rawValue)" },
    ]
    let text = words.compactMap(\.self).filter { !$0.isEmpty }.joined(separator: " ")
    if let trigger { return trigger.text(around: text + (state.map { ", state \($0)" } ?? "")) }
    return fault == .late && start == .zero && end == nil ? text : "\(text) \(times)"
  }
}
