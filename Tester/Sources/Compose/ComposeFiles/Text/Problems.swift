import EddyText

extension ComposeFile {
  /// Why a project cannot be run, with the file and the line.
  package struct Problem: Error, CustomStringConvertible {
    package let description: String
    /// The images that are not in the image store.
    package internal(set) var missingImages: [MissingImageName] = []
    /// The services without which the problem would not arise.
    package internal(set) var services: [String] = []
    var place: Place?
    /// The text whose variables could not be substituted.
    var unsubstituted: String?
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
  /// The lines whose values could not be interpolated. Other problems there are only consequences.
  private var brokenLines: Set<String> = []

  /// The number of problems so far, including those that were not recorded because they repeat or follow from others.
  private(set) var count = 0

  /// The service that is being read, to which new problems belong.
  var currentService: String?
  /// The services that cannot be left out.
  var neededServices: [String] = []

  func add(_ problem: Problem) {
    var problem: Problem = problem
    if let currentService, currentService.isPlainName, !problem.isFatal {
      problem.services = [currentService]
    }
    let breaksLine: Bool = problem.unsubstituted != nil
    count += 1
    let line = problem.place?.description
    if let index = all.firstIndex(where: {
      $0.description == problem.description && $0.unsubstituted == problem.unsubstituted
    }) {
      // Services can share a line through an anchor.
      all[index].services += problem.services
    } else if breaksLine || !(line.map(brokenLines.contains) ?? false) {
      all.append(problem)
    }
    if breaksLine, let line { brokenLines.insert(line) }
    for other in problem.others { add(other) }
  }

  /// Replaces each problem, or forgets it.
  func revise(_ change: (Problem) -> Problem?) {
    all = all.compactMap(change)
    brokenLines = Set(all.filter { $0.unsubstituted != nil }.compactMap { $0.place?.description })
  }

  /// Runs one check. Records its problem and returns nil if it fails. Throws only if reading must stop.
  @discardableResult
  func attempt<Result>(substituting text: String? = nil, _ check: () throws -> Result) throws -> Result? {
    do {
      return try check()
    } catch var problem as Problem where !problem.isFatal {
      problem.unsubstituted = text
      add(problem)
      guard all.count <= Self.limit else { throw Recorded() }
      return nil
    }
  }

  func throwAll() throws { if !all.isEmpty { throw Recorded() } }

  /// All problems as one, in the order of their lines.
  var combined: Problem {
    var problem: Problem = all.count > 1 ? list : all[0]
    // Before the first `eddy image sync`, every service lacks its image.
    let others: [Problem] = all.filter { $0.missingImages.isEmpty }
    problem.services = (others.isEmpty ? all : others).flatMap(\.services).uniqued().filter {
      !neededServices.contains($0)
    }
    return problem
  }

  private var list: Problem {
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
