package import EddyHistory

/// Finds what known failures may hide in a run: other failures of a test runner, or tests that it never reached.
package struct HiddenChecks {
  package private(set) var items: [Evidence.Item] = []
  private let entries: [String]

  /// - Parameter testServices: The services that are the test, if it has no test commands.
  package init(in record: TestRecord, nodes: [String], testServices: [Int], known entries: [String]) {
    self.entries = entries
    guard !entries.isEmpty else { return }
    var byName: [String: [CommandRun]] = [:]
    // The rules of `--suite` decide what a failed pass means.
    for run in record.commands where run.pass == nil {
      byName[FailureName.command(title: run.title(among: nodes)).text, default: []].append(run)
    }
    for run in record.endedServices {
      byName[FailureName.service(nodes[run.node]).text, default: []].append(run)
    }
    for name in byName.keys.sorted() { addDoubts(on: byName[name] ?? [], named: name) }
    guard !testServices.isEmpty else { return }
    let tests: [CommandRun] = record.endedServices.filter { testServices.contains($0.node) }
    let failures: [FailureSignature] = tests.flatMap {
      $0.signatures(named: FailureName.service(nodes[$0.node]).text)
    }
    let broad: FailureSignature? = failures.first { $0.mayHideOthers(among: entries) }
    let gap: String? = broad.map { "\($0.name) failed, \(Self.adviceOnBroadEntries)" }
    items.append(
      Evidence.Item(.passOfTest, need: .sweep, gap: tests.contains(where: \.hasPassed) ? nil : gap))
  }

  /// The end of a sentence on a test that never passes.
  package static let adviceOnBroadEntries: String =
    "so the known failure may hide other failures. Skip what always fails, or narrow the entry to one test of a suite, as in 'NAME: TEST'."

  private mutating func addDoubts(on runs: [CommandRun], named name: String) {
    guard entries.contains(where: { FailureSignature(name: name).quote(in: $0) != nil }) else { return }
    var stop: String?
    var hasReachedEnd: Bool = false
    for run in runs {
      switch run.doubt(named: name, known: entries) {
      case .unaccounted(let text)?:
        let gap: String = "\(name) may have other failures than its known tests: \(text)"
        return items.append(Evidence.Item(.wholeSuite(of: name), need: .everyRun, gap: gap))
      case .stoppedEarly(let text)?: stop = "\(name) may not have run all of its tests: \(text)"
      case nil:
        if run.hasPassed || run.signatures(named: name).contains(where: { $0.test != nil }) {
          hasReachedEnd = true
        }
      }
    }
    guard hasReachedEnd || stop != nil else { return }
    items.append(Evidence.Item(.wholeSuite(of: name), need: .run, gap: hasReachedEnd ? nil : stop))
  }
}

extension CommandRun {
  fileprivate var hasPassed: Bool { ending == .exited(code: 0) }
}

extension FailureSignature {
  /// Whether a known failure stands for more than one test of a suite.
  package func mayHideOthers(among entries: [String]) -> Bool {
    test == nil || names.contains(where: entries.contains)
  }
}
