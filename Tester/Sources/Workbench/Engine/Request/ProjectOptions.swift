package import EddyCheckers
import EddyComposeFiles
import EddyRun
package import EddyServices

/// A test whose services a Compose file describes. Each field has the name and the meaning of its flag.
package struct ProjectOptions {
  package var files = ComposeFileOptions()
  package var suite: String?
  package var suiteFaults: [SuiteFaultName] = []
  package var run: String?
  package var tests: [String] = []
  package var template: String?
  package var until: String?
  package var asGiven: Bool = false
  /// Nil unless ``run`` is the command of `eddy crash`.
  package var crash: CrashOptions?

  package init() {}

  var runsOnHost: Bool { run.map { crash != nil || !ComposeFile.namesService($0) } ?? false }

  /// Whether the command of `--run` or `--suite` can do without a Compose file.
  var needsNoService: Bool { (suite ?? run).map { crash != nil || !ComposeFile.namesService($0) } ?? false }

  /// The words of the command line that repeat these flags, except for those that select files.
  var words: [String] {
    suite.map { ["--suite", $0] } ?? testWords + (crash.map { ["--crash"] + $0.words } ?? [])
  }

  package var testWords: [String] {
    (run.map { ["--run", $0] } ?? []) + tests.flatMap { ["--test", $0] }
      + (template.map { ["--template", $0] } ?? [])
      + (until.map { ["--until", $0] } ?? [])
  }

  /// The first given flag that `--run` can use only with a Compose file.
  var firstFlagForFile: String? { testWords.dropFirst(2).first ?? files.words.first }

  /// The first of these flags that is given.
  var firstFlag: String? { words.first ?? files.words.first }

  /// Lines for a user who has passed a test command in another way.
  package static func runAdvice(for words: [String]) -> String {
    let line: String =
      words.count > 1 ? words.map(\.shellQuoted).joined(separator: " ") : words.first ?? "COMMAND"
    return """
      To run a test command in this directory under many seeds, use: eddy simulate --run \(line.shellQuoted) --seeds 1..100
      To find bugs in a Compose project with it, use: eddy simulate --suite \(line.shellQuoted)
      """
  }
}
