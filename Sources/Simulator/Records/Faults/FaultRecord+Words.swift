// A fault in sentences, tables and pictures.

extension FaultRecord {
  /// The name with its parameters, such as `partition (majority)`.
  package var title: String {
    let kind: String? = isLimitedToLinks ? nil : links.kind.map { "(\($0))" }
    return [fault.rawValue, kind, percentage].compactMap(\.self).joined(separator: " ")
  }

  /// The title with the nodes concerned, if any; written on the fault's bar in a picture.
  package var label: String {
    ([title] + (isLimitedToLinks ? [links.route] : victims)).joined(separator: " ")
  }

  /// The nodes concerned, for a table cell.
  package func scope(among nodes: [String]) -> String {
    if fault.effect == .links { return links.scope(among: nodes) }
    if isLimitedToLinks { return links.route }
    if fault.endOfConnection != nil, share == nil { return "one connection" }
    return victims.isEmpty ? "all" : victims.joined(separator: " ")
  }

  /// Additional lines for the tooltip of its bar; nil if there are none.
  package func details(among nodes: [String]) -> String? {
    fault.effect == .links ? links.details(among: nodes) : nil
  }

  /// The effect on those of these nodes that it concerned, or on the cluster if `nodes` is empty, as the
  /// end of a sentence such as "From 1 s to 2 s n0 was paused". Nil if it had no effect on them.
  package func effect(on nodes: [String]) -> String? {
    guard let text = effectWithoutCall(on: nodes) else { return nil }
    if isByTest { return text.hasSuffix(")") ? "\(text.dropLast()), by eddy-ctl)" : "\(text) (by eddy-ctl)" }
    guard let call else { return text }
    let order: String = fault.has(.precedesCall) ? "at" : isEntering ? "before" : "after"
    return "\(text) \(fault == .stall ? "before" : order) `\(call)`"
  }

  private func effectWithoutCall(on nodes: [String]) -> String? {
    switch fault.effect {
    case .links:
      guard nodes.isEmpty else { return nodes.lazy.compactMap(links.effect).first }
      return "the cluster was split by a \(links.kind == CutLinks.scripted ? fault.rawValue : label)"
    case .lookups where lookups.isEmpty: return state(Self.withoutDNS, of: nodes)
    case .lookups:
      let own: [SlowLookup] = lookups.filter { nodes.isEmpty || nodes.contains($0.node) }
      guard !own.isEmpty else { return nil }
      let names: String = Set(own.map(\.name)).sorted().enumerated(limit: 4)
      return "DNS lookups of \(names) timed out in \(Set(own.map(\.node)).sorted().enumerated(limit: 4))"
    case .nodes where isLimitedToLinks: return "messages \(links.route) were held"
    case .nodes(let condition, let word):
      let word: String = word + means(on: nodes.isEmpty ? victims : nodes.filter(victims.contains))
      return state(word == condition.words ? word : "\(condition.words) (\(word))", of: nodes)
    case .messages(.split): return "long TCP writes arrived in pieces (\(label))"
    case .messages(let fate):
      guard let end = fate.endOfConnection else {
        let route: String = isLimitedToLinks ? links.route : "between nodes"
        return "messages \(route) were \(fate.rawValue) at random (\(title))"
      }
      return share == nil ? "a TCP connection was \(end)" : "TCP connections were \(end) at random (\(label))"
    }
  }

  private static let withoutDNS: String = "without upstream DNS"

  private func state(_ words: String, of nodes: [String]) -> String? {
    let concerned: [String] = nodes.isEmpty ? victims : nodes.filter(victims.contains)
    guard !concerned.isEmpty else { return nil }
    return "\(concerned.enumerated(limit: 4)) \(concerned.count == 1 ? "was" : "were") \(words)"
  }

  /// Such as ` with SIGINT` for a stop; empty for other faults.
  private func means(on nodes: [String]) -> String {
    guard fault == .stop, !nodes.isEmpty else { return "" }
    let names: [String] = nodes.map { node in signals.first { $0.node == node }?.name ?? StopSignal.standard }
    return " with \(names.uniqued().enumerated(limit: 4))"
  }

  /// The tints of nodes' lanes while it is in force.
  package func marks(among nodes: [String]) -> [FaultMark] {
    switch fault.effect {
    case .links: links.marks(among: nodes)
    case .nodes(let condition, _):
      victims.map { FaultMark(node: $0, tint: condition.tint, text: "is \(condition.words)") }
    case .lookups: victims.map { FaultMark(node: $0, tint: .deaf, text: "is \(Self.withoutDNS)") }
    case .messages: []
    }
  }

  /// The meanings of its tints, for a legend.
  package func legend(among nodes: [String]) -> [FaultLegend] {
    if let end = fault.endOfConnection {
      return [
        FaultLegend(tint: .bar, text: share == nil ? "a connection \(end)" : "connections \(end) at random")
      ]
    }
    return switch fault.effect {
    case .links: links.legend(among: nodes)
    case .nodes(let condition, let word): [FaultLegend(tint: condition.tint, text: word + means(on: victims))]
    case .lookups: [FaultLegend(tint: .deaf, text: Self.withoutDNS)]
    case .messages(.late): [FaultLegend(tint: .bar, text: "messages delayed at random")]
    case .messages(.split): [FaultLegend(tint: .bar, text: "TCP writes delivered in pieces")]
    case .messages: [FaultLegend(tint: .bar, text: "messages lost or duplicated at random")]
    }
  }
}

extension NodeCondition {
  fileprivate var tint: FaultTint { definition.tint }
  fileprivate var words: String { definition.words }
}

/// A tint of a fault, in the order of legends.
package enum FaultTint: Hashable, Comparable, Sendable {
  /// A side of a partition, by its number.
  case side(Int)
  /// A node that does not hear all other nodes.
  case deaf
  /// A node that is down.
  case down
  /// A node that is paused.
  case paused
  /// The bar of any fault, beside the time axis.
  case bar

  /// The name by which style sheets and scripts choose a colour.
  package var name: String {
    switch self {
    case .side(let number): "side\(number)"
    case .deaf: "deaf"
    case .down: "down"
    case .paused: "paused"
    case .bar: "bar"
    }
  }
}

/// The tint of a node's lane.
package struct FaultMark: Equatable, Sendable {
  package var node: String
  package var tint: FaultTint
  /// The condition of the node, such as `is down`.
  package var text: String
}

/// The meaning of a tint.
package struct FaultLegend: Hashable, Sendable {
  package var tint: FaultTint
  package var text: String
}
