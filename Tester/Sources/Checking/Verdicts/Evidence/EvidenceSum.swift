package import EddyHistory

/// The evidence of the seeds of a sweep, added up. It does not depend on the order in which seeds are added.
package struct EvidenceSum {
  /// A diagnostic, and the seeds that had one with its key.
  package struct Line: Equatable {
    /// The diagnostic of the first seed.
    package fileprivate(set) var diagnostic: Diagnostic
    package fileprivate(set) var firstSeed: UInt64
    package fileprivate(set) var seedCount = 0
    /// Whether it is a warning. Otherwise it is a note, which only describes a run.
    package var isWarning: Bool { diagnostic.severity == .warning }
    package var text: String { diagnostic.text }

    fileprivate mutating func add(_ other: Line) {
      seedCount += other.seedCount
      guard other.firstSeed < firstSeed else { return }
      diagnostic = other.diagnostic
      firstSeed = other.firstSeed
    }
  }

  private struct Key: Hashable {
    let kind: Evidence.Kind
    let name: String
  }

  private struct Total {
    var hasHappened = false
    /// The first seed that lacks the item and says why, preferring a gap that no other seed can fill.
    var gap: (item: Evidence.Item, seed: UInt64)?
    /// The subject of the warning on that gap.
    var cause = ""
    var isRequired = false
    /// The first seed without an item that all seeds or none must have.
    var firstWithout: UInt64?
  }

  private var seedCount = 0
  private var totals: [Key: Total] = [:]
  private var lineByKey: [Diagnostic.Key: Line] = [:]

  package init() {}

  /// Adds a seed, once.
  ///
  /// - Parameter evidence: Its `warnings` are all that the run has, the gaps of its items included.
  package mutating func add(_ evidence: Evidence, notes: [Diagnostic], seed: UInt64) {
    seedCount += 1
    for item in evidence.items {
      var total = totals[Key(kind: item.kind, name: item.name)] ?? Total()
      total.hasHappened = total.hasHappened || item.count > 0 && item.gap == nil
      total.isRequired = total.isRequired || item.need != .optional && item.need != .allOrNone
      if item.need == .allOrNone, item.count == 0 {
        total.firstWithout = min(seed, total.firstWithout ?? seed)
      }
      func rank(_ item: Evidence.Item) -> Int { item.need == .everyRun ? 0 : 1 }
      if item.gap != nil, total.gap.map({ (rank(item), seed) < (rank($0.item), $0.seed) }) ?? true {
        total.gap = (item, seed)
        total.cause = item.gap.map { evidence.cause(of: $0) ?? $0 } ?? ""
      }
      totals[Key(kind: item.kind, name: item.name)] = total
    }
    let said = evidence.warnings.map(\.text)
    let remarks = notes.filter { !said.contains($0.text) }
    var seen: Set<Diagnostic.Key> = []
    for diagnostic in evidence.warnings + remarks where seen.insert(diagnostic.key).inserted {
      var line = lineByKey[diagnostic.key] ?? Line(diagnostic: diagnostic, firstSeed: seed)
      line.add(Line(diagnostic: diagnostic, firstSeed: seed, seedCount: 1))
      lineByKey[diagnostic.key] = line
    }
  }

  /// Warnings before notes, and the most frequent first.
  package var lines: [Line] {
    let all = Self.sorted(Array(lineByKey.values))
    let coded = all.filter { $0.diagnostic.key.code != .stored }
    var merged = coded
    for old in all where old.diagnostic.key.code == .stored {
      let alike = coded.indices.filter { old.diagnostic.isStoredForm(of: coded[$0].diagnostic) }
      if let index = alike.first(where: { coded[$0].text == old.text }) ?? alike.first {
        merged[index].add(old)
      } else {
        merged.append(old)
      }
    }
    return Self.sorted(merged)
  }

  private static func sorted(_ lines: [Line]) -> [Line] {
    lines.sorted {
      ($0.isWarning ? 0 : 1, -$0.seedCount, $0.firstSeed, $0.text) < (
        $1.isWarning ? 0 : 1, -$1.seedCount, $1.firstSeed, $1.text
      )
    }
  }

  /// Why the sweep is unknown although no seed fails, in sentences; empty if its evidence suffices.
  ///
  /// - Parameters:
  ///   - isWhole: Whether these are all seeds. Otherwise other seeds may still choose what none of these has.
  ///   - needsCatalog: Whether every assertion must have been seen, so that all of them must be known.
  ///   - isCutShort: Whether these seeds stand for more.
  package func gaps(isWhole: Bool, needsCatalog: Bool, isCutShort: Bool = false) -> [Diagnostic] {
    let sorted = totals.sorted { ($0.key.kind.rawValue, $0.key.name) < ($1.key.kind.rawValue, $1.key.name) }
    // A sweep of one seed has the verdict of that seed's run.
    let isSweep = seedCount > 1 || isCutShort
    let gaps = sorted.compactMap { key, total -> (rank: Int, text: String, cause: String)? in
      if let (item, seed) = total.gap, let gap = item.gap {
        if item.need == .everyRun { return (0, "in seed \(seed), \(gap)", total.cause) }
        if key.kind == .catalog {
          return needsCatalog
            ? (1, "--require-seen needs a list of all assertions, but \(gap)", total.cause) : nil
        }
        return total.isRequired && !total.hasHappened && (isSweep || item.need == .run)
          ? (1, "in every seed, \(gap)", total.cause) : nil
      }
      if total.hasHappened, let seed = total.firstWithout {
        let text: String =
          "seed \(seed) ended before the \(key.name), unlike other seeds. The program may be hanging: "
          + "look at it with --seed \(seed). If it only needs more time, raise --time-limit, or pass a Compose service to --until."
        return (0, text, key.name)
      }
      guard isWhole, isSweep, total.isRequired, !total.hasHappened else { return nil }
      let problem =
        key.kind == .fault
        ? "injected no fault in any seed. Make the test longer, or run more seeds"
        : "did not run in any seed. Run more seeds"
      return (2, "\(key.name) \(problem).", key.name)
    }
    return gaps.sorted { $0.rank < $1.rank }.map {
      Diagnostic.warning(.missingEvidence, $0.text, about: "\($0.rank)", $0.cause)
    }
  }
}

extension Diagnostic {
  /// Whether this diagnostic from a file without codes says the same as one that has a code.
  fileprivate func isStoredForm(of other: Diagnostic) -> Bool {
    // The names of scripted faults may differ only in their times.
    let fault = key.subject.first ?? ""
    guard severity == other.severity, fault.isEmpty || other.key.subject.contains(fault) else { return false }
    return text.withoutQuantities == other.text.withoutQuantities
  }
}
