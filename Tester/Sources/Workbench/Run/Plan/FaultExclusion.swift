package import EddyHistory

/// An entry of `--exclude-faults`: a kind of random fault that never hits a service, or any node.
package struct FaultExclusion: Sendable, Equatable {
  /// Nil for `tear`.
  package let fault: Fault?
  /// Nil for all nodes.
  package let service: String?

  /// A recreation begins with a stop, and any fault that ends a connection may reset it.
  func covers(_ kind: Fault, on node: String) -> Bool {
    let part: Fault = kind == .recreate ? .stop : kind.endOfConnection != nil ? .reset : kind
    return (fault == kind || fault == part) && (service == nil || service == node)
  }
}

extension TestOptions {
  var excludesTornWrites: Bool { excludedFaults.contains { $0.fault == nil } }
}

extension PlanOption {
  private static var exclusion: OptionFormat<FaultExclusion> {
    let kinds: OptionFormat<Fault?> = .choice(of: Fault.random + [nil]) {
      $0?.rawValue ?? DiskFault.tear.rawValue
    }
    return OptionFormat(
      valueName: "fault",
      parse: { (text) throws(OptionError) in
        let parts: [String] = text.split(separator: ":", maxSplits: 1, omittingEmptySubsequences: false).map(
          \.trimmingSpaces)
        let fault: Fault? = try kinds.parse(parts[parts.count - 1])
        if fault == nil, parts.count > 1 { throw OptionError("can take tear only out of all services") }
        return FaultExclusion(fault: fault, service: parts.count > 1 ? parts[0] : nil)
      },
      print: { ($0.service.map { "\($0):" } ?? "") + (kinds.print($0.fault) ?? "") })
  }

  package static let excludeFaults = PlanOption(
    "exclude-faults", \.options.excludedFaults, .list(of: exclusion), onlySimulated: true,
    help: """
      Take kinds of fault out of --swarm, separated by commas. SERVICE:FAULT spares only that service, as in \
      broker:power-loss. tear stands for power losses that keep some unsynced writes.
      """)
}
