import EddyText

extension ComposeFile {
  /// Why a project cannot be run, with the file and the line.
  package struct Problem: Error, CustomStringConvertible {
    package let description: String
    /// The images that are not in the image store.
    package internal(set) var missingImages: [MissingImageName] = []
    var place: Place?
    /// Whether a limit was exceeded, so that reading must not continue.
    var isFatal = false
    /// Further problems that the same check has found.
    var others: [Problem] = []

    package init(_ description: String) { self.description = description }

    var fatal: Problem {
      var problem = self
      problem.isFatal = true
      return problem
    }
  }

  package struct MissingImageName: Sendable {
    package let name: String
    package let isBuilt: Bool
    /// False if only `x-eddy` names it.
    package let isKnownToCompose: Bool
    /// The profiles of its service, one of which must be enabled.
    package let profiles: [String]
  }
}

typealias Problem = ComposeFile.Problem

/// Collects the problems of a project, so that one run reports all of them.
final class Problems {
  /// Ends the reading of a project whose problems have been recorded.
  struct Recorded: Error {}

  private static let limit = 200

  private var all: [Problem] = []
  private var descriptions: Set<String> = []
  /// The lines whose values could not be interpolated. Other problems there are only consequences.
  private var brokenLines: Set<String> = []

  /// The number of problems so far, including those that were not recorded because they repeat or follow from others.
  private(set) var count = 0

  func add(_ problem: Problem, breaksLine: Bool = false) {
    count += 1
    let line = problem.place?.description
    if breaksLine || !(line.map(brokenLines.contains) ?? false),
      descriptions.insert(problem.description).inserted
    {
      all.append(problem)
    }
    if breaksLine, let line { brokenLines.insert(line) }
    for other in problem.others { add(other) }
  }

  /// Runs one check. Records its problem and returns nil if it fails. Throws only if reading must stop.
  @discardableResult
  func attempt<Result>(breaksLine: Bool = false, _ check: () throws -> Result) throws -> Result? {
    do {
      return try check()
    } catch let problem as Problem where !problem.isFatal {
      add(problem, breaksLine: breaksLine)
      guard all.count <= Self.limit else { throw Recorded() }
      return nil
    }
  }

  func throwAll() throws { if !all.isEmpty { throw Recorded() } }

  /// All problems as one, in the order of their lines.
  var combined: Problem {
    guard all.count > 1 else { return all[0] }
    let files = all.compactMap(\.place?.file).uniqued()
    func position(_ problem: Problem) -> (Int, Int) {
      (problem.place.flatMap { files.firstIndex(of: $0.file) } ?? .max, problem.place?.line ?? 0)
    }
    let lines = all.sorted { position($0) < position($1) }.prefix(Self.limit).map {
      "\n  " + $0.description.replacing("\n", with: "\n  ")
    }
    let count = all.count > Self.limit ? "more than \(Self.limit)" : "\(all.count)"
    var problem = Problem("the Compose project has \(count) problems:" + lines.joined())
    problem.missingImages = all.flatMap(\.missingImages)
    return problem
  }
}
