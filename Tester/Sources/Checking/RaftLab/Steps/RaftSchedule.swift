import EddyHistory

/// The clients, faults and requirements of one test of a ``RaftStep``, as flags of `eddy simulate`.
///
/// Numbers in the flags scale with the election timeout T: `3T` is three timeouts in seconds, `0.1Tms` is a tenth of the timeout in
/// milliseconds, and `9/T` is a rate of nine per timeout.
package struct RaftSchedule: Sendable {
  package let name: String
  /// The number of seeds that the schedule runs by default.
  package let seedCount: Int
  /// Whether the schedule tests speed or size. A grading plan can give separate points for these schedules.
  package let isLimit: Bool
  /// Each flag with its value. A switch has no value.
  private var flags: [(name: String, value: String?)] = []

  private static let common =
    "--time-limit 30T --latency 0.02Tms --latency-dist uniform --receivers independent --no-services --election-timeout 1Tms"

  /// - Parameter text: Flags, separated by spaces. A later flag replaces an earlier flag of the same name.
  init(
    _ name: String, seeds: Int = 10, nodes: Int = 3, _ text: String, faults: String? = nil,
    isLimit: Bool = false
  ) {
    self.name = name
    self.isLimit = isLimit
    seedCount = seeds
    for word in "--node-count \(nodes) \(Self.common) \(text)".split(separator: " ").map(String.init) {
      if word.hasPrefix("-") {
        flags.removeAll { $0.name == word }
        flags.append((word, nil))
      } else {
        flags[flags.count - 1].value = word
      }
    }
    if let faults { flags.append(("--fault", faults)) }
  }

  package var workload: String { flags.first { $0.name == "-w" }?.value ?? "" }

  /// - Parameter electionTimeout: In milliseconds.
  package func arguments(electionTimeout: Int) -> [String] {
    flags.flatMap {
      [$0.name, $0.value.map { Self.scale($0, by: Double(electionTimeout)) }].compactMap(\.self)
    }
  }

  private static func scale(_ text: String, by milliseconds: Double) -> String {
    let units = [("Tms", milliseconds), ("/T", 1000 / milliseconds), ("T", milliseconds / 1000)]
    return text.split(separator: "..", omittingEmptySubsequences: false).map { part in
      part.split(separator: " ", omittingEmptySubsequences: false).map { word in
        let number = word.prefix { $0.isNumber || $0 == "." }
        let rest = word.dropFirst(number.count)
        guard let value = Double(number), let (unit, factor) = units.first(where: { rest.hasPrefix($0.0) })
        else {
          return String(word)
        }
        return (value * factor).short(6) + rest.dropFirst(unit.count)
      }.joined(separator: " ")
    }.joined(separator: "..")
  }
}
