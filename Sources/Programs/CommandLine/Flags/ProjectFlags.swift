import ArgumentParser

/// The flags of a test whose services a Compose file describes.
struct ProjectFlags: ParsableArguments {
  @Option(
    name: .customLong("test"),
    help: ArgumentHelp(
      """
      With a Compose file: a folder of test commands, and the service that runs them. Can be repeated. Default: what \
      services have in /opt/antithesis/test/v1.
      """, valueName: "service:folder"))
  var tests: [String] = []

  @Option(
    help: ArgumentHelp(
      "The test template, if there are several (default: each seed draws one).", valueName: "name"))
  var template: String?

  @Option(help: ArgumentHelp("The service whose end is the end of the test.", valueName: "service"))
  var until: String?

  /// The words of the command line that repeat these flags.
  var words: [String] {
    tests.flatMap { ["--test", $0] } + (template.map { ["--template", $0] } ?? [])
      + (until.map { ["--until", $0] } ?? [])
  }
}
