import EddyHistory
package import EddyVerdicts

/// The seeds of a sweep that have one failure. A seed with several failures is in several groups.
package struct FailureGroup {
  /// The failure as the first seed has it.
  package let signature: FailureSignature
  /// The names under which it has occurred, beginning with that of ``signature``. A crash may have one for each replica.
  package private(set) var names: [String]
  /// The commands that the retries of a client harm; empty for any other failure.
  private var repeatedCommands: [String]
  package let isKnown: Bool
  /// In ascending order, and never empty.
  package private(set) var seeds: [UInt64]
  /// The command that replays the first seed; empty if its run never ended.
  package let command: String
  /// What shows the failure in the first seed; nil in files of earlier versions, and for known failures.
  package var evidence: String?
  /// The cause in the first seed; nil if that seed was not explained.
  package var cause: String?

  package init(_ signature: FailureSignature, isKnown: Bool, seed: UInt64, command: String) {
    self.signature = signature
    self.isKnown = isKnown
    names = [signature.name]
    repeatedCommands = [signature.repeatedCommand].compactMap(\.self)
    seeds = [seed]
    self.command = command
  }

  /// Joins the groups of the same failure. The result is sorted by name and first seed, with known failures last.
  package static func merging(_ parts: [FailureGroup]) -> [FailureGroup] {
    let sorted: [FailureGroup] = parts.sorted { $0.seeds[0] < $1.seeds[0] }
    return [false, true].flatMap { (isKnown: Bool) -> [FailureGroup] in
      var groups: [FailureGroup] = []
      var indices: [FailureSignature: Int] = [:]
      for part in sorted where part.isKnown == isKnown {
        if let index = indices[part.signature.finding] {
          groups[index].names = (groups[index].names + part.names).uniqued()
          groups[index].repeatedCommands = (groups[index].repeatedCommands + part.repeatedCommands).uniqued()
          if groups[index].seeds.last != part.seeds.last { groups[index].seeds += part.seeds }
        } else {
          indices[part.signature.finding] = groups.count
          groups.append(part)
        }
      }
      return groups.sorted { $0.signature.name < $1.signature.name }
    }
  }

  /// Such as `also service db2 and service db3`; nil if it has one name.
  var otherNames: String? {
    names.count > 1 ? "also \(names.dropFirst().sorted().enumerated(limit: 4).onOneLine)" : nil
  }

  /// Nil unless it is a client that repeats commands.
  var harm: String? {
    let commands: String = repeatedCommands.sorted().enumerated(limit: 20).onOneLine
    return repeatedCommands.isEmpty
      ? nil : "the client repeats commands after a lost reply, which harms \(commands)"
  }

  /// The number of seeds, with its other names, and with the exit status if only that tells the failure from another one.
  func frequency(among all: [FailureGroup], noun: String) -> String {
    let count: String = seeds.count.counted(noun) + (otherNames.map { " (\($0))" } ?? "")
    let status: String = signature.status
    guard !status.isEmpty, all.contains(where: { $0.signature.differsOnlyInStatus(from: signature) }) else {
      return count
    }
    return Int(status) == nil ? "\(count) (\(status.onOneLine))" : "\(count) (exit code \(status))"
  }

  /// The count, the name and the command of an unclear result of `--suite`.
  package var lineOfSuspicion: String {
    "\(seeds.count.counted("seed")) (unknown): \(signature.name.onOneLine.shortened(to: 200)): \(command)"
  }

  /// The count and the failure, for the console.
  func line(among all: [FailureGroup], noun: String) -> String {
    let count: String = frequency(among: all, noun: noun) + (isKnown ? " (known failure)" : "")
    let parts: [String] = [count, signature.name.onOneLine.shortened(to: 200), harm ?? signature.message]
    return parts.filter { !$0.isEmpty }.joined(separator: ": ")
  }
}
