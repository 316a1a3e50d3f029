import EddyHistory
package import EddyVerdicts

/// The sites of a swarm, and what their seeds have found. It is empty for other sweeps.
package struct SiteTable {
  /// The worst first.
  package enum Outcome: String, Comparable, CaseIterable {
    case failed, unknown
    case known = "known failure"
    case passed
    case notTried = "not tried"

    package static func < (a: Self, b: Self) -> Bool {
      allCases.firstIndex(of: a)! < allCases.firstIndex(of: b)!
    }

    var style: String { self == .failed ? "fail" : self == .passed ? "pass" : "note" }
  }

  private var results: [(trial: SiteTrial, outcome: Outcome)] = []
  /// Whether other shards may try the rest.
  private var isPart: Bool = false

  package init() {}

  package init(_ trials: [SiteTrial], isPart: Bool, outcome: (_ seed: UInt64) -> Outcome) {
    (results, self.isPart) = (trials.map { ($0, outcome($0.seed)) }, isPart)
  }

  private func trials(_ outcome: Outcome) -> [SiteTrial] {
    results.filter { $0.outcome == outcome }.map(\.trial)
  }

  private static func words(for trials: [SiteTrial]) -> String {
    "\(trials.count == 1 ? "seed" : "seeds") \(trials.map { "\($0.seed)" }.enumerated(limit: 6))"
  }

  /// Nil for a cluster, whose sites have only a few of their states.
  private func coverageOfStates(rest: [SiteTrial]) -> String? {
    let (states, others) = (results.filter(\.trial.isState), results.filter { !$0.trial.isState })
    guard !states.isEmpty else { return nil }
    let checked: [SiteTrial] = states.filter { $0.outcome != .notTried }.map(\.trial)
    var text: String =
      "Checked \(checked.count.grouped) of \(states.count.counted("crash state")) at \(Set(checked.map(\.site)).count.counted("site"))"
    if !others.isEmpty {
      text +=
        ", and tried \(others.count { $0.outcome != .notTried }.grouped) of \(others.count.counted("other fault"))"
    }
    guard let first = rest.first, let last = rest.last, !isPart else { return text + "." }
    return text + ". To check the rest, use --seeds \(first.seed)..\(last.seed)."
  }

  var lines: [String] {
    guard !results.isEmpty else { return [] }
    let total: Int = Set(results.map(\.trial.site)).count
    let (rest, unknown): ([SiteTrial], [SiteTrial]) = (trials(.notTried), trials(.unknown))
    var coverage: String =
      "Tried \(total > 1 ? "all " : "")\(total.counted("site")), with \(results.count.counted("fault"))."
    if let first = rest.first, let last = rest.last {
      let tried: [SiteTrial] = results.filter { $0.outcome != .notTried }.map(\.trial)
      coverage =
        "Tried \(Set(tried.map(\.site)).count.grouped) of \(total.counted("site")), with \(tried.count.grouped) of \(results.count.counted("fault"))."
      if !isPart { coverage += " To try the rest, use --seeds \(first.seed)..\(last.seed)." }
    }
    var lines: [String] = [coverageOfStates(rest: rest) ?? coverage]
    if rest.isEmpty, trials(.failed).isEmpty, results.contains(where: \.trial.followsExt4) {
      lines.append(
        "Power losses kept what ext4 keeps. To keep only what POSIX guarantees, add --disk-faults strict.")
    }
    if !unknown.isEmpty { lines.append("The result at a site is unknown in \(Self.words(for: unknown)).") }
    if trials(.failed).contains(where: \.isInFirstStart) {
      lines.append("To leave out the sites of a first start, add --skip-sites first-start.")
    }
    return lines
  }

  /// - Parameter links: The reports of stored runs, by seed.
  func write(_ page: inout Markup, links: [UInt64: String]) {
    guard !results.isEmpty else { return }
    let bySite = Dictionary(grouping: results, by: \.trial.site)
    let faults: [String] = results.map(\.trial.fault).uniqued()
    let sites: [String] = results.enumerated().sorted {
      ($0.element.outcome, $0.offset) < ($1.element.outcome, $1.offset)
    }
    .map(\.element.trial.site).uniqued()
    page.element("h2", text: "Sites and their faults")
    page.paragraphs(
      "If a file or a step of the program is missing, the test has not reached it.", ["class": "note"])
    page.table(["site"] + faults) { page in
      for site in sites {
        page.element("tr") { row in
          row.element("td") { $0.element("code", text: site) }
          for fault in faults {
            row.element("td") { cell in
              let own: [(trial: SiteTrial, outcome: Outcome)] = (bySite[site] ?? []).filter {
                $0.trial.fault == fault
              }
              guard let outcome = own.map(\.outcome).min() else { return }
              let alike: [SiteTrial] = own.filter { $0.outcome == outcome }.map(\.trial)
              let trial: SiteTrial = alike.first { links[$0.seed] != nil } ?? alike[0]
              let count: String = "\(alike.count.grouped) of \(own.count.grouped)"
              let text: String = "\(outcome.rawValue): \(own.count > 1 ? count : "seed \(trial.seed)")"
              guard let link = links[trial.seed] else {
                return cell.element("span", ["class": outcome.style], text: text)
              }
              cell.element("a", ["class": outcome.style, "href": link], text: text)
            }
          }
        }
      }
    }
  }
}
