import EddyText

// The keys `ports`, `expose` and `network_mode`.

extension Project.Service {
  /// The TCP ports of `ports` and `expose`. Of a range, only the first port counts.
  var ports: [Int] {
    let all: [PortMapping] = mappings(under: "ports") + mappings(under: "expose")
    return all.map { Int($0.target.lowerBound) }.uniqued()
  }

  /// The TCP ports of a replica, counted from 0, by the ports at which it publishes them.
  func publishedPorts(ofReplica replica: Int) -> [UInt16: UInt16] {
    var ports: [UInt16: UInt16] = [:]
    for mapping in mappings(under: "ports") {
      guard let published = mapping.published else { continue }
      // Each replica takes the next free ports of the range.
      for (outer, inner) in zip(published.dropFirst(replica * mapping.target.count), mapping.target) {
        ports[outer] = inner
      }
    }
    return ports
  }

  /// The name in `network_mode: service:NAME`.
  var networkOwner: String? {
    guard let mode = value["network_mode"]?.scalar, mode.hasPrefix("service:") else { return nil }
    return mode.cut(at: ":").tail
  }

  /// Whether its `localhost` is the host or another service.
  var sharesNetwork: Bool { networkOwner != nil || value["network_mode"]?.scalar == "host" }

  private func mappings(under key: String) -> [PortMapping] {
    let entries: [Value] = (try? value[key]?.items()) ?? []
    return entries.compactMap { PortMapping($0) }
  }
}

/// `[[ADDRESS:]PUBLISHED:]TARGET[/tcp]`, or the same as a map.
private struct PortMapping {
  let target: ClosedRange<UInt16>
  /// Nil if Docker would choose the port.
  let published: ClosedRange<UInt16>?

  init?(_ entry: Value) {
    guard let text = (entry["target"] ?? entry).scalar?.cut(at: "/") else { return nil }
    let transport: String = text.tail ?? entry["protocol"]?.scalar ?? "tcp"
    let parts: [String] = text.head.split(separator: ":", omittingEmptySubsequences: false).map { String($0) }
    guard transport.lowercased() == "tcp", let target = Self.range(parts.last) else { return nil }
    self.target = target
    published = Self.range(entry["published"]?.scalar ?? parts.dropLast().last)
  }

  private static func range(_ text: String?) -> ClosedRange<UInt16>? {
    guard let ends = text?.cut(at: "-"), let first = UInt16(ends.head),
      let last = UInt16(ends.tail ?? ends.head),
      first <= last
    else { return nil }
    return first...last
  }
}
