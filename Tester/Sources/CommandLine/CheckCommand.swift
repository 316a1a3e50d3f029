import ArgumentParser
import EddyCheckers
import EddyEngine
import EddyEventLoop
import EddyHistory
import EddyNetwork
import EddyNode
import EddyProcess
import EddyReport
import EddyRun
import EddySimulatedRuns
import EddyStore

/// Checks a stored history.
struct CheckCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "check",
    abstract: "Check a history file or a stored run for consistency anomalies.",
    discussion: """
      The path can be a history file (JSON, EDN or CSV, optionally compressed), - for standard \
      input, the directory of an Eddy or Maelstrom run, the name of a run in the results directory, or a \
      workload name for its latest run. The exit code is 0 for Valid, 1 for Invalid and 2 for Unknown.

      For a log with eddy_operation lines, such as the output of docker compose logs, select the checker \
      with --check. If the operations have timestamps, you can pass several files or a directory, and Eddy \
      merges them.

      A Maelstrom run is checked with the options in its jepsen.log. For other tools and the history format, \
      see docs/guides/check-a-history.md.

        eddy check latest
        eddy check history.edn -w broadcast
        eddy check operations.jsonl --check lin-kv --initial-value 0
        docker compose logs | eddy check - --check mutex
      """)

  @Argument(
    help: "A history file, - for standard input, or a run's directory, name or workload.",
    transform: FlagValue.path)
  var path: String

  @Argument(
    help: ArgumentHelp("More files of the same history.", valueName: "file"),
    transform: FlagValue.path)
  var others: [String] = []

  /// The following flags override the run's own options.
  @Option(.workload, without: "the run's workload, or the workload in the path")
  var workload: PlanArgument?

  @Option(.consistencyModels, without: "the run's models, or else strict-serializable")
  var consistencyModels: PlanArgument?

  @Option(.availability, without: "the run's setting")
  var availability: PlanArgument?

  @Option(
    help: ArgumentHelp(
      "The unit of the numbers in timestamps: s, ms, us or ns. (default: detected for Unix times, otherwise s "
        + "if a number has a fraction and ns if none has)", valueName: "unit"), transform: FlagValue.timeUnit)
  var timeUnit: TimeUnit?

  @OptionGroup var checker: CheckerFlags
  @OptionGroup var reports: ReportFlags
  @Flag(help: LogFlags.verboseHelp) var verbose = false

  @Option(
    help: ArgumentHelp("Write the HTML report and results.json to this directory.", valueName: "directory"),
    transform: FlagValue.path)
  var output: String?

  @Option(
    help: ArgumentHelp(
      "The results directory, in which runs are looked up and new reports are stored. (default: store)",
      valueName: "directory"), transform: FlagValue.path)
  var store: String = ResultsDirectory.standard

  @Flag(help: "Also write history.edn and results.edn for Jepsen's tools.")
  var edn = false

  mutating func run() throws {
    let console = Console()
    path = try location()
    console.show("reading \(path)")
    defer { console.clear() }
    let stored = try StoredRun(path: path, and: others, timeUnit: timeUnit)
    console.clear()
    let ednFiles = edn ? [("history.edn", OutputFormat.edn), ("results.edn", .edn)] : []
    for (name, format) in [("index.html", .page), ("results.json", .results)] + ednFiles {
      if let output { try format.checkReplaceable("\(output)/\(name)", flag: "--output") }
    }
    try reports.files.prepare(for: typedArguments, sparing: [path] + others, console)
    for warning in stored.warningsBesideEvidence { console.print(.warning(.ignoredInput, "\(warning).")) }
    let options = try options(stored)
    guard let checker = WorkloadRegistry.checker(options) else {
      throw ValidationError(
        "\(path) is a history of \(options.workload), which Eddy cannot check. Supported workloads: "
          + WorkloadRegistry.names.joined(separator: ", "))
    }
    if consistencyModels != nil {
      for warning in PlanOption.warnings(on: [.consistencyModels], in: SimulationPlan(options)) {
        console.print(warning)
      }
    }
    let history = stored.recording.history
    try rejectOtherWorkloads(options, history)
    let needsOperations = !options.isSelfDriven && !RunPolicy(options).requiresRaftStates
    guard !needsOperations || history.clientEntries.contains(where: { _ in true }) else {
      let reason =
        stored.truncation.map { " \($0)" } ?? stored.interruption.map { " The run was aborted: \($0)" } ?? ""
      let text: String = "\(path) has no client operations, so there is nothing to check.\(reason)"
      console.report("Unknown: \(text)")
      reports.files.write(withoutVerdict: text, of: typedArguments, console)
      throw ExitCode(.unknown)
    }
    console.show("checking \(history.invocationCount.counted("operation"))")
    var results = stored.results(options, checker)
    results.replay = stored.replay
    console.clear()
    // The verdict does not depend on files: the run may be another user's, or the disk full.
    report(results, of: stored, console)
    do throws(StoreError) {
      if let own = reportDirectory(of: stored), output == nil, isKnown(results, of: stored) {
        // The page of the run itself has more: which faults its anomalies need.
        if edn, StoredFile("\(own)/results.edn") != nil {
          _ = try keepResults(in: own, before: results, console)
        }
        if edn { try RunDirectory(at: own).writeEDN(history, results) }
        console.report(ReportOutcome.written("\(own)/index.html").announce(in: store))
      } else {
        console.show("writing the HTML report")
        let directory = try write(results, of: stored, options, console)
        console.clear()
        console.updateIndex(of: store)
        console.report(ReportOutcome.written("\(directory.path)/index.html").announce(in: store))
      }
    } catch {
      console.report(
        UnwrittenFiles.error(
          .incompleteFiles,
          "the files of this check are incomplete: \(error). Choose another directory with --output."))
    }
    console.report(results.verdictLine)
    try TestVerdict(results.validity).exitUnlessValid()
  }

  private func report(_ results: Results, of stored: StoredRun, _ console: Console) {
    let notes = stored.recording.testRecord.notes(nodes: stored.isOfLines ? [] : stored.recording.nodes)
    for line in results.report(notes: notes, isVerbose: verbose) { console.report(line) }
    if stored.isMaelstroms, let verdict = stored.originalVerdict, verdict != results.validity.json {
      console.report(.note(.maelstromVerdict, "Maelstrom's verdict on this run was :valid? \(verdict)."))
    }
    let seed = stored.options[PlanOption.seed.name]?.text.flatMap { UInt64($0) } ?? 0
    var arguments = typedArguments
    if stored.options["replay"] != nil, let plan = try? SimulationPlan(json: stored.options) {
      arguments = ["simulate"] + plan.neededArguments
    }
    reports.files.write(
      RunVerdict(results), causes: results.briefCauses, warnings: results.warnings, seed: seed,
      command: ReplayCommandLine(arguments, line: stored.replay), console)
  }

  /// The run's directory; nil if the check has another history or other options than the run, so that the original report stays.
  private func reportDirectory(of stored: StoredRun) -> String? {
    others.isEmpty && stored.truncation == nil && !overridesOptions ? stored.ownDirectory : nil
  }

  /// Whether the flags change how the run is checked.
  private var overridesOptions: Bool {
    timeUnit != nil || workload != nil || consistencyModels != nil || availability != nil
      || !checker.texts.isEmpty
  }

  /// Whether the stored results say the same, and the page is there.
  private func isKnown(_ results: Results, of stored: StoredRun) -> Bool {
    guard let own = stored.ownDirectory, (try? FileSystem.length(of: "\(own)/index.html")) ?? 0 > 0 else {
      return false
    }
    // Repetitions of the run may have put another example first.
    let examples = results.anomalies.filter { !$0.operations.isEmpty }.map { $0.examples.map(\.operations) }
    return stored.verdict == results.validity.json
      && (stored.interruption != nil || examples.elementsEqual(stored.anomalies) { $0.contains($1) })
  }

  /// The path of the run or of the history: what ``path`` names as a path, or else as the name of a run.
  private func location() throws(StoredRunError) -> String {
    // An archive may have turned the link `latest` into a file.
    let isFile: Bool = FileSystem.info(of: path)?.isDirectory == false && path.pathNames.last != "latest"
    if path == ByteStream.standardInput || isFile { return path }
    do throws(StoredRunError) {
      return try RunName.directory(of: path, in: store)
    } catch {
      // An error of the path is reported when it is read.
      if exists(path) || path.contains("/") { return path }
      guard [".jsonl", ".json", ".edn", ".csv", ".log", ".gz"].contains(where: { path.hasSuffix($0) }) else {
        throw error
      }
      throw StoredRunError(
        "there is no file \(path), and no run with that name in the results directory \(store)")
    }
  }

  private func exists(_ path: String) -> Bool { (try? FileSystem.realPath(path)) != nil }

  /// Writes the results and the page. Returns their directory.
  private func write(
    _ results: Results, of stored: StoredRun, _ options: TestOptions, _ console: Console
  ) throws(StoreError) -> RunDirectory {
    let directory = try directory(stored, options)
    // An export lacks the fields that Eddy does not know, so it must not replace its own source.
    let export: String? = Paths.real("\(directory.path)/history.edn")
    let isSource: Bool =
      export != nil && stored.recording.history.source.files.contains { Paths.real($0) == export }
    let isKept: Bool = try keepResults(
      in: directory.path, and: edn && !isSource ? ["history.edn"] : [], before: results, console)
    if let cause = stored.interruption, case .object(var json) = results.json {
      // The next check must know it too.
      json["failure"] = .string(cause)
      try directory.write(JSONValue.object(json).prettyPrinted + "\n", to: "results.json")
    } else {
      try directory.write(results)
    }
    // If the new report cannot be written, the next check must not take the old one for it.
    if isKept { try? FileSystem.remove("\(directory.path)/index.html") }
    if edn, !isSource { try directory.writeEDN(stored.recording.history, nil) }
    if edn { try directory.writeEDN(results) }
    try directory.write(
      Report(
        stored.recording, results: results, options: described(stored, options), command: command(of: stored))
    )
    return directory
  }

  /// Copies the results of a run before they are replaced. Returns false if the directory has none.
  private func keepResults(
    in directory: String, and others: [String] = [], before results: Results, _ console: Console
  )
    throws(StoreError) -> Bool
  {
    guard let copy = try EarlierResults(of: directory).keep(and: others) else { return false }
    console.clear()
    func name(_ verdict: Validity) -> String {
      verdict == .valid ? "Valid" : verdict == .invalid ? "Invalid" : "Unknown"
    }
    var line: String = "Earlier results: \(copy)"
    if let json = try? ResultsReader.read(copy), let earlier = RunSummary(json).validity,
      earlier != results.validity
    {
      line += " (the verdict changed from \(name(earlier)) to \(name(results.validity)))"
    }
    console.report(line)
    return true
  }

  /// The command that repeats the run, or else this check.
  private func command(of stored: StoredRun) -> String {
    stored.replay ?? ThisProgram.command(typedArguments)
  }

  private func directory(
    _ stored: StoredRun, _ options: TestOptions
  ) throws(StoreError) -> RunDirectory {
    if let output { return try RunDirectory(at: output) }
    if let own = reportDirectory(of: stored), !edn || FileSystem.info(of: own + "/index.html") == nil {
      return try RunDirectory(at: own)
    }
    let directory = try RunDirectory(
      unlinkedIn: store, workload: options.workload, time: System.wallClockNow)
    try directory.write(stored.recording, options, checked: path)
    return directory
  }

  /// The options that the page shows: the run's, as far as they are known, and what it was checked for.
  private func described(_ stored: StoredRun, _ options: TestOptions) -> JSONObject {
    var described = stored.options
    described["workload"] = .string(options.workload)
    described["checked"] = .string(path)
    for option in PlanOption.ofCheckers { described[option.name] = option.json(SimulationPlan(options)) }
    described["consistency-models"] = .array(options.consistencyModels.map { .string($0.rawValue) })
    return described
  }
}
