import EddyHistory

extension EmptyTestRun {
  var evidence: Evidence.Item {
    Evidence.Item(
      .command, "the tests of --run", count: 0, need: .everyRun,
      gap: "a test runner ran no test: it printed \"\(line)\". \(advice)")
  }
}
