import EddyCheckers
import EddyHistory
import EddyRun
import EddySimulation

/// What exactly failed in a run, beyond the names of its anomalies: exit statuses, output, and the places of assertions.
struct FailureDetails {
  private struct Detail {
    /// The exit status, or the place of an assertion.
    let status: String
    /// The last lines of the output, the last one first, without repetitions. Counts, times and ids differ between runs with
    /// the same failure, so they are left out.
    let output: [String]

    init(_ status: String, output lines: [String]) {
      self.status = status
      let texts = lines.reversed().filter { !$0.allSatisfy(\.isWhitespace) }
      output = Array(texts.map { $0.withoutQuantities.withoutIdentifiers }.uniqued().prefix(3))
    }

    /// A smaller run may print fewer lines.
    func matches(_ other: Detail) -> Bool {
      status == other.status && output.isEmpty == other.output.isEmpty
        && zip(output, other.output).allSatisfy(==)
    }
  }

  /// The first failure of each command, service and assertion, by its name.
  private let details: [String: Detail]

  init(_ outcome: SimulationOutcome) {
    let (record, nodes) = (outcome.run.testRecord, outcome.plan.options.nodes)
    var all: [(String, Detail)] = []
    for command in record.commands {
      guard let status = command.failure else { continue }
      all.append(("command \(command.title(among: nodes))", Detail(status, output: command.output)))
    }
    for service in record.endedServices {
      guard let status = service.failure else { continue }
      // Earlier lines of a service's log depend on the load, and so does all of the log if the service did not exit.
      let detail =
        switch service.ending {
        case .exited, .broken: Detail(status, output: service.output.suffix(1))
        case .crashLoop(let code, _): Detail("crash loop with code \(code)", output: service.output.suffix(1))
        case .unhealthy, .overdue, .killed, .restarted, .optional:
          Detail(status.withoutIdentifiers, output: [])
        }
      all.append(("service \(nodes[service.node])", detail))
    }
    for observation in record.observations {
      guard case .assertion(let assertion) = observation.kind, assertion.fails else { continue }
      all.append(("assertion \(assertion.id)", Detail("\(assertion.file):\(assertion.line)", output: [])))
    }
    // A trap of a built-in node is compared by its reason.
    if outcome.reproducibility != nil, let failure = outcome.failure,
      case .crashed(let status) = failure.cause
    {
      let last = outcome.log.last { nodes[$0.node] == failure.node }?.text
      all.append(("crash", Detail(status, output: [last].compactMap(\.self))))
    }
    details = Dictionary(all) { first, _ in first }
  }

  func matches(_ other: FailureDetails) -> Bool {
    details.count == other.details.count
      && details.allSatisfy { name, detail in other.details[name]?.matches(detail) == true }
  }
}
