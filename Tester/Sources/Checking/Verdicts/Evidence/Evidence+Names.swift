package import EddyHistory

extension Evidence {
  /// The checks that a run can have. Stored files have their texts.
  package enum Name {
    case anyCheck, anyDriver
    /// The services are healthy again after the faults.
    case healthAfterFaults
    /// They stay up after their restart policy has restarted them.
    case restarts
    case exitCode(service: String)
    /// A service that may be the test has not hung.
    case exit(service: String, underFaults: Bool)
    /// No known failure has ended the run early.
    case finalChecks
    /// A test runner, by the name of its failures, has run all tests and reported all failures.
    case wholeSuite(of: String)
    /// The services that are the test have not only failed.
    case passOfTest
    case suiteUnderFault
    /// The command of `--suite` can fail.
    case suiteExitCode

    var kind: Kind {
      switch self {
      case .anyDriver: .command
      case .exit: .service
      default: .checker
      }
    }

    package var text: String {
      switch self {
      case .anyCheck: "any check"
      case .anyDriver: "any driver"
      case .healthAfterFaults: "health after faults"
      case .restarts: "uptime after restarts"
      case .exitCode(let service): "exit code of \(service)"
      case .exit(let service, let underFaults): "exit of \(service)" + (underFaults ? " under faults" : "")
      case .finalChecks: "final checks"
      case .wholeSuite(let name): "all tests of \(name)"
      case .passOfTest: "a pass of the test"
      case .suiteUnderFault: "the suite under a fault"
      case .suiteExitCode: "the suite's exit code"
      }
    }
  }
}

extension Evidence.Item {
  /// - Parameter count: By default, it has happened once unless it has a gap.
  package init(
    _ name: Evidence.Name, count: Int? = nil, need: Evidence.Need, gap: String? = nil, cause: String? = nil
  ) {
    self.init(name.kind, name.text, count: count ?? (gap == nil ? 1 : 0), need: need, gap: gap, cause: cause)
  }

  func has(_ name: Evidence.Name) -> Bool { kind == name.kind && self.name == name.text }
}
