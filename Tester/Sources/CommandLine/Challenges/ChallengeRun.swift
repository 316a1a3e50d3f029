import ArgumentParser
import EddyCheckers
import EddyEngine
import EddyEventLoop
import EddyProcess
import EddyRun
import EddyStore
import EddySweeps
import EddyWire

/// Takes one challenge: a list of tests, up to the first that fails.
struct ChallengeRun {
  let challenge: Challenge
  let command: ChallengeCommand
  let console: Console

  private var seeds: ClosedRange<UInt64> { command.seeds ?? 1...10 }
  private var store: String { command.store }
  /// Whether the further faults are in the run with the limits, because a script needs only one seed.
  private var measuresWithFaults: Bool { command.simulate && challenge.hasScriptedFaults }

  /// Returns the challenge's row of the table. Throws the exit code if no further challenge may run.
  func take() throws -> (ChallengeTable.Row, SlowestValue?) {
    let result: TestResult = try challenge.measuresFirst ? measureThenLookForBugs() : lookForBugsThenMeasure()
    switch result.verdict {
    case .valid, .invalid, .unknown: break
    case .rejected where command.all, .aborted where command.all, .exited where command.all: break
    case .aborted:
      // A sweep has a verdict, and an aborted run has none.
      let start: String = result.findings.isEmpty ? "Challenge" : "Invalid: challenge"
      console.report(
        "\n\(start) \(challenge.word) is not solved: the run was aborted. The reason is shown above.")
      throw ExitCode(result.verdict)
    case .rejected, .interrupted, .exited: throw ExitCode(result.verdict)
    }
    guard let directory = result.directory.flatMap(Paths.real) else { return (.init(challenge, nil), nil) }
    let results: JSONValue? = try ResultsReader.read(directory)
    let row = ChallengeTable.Row(challenge, results.map(RunFigures.init))
    // A seed that has failed in a sweep can pass when it is replayed.
    if result.verdict != .valid, row.figures?.validity == .valid { return (.init(challenge, nil), nil) }
    try FileSystem.makeDirectories("\(store)/challenges")
    try RunName.setLink("\(store)/challenges/\(challenge.name)", to: directory)
    return (row, results.flatMap { SlowestValue(ofRun: directory, results: $0, limits: challenge.limits) })
  }

  private func lookForBugsThenMeasure() throws -> TestResult {
    let search: TestResult = try lookForBugs()
    return search.verdict == .valid ? try measure() : search
  }

  private func measureThenLookForBugs() throws -> TestResult {
    // The output of a run that meets the limits would hide a later failure, so it is held back.
    let held: Descriptor = try FileSystem.memoryFile(with: "")
    var isHidden: Bool = false
    defer {
      if !isHidden, let output = try? FileSystem.bytes(of: "/proc/self/fd/\(held.number)"), !output.isEmpty {
        console.report(String(decoding: output.dropLast(), as: UTF8.self))
      }
    }
    let measurement: TestResult = try measure(into: command.verbose ? 1 : held.number)
    if measurement.verdict == .valid, let directory = measurement.directory,
      ChallengeTable.Row(challenge, try figures(of: measurement)).isSolved
    {
      console.print("The limits are met. The nodes must also survive partitions.")
      let search: TestResult = try lookForBugs()
      isHidden = search.verdict != .valid
      if isHidden { return search }
      RunName.setLatestPage("\(directory)/index.html", in: store)
    }
    return measurement
  }

  /// The run to which the limits apply. A sweep keeps the files of a run that fails only.
  private func measure(into output: Int32 = 1) throws -> TestResult {
    let faults: [String] = measuresWithFaults ? challenge.faultFlags : []
    return try run(faults + (command.simulate ? ["--seed", "\(seeds.lowerBound)"] : []), into: output)
  }

  /// Looks for races with drawn timing. A seed whose nodes may only be too slow for it is decided without it.
  private func lookForBugs() throws -> TestResult {
    let faults: [String] = measuresWithFaults ? [] : challenge.faultFlags
    guard command.simulate else { return faults.isEmpty ? TestResult(.valid) : try run(faults) }
    let range: [String] = ["--seeds", "\(seeds.lowerBound)..\(seeds.upperBound)", "--until-failure"]
    let sweep: TestResult = try run(faults + Challenge.searchFlags + range + command.jobFlags)
    guard try stage(after: .drawnTiming, sweep) != nil else { return sweep }
    console.report(
      """

      Requests failed, which the latency that Eddy adds can cause in a correct node.
      Each seed now runs alone. If it fails only in this way, a rerun without the added latency decides.

      """)
    for seed in seeds {
      let result: TestResult = try decide(seed, from: .drawnTiming, faults: faults)
      guard result.verdict == .valid else { return result }
    }
    return TestResult(.valid)
  }

  private func decide(_ seed: UInt64, from current: SeedStage, faults: [String]) throws -> TestResult {
    let timing: [String] = current == .drawnTiming ? Challenge.searchFlags : []
    let result: TestResult = try run(faults + timing + ["--seed", "\(seed)"])
    guard let next = try stage(after: current, result) else { return result }
    return try decide(seed, from: next, faults: faults)
  }

  /// No stage adds faults, because each run of the search already has them.
  private func stage(after current: SeedStage, _ result: TestResult) throws -> SeedStage? {
    let mayOnlyBeSlow: Bool = try result.verdict == .invalid && figures(of: result)?.mayOnlyBeSlow == true
    return current.next(hasPassed: result.verdict == .valid, mayOnlyBeSlow: mayOnlyBeSlow, hasFaults: false)
  }

  private func figures(of result: TestResult) throws -> RunFigures? {
    try result.directory.flatMap { try ResultsReader.read($0) }.map(RunFigures.init)
  }

  /// Runs the test of the challenge's page with further flags, and prints its results on the descriptor `output`.
  private func run(_ flags: [String], into output: Int32 = 1) throws -> TestResult {
    let program = NodeCommand(bins: [command.bin].compactMap(\.self), arguments: command.arguments)
    let filled: NodeCommand = program.replacing("{workload}", with: challenge.workload)
    let kept: [String] =
      command.environmentFlags + command.storeFlags + command.verboseFlags + command.shrinkFlags
    let test: [String] =
      [command.simulate ? "simulate" : "test"] + challenge.flags + flags + challenge.restrictions
    let words: [String] = test + filled.words(around: kept)
    if command.verbose { console.report("Challenge \(challenge.word): \(ThisProgram.command(words))") }
    let mode: [String] = command.simulate ? ["--simulate"] : []
    let own: [String] =
      ["challenge", challenge.word] + program.words(around: mode + command.environmentFlags)
    let request = try TestRequest(parsing: words, origin: .challenge(own))
    return try TestEngine.runInFork(request, observer: Console(output: output))
  }
}
