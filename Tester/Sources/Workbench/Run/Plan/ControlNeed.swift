/// What a call of `eddy-ctl` can need, and a run must have from its start. Each changes what a seed does.
package enum ControlNeed: String, CaseIterable, Error, Sendable {
  case disk, profiles

  package var words: String {
    switch self {
    case .disk: "a simulated disk"
    case .profiles: "the services of inactive profiles"
    }
  }
}
