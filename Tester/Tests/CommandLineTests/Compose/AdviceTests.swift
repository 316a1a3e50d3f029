import TesterSupport
import Testing

/// What Eddy suggests must fit the kind of test.
@Suite(.threaded) struct AdviceTests {
  @Test(arguments: [
    ("--shards=2", "use --part 2/4"), ("--suite true --timeout 5", "use --budget\n"),
    ("--timeout 5", "use --time-limit"),
    ("--suite true --fault 'lose-reply a>b SET'", "Use --suite-fault 'lose-reply a>b SET'"),
    ("-w echo --time-limit 1 --nodes 3", "use --node-count 3"),
  ])
  func aMistakeLeadsToTheRightFlag(flags: String, advice: String) throws {
    let project = try ProjectFolder(services: "db: {command: sleep infinity}")
    expectContains(try project.eddy("simulate \(flags)").text, advice)
  }

  @Test(
    .needsPtrace, .needsNamespaces,
    arguments: [
      ("--run 'db: true' --date 20270301", "is a Unix timestamp in 1970"),
      ("--run 'db: echo Ran 0 tests in 0.0s'", "in db ran no test"),
      ("--run 'db: cd / && echo Ran 0 tests in 0.0s'", "in db ran no test"),
    ])
  func aRunPointsOutAMistake(flags: String, advice: String) throws {
    try aMistakeLeadsToTheRightFlag(flags: flags, advice: advice)
  }

  @Test(arguments: ["--suite 'tests: t'", "--run 'tests: t'", "--test tests:t", "--until tests"])
  func imagesAreSyncedForTheServiceOfTheTest(flags: String) throws {
    let project = try ProjectFolder(services: "tests: {image: 'shop-tests:1', profiles: [test]}")
    // Without a PATH, there is no engine.
    expectContains(
      try project.shell("e=$(type -p eddy); PATH=/none $e image sync \(flags)").text, "shop-tests:1")
  }

  @Test func aCommandWithoutServicesNeedsNoImages() throws {
    let (code, text) = try ProjectFolder(services: "").shell("rm compose.yaml; eddy image sync --run true")
    expectEqual(code, 0, "\(text)")
  }

  @Test(.needsNamespaces, arguments: ["--suite", "--run"])
  func noLabelIsSuggestedIfAServiceEndsTheRun(flag: String) throws {
    let project = try ProjectFolder(services: "db: {command: sh -c 'sleep 60; exit 3'}")
    let text: String =
      try project.eddy("simulate \(flag) 'sleep 99' --no-reruns").text
      + project.text(of: "store/latest/results.json")
    expectContains(text, "The failure of db ended the run.")
    expectLacks(text, "exclude_from_faults")
  }
}
