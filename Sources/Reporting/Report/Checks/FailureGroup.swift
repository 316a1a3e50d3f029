import EddyHistory
import EddyVerdicts

/// The seeds of a sweep that have one failure. A seed with several failures is in several groups.
package struct FailureGroup {
  package let name: String
  package let isKnown: Bool
  /// In ascending order, and never empty.
  package var seeds: [UInt64]
  /// The command that replays the first seed.
  package let command: String
  /// The cause in the first seed; nil if that seed was not explained.
  package var cause: String?

  package init(name: String, isKnown: Bool, seed: UInt64, command: String) {
    self.name = name
    self.isKnown = isKnown
    seeds = [seed]
    self.command = command
  }

  /// - Parameter report: The address of the first seed's report; nil if it was not stored.
  func write(to page: inout Markup, report: String?) {
    page.element("h2", text: isKnown ? "Known failure: \(name)" : name)
    if let cause { page.paragraphs(seeds.count > 1 ? "\(cause) (Found in seed \(seeds[0]).)" : cause) }
    let numbers: [String] = seeds.map { "\($0)" }
    page.paragraphs(
      "Failed in \(seeds.count.counted("seed")): \(numbers.enumerated(limit: 50))", ["class": "note"])
    if !command.isEmpty { page.element("p") { $0.element("code", text: command) } }
    if let report {
      page.element("p") { $0.element("a", ["href": report], text: "Report of seed \(seeds[0])") }
    }
  }
}
