package import EddyText
package import EddyWire

/// What a run has really done: the commands that ran to their end, the operations that were checked, the faults that took
/// effect, the services that were healthy at the end, and the SDK output that was readable.
///
/// A run without an anomaly is valid only if it has no gap. A sweep adds up the evidence of its seeds.
package struct Evidence: Sendable, Equatable {
  /// What a run of one command has not varied if it had one thread at a time, and punctual timers.
  package static let everyOrder: String = "the order of events"

  package enum Kind: String, Sendable {
    case command, checker, fault, service, sdk
    /// The list of assertions that may never be reached.
    case catalog
    /// A history file that `eddy check` has read.
    case input
  }

  /// What follows if an item is missing.
  package enum Need: String, Sendable {
    /// A warning at most.
    case optional
    /// The run gets a warning. A sweep is unknown if all of its seeds lack the item.
    case sweep
    /// The run is unknown. Another seed of a sweep can make up for it.
    case run
    /// The run is unknown, and so is its sweep: the gap itself may be the sign of a bug.
    case everyRun = "every-run"
    /// The exit of a program. A sweep is unknown if some seeds have it and others do not, because those may hang.
    case allOrNone = "all-or-none"
  }

  package struct Item: Sendable, Equatable {
    package let kind: Kind
    /// The same for all seeds, such as `finally_check in client` or `--nemesis kill`.
    package let name: String
    /// How often it happened.
    package let count: Int
    package let need: Need
    /// What is missing and which flag changes that, in sentences. Nil if nothing is, or if the seed did not choose the item.
    package let gap: String?
    /// The option that requests a fault, such as `nemesis`; nil for other kinds.
    package fileprivate(set) var option: String?
    /// What sets the gap apart from other gaps of this item. Nil if the item has only one kind of gap.
    private let cause: String?

    package init(
      _ kind: Kind, _ name: String, count: Int, need: Need, gap: String? = nil, cause: String? = nil
    ) {
      self.kind = kind
      self.name = name
      self.count = count
      self.need = need
      self.gap = gap
      self.cause = cause
    }

    /// An item that has this gap if it never happened.
    package init(_ kind: Kind, _ name: String, count: Int, need: Need, ifNever gap: @autoclosure () -> String)
    {
      self.init(kind, name, count: count, need: need, gap: count == 0 ? gap() : nil)
    }

    /// The item of a fault, named after the option and the value that request it. It has the gap if it never happened.
    package init(
      option: String, value: String? = nil, count: Int, need: Need, ifNever gap: String?, cause: String? = nil
    ) {
      assert(!option.hasPrefix("-") && !option.contains(" "), "an option is given by its bare name")
      let name = value.map { "--\(option) \($0)" } ?? "--\(option)"
      self.init(.fault, name, count: count, need: need, gap: count == 0 ? gap : nil, cause: cause)
      self.option = option
    }

    /// The gap as a warning.
    package var warning: Diagnostic? {
      gap.map { Diagnostic.warning(.missingEvidence, $0, about: kind.rawValue, name, cause ?? "") }
    }

    package var leavesRunUnknown: Bool { gap != nil && (need == .run || need == .everyRun) }
  }

  package var items: [Item] = []
  /// What was ignored or skipped without changing the verdict.
  package var warnings: [Diagnostic] = []

  package init() {}

  /// Evidence equals its stored form, which has neither codes nor causes.
  package static func == (a: Evidence, b: Evidence) -> Bool {
    JSONValue.object(a.json) == JSONValue.object(b.json)
  }

  package var isEmpty: Bool { items.isEmpty && warnings.isEmpty }

  /// What sets a gap apart from others. A stored item has no cause, but its warning has. Nil if there is no warning.
  package func cause(of gap: String) -> String? {
    warnings.first { $0.text == gap }?.key.subject.joined(separator: " ")
  }

  /// Adds an item, unless there already is one of that kind and name.
  package mutating func add(_ item: Item) {
    if !items.contains(where: { $0.kind == item.kind && $0.name == item.name }) { items.append(item) }
  }

  package mutating func add(_ other: Evidence) {
    for item in other.items { add(item) }
    warnings += other.warnings
  }
}

// MARK: - JSON

extension Evidence {
  package var json: JSONObject {
    var object: JSONObject = ["items": .array(items.map(\.json))]
    if !warnings.isEmpty { object["warnings"] = JSONValue(strings: warnings.map(\.text)) }
    return object
  }

  /// Reads what ``json`` has written. Returns nil for anything else: a verdict depends on every item.
  package init?(_ json: JSONValue) {
    guard case .array(let rows)? = json["items"] else { return nil }
    items = rows.compactMap(Item.init)
    for text in json["warnings"]?.strings ?? [] {
      // The names of scripted faults may differ only in their times.
      let fault = items.first { $0.kind == .fault && $0.gap == text }
      warnings.append(.warning(.stored, text, about: fault?.name ?? "", text.withoutQuantities))
    }
    guard items.count == rows.count else { return nil }
  }
}

extension Evidence.Item {
  fileprivate var json: JSONValue {
    var object: JSONObject = [
      "kind": .string(kind.rawValue), "name": .string(name), "count": JSONValue(count),
      "need": .string(need.rawValue),
    ]
    object["gap"] = gap.map { .string($0) }
    return .object(object)
  }

  fileprivate init?(_ json: JSONValue) {
    guard let kind = json["kind"]?.text.flatMap(Evidence.Kind.init), let name = json["name"]?.text,
      let count = json["count"]?.integer, let need = json["need"]?.text.flatMap(Evidence.Need.init)
    else { return nil }
    self.init(kind, name, count: count, need: need, gap: json["gap"]?.text)
    // The stored format has the option only as a part of the name.
    if kind == .fault, name.hasPrefix("--") { option = String(name.dropFirst(2).prefix { $0 != " " }) }
  }
}
