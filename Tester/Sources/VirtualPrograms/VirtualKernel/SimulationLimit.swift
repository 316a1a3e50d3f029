/// A known difference from a real machine, which may be why a correct program fails.
package enum SimulationLimit: CaseIterable, Sendable, BitwiseCopyable {
  case cpuCount, cpuTime, unexpiredTimer

  /// What a program has done, as the rest of a sentence.
  package var clause: String {
    switch self {
    case .cpuCount: "asked for the number of CPUs, which is 1"
    case .cpuTime: "read or limited its CPU time, which is fictitious"
    case .unexpiredTimer: "set a timer that had not expired when it ended or canceled it"
    }
  }
}
