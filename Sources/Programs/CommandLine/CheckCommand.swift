import ArgumentParser
import EddyCheckers
import EddyEventLoop
import EddyHistory
import EddyNetwork
import EddyNode
import EddyProcess
import EddyReport
import EddyRun
import EddySimulation
import EddyStore

/// Checks a stored history.
struct CheckCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "check",
    abstract: "Checks a stored history again.",
    discussion: """
      PATH is the directory of a run, Eddy's or Maelstrom's, or a history file: JSON lines or EDN, compressed \
      by gzip or not. It may also be a run's name in the store, or a workload for its latest run. A truncated history \
      is checked as far as it goes; what nodes lack at its end makes it unknown. The exit codes are those of 'eddy test'.

      A run of Maelstrom's is judged by the options in its jepsen.log. A history that another program recorded is \
      judged by the workload's checker alone: a function that never succeeded is only remarked on.

      Files with eddy_operation lines, from whatever ran the test, are judged by the judge that --check names. Several \
      files, or a folder of *.jsonl, make one history if their lines have a time.

      The page is written into the run's own directory if Eddy wrote that, or else into a new directory of the store.

        eddy check latest           the latest run
        eddy check broadcast        the latest run of a workload
        eddy check history.edn -w broadcast
        eddy check sdk.jsonl --check lin-kv --initial-value 0
      """)

  @Argument(
    help: "The run: its directory, its name in the store, or a workload; or a history file.",
    transform: FlagValue.path)
  var path: String

  @Argument(
    help: ArgumentHelp("Further files with eddy_operation lines.", valueName: "file"),
    transform: FlagValue.path)
  var others: [String] = []

  /// The following flags override the run's own options.
  @Option(.workload, without: "the one that the run's options or the path name")
  var workload: PlanArgument?

  @Option(.consistencyModels, without: "those of the run, or else strict-serializable")
  var consistencyModels: PlanArgument?

  @Option(.availability, without: "the run's")
  var availability: PlanArgument?

  @OptionGroup var judge: JudgeFlags
  @OptionGroup var reports: ReportFlags

  @Option(
    help: ArgumentHelp("Where the page and the results go.", valueName: "directory"),
    transform: FlagValue.path)
  var output: String?

  @Option(
    help: ArgumentHelp(
      "The store that the run is in, and that a new directory is made in (default: store).",
      valueName: "directory"), transform: FlagValue.path)
  var store = "store"

  @Flag(help: "Write history.edn and results.edn too, which Jepsen's tools read.")
  var edn = false

  mutating func run() throws {
    let console = Console()
    path = try location()
    let stored = try StoredRun(path: path, and: others)
    let ednFiles = edn ? [("history.edn", OutputFormat.edn), ("results.edn", .edn)] : []
    for (name, format) in [("index.html", .page), ("results.json", .results)] + ednFiles {
      if let output { try format.checkReplaceable("\(output)/\(name)", flag: "--output") }
    }
    try reports.prepare(sparing: [path] + others)
    for warning in stored.warnings { console.print("Warning: \(warning).") }
    let options = try options(stored)
    guard let checker = WorkloadRegistry.checker(options) else {
      throw ValidationError(
        "\(path) is a history of \(options.workload), which eddy cannot check. It can check "
          + WorkloadRegistry.names.joined(separator: ", "))
    }
    if consistencyModels != nil {
      for warning in PlanOption.warnings(on: [.consistencyModels], in: SimulationPlan(options)) {
        console.print("Warning: \(warning)")
      }
    }
    let history = stored.recording.history
    try refuseOtherWorkloads(options.workload, history)
    guard options.isSelfDriven || history.clientEntries.contains(where: { _ in true }) else {
      let reason = stored.interruption.map { "The run broke off: \($0)" } ?? ""
      console.report(
        "Unknown: \(path) has no operations of clients, so that there is nothing to check. \(reason)")
      throw ExitCode(.unknown)
    }
    let results = stored.recalling(in: results(of: stored, options, checker))
    // The verdict does not depend on files: the run may be another user's, or the disk full.
    report(results, of: stored, console)
    if let own = stored.ownDirectory, !changesFiles, isKnown(results, of: stored) {
      // The page of the run itself has more: which faults its anomalies need.
      console.report("Page: \(own)/index.html")
      throw ExitCode(results.validity)
    }
    do throws(StoreError) {
      let directory = try write(results, of: stored, options)
      console.report("Page: \(directory.path)/index.html")
      console.updateIndex(of: store)
    } catch {
      console.report(
        "The files of this check are not complete: \(error). Name another directory with --output.")
    }
    throw ExitCode(results.validity)
  }

  private func report(_ results: Results, of stored: StoredRun, _ console: Console) {
    let notes = stored.recording.testRecord.remarks(nodes: stored.isOfLines ? [] : stored.recording.nodes)
    console.report(String(results.consoleText(notes: notes).dropLast()))
    if stored.isMaelstroms, let verdict = stored.verdict, verdict != results.validity.json {
      console.report("Note: Maelstrom's own verdict on this run is \(verdict).")
    }
    let seed = stored.options[PlanOption.seed.name]?.text.flatMap { UInt64($0) } ?? 0
    reports.write(results, seed: seed, command: command(of: stored), console)
  }

  private func results(
    of stored: StoredRun, _ options: TestOptions, _ checker: any Checker
  ) -> Results {
    let recording = stored.recording
    let nodes = stored.isOfLines ? [] : recording.nodes
    var stats = StatsChecker()
    stats.demandsSuccess = stored.ownDirectory != nil || stored.isMaelstroms
    stats.latency = options.latency.mean
    let results =
      options.isSelfDriven
      ? Results(
        selfDriven: recording.history, record: recording.testRecord, nodes: nodes,
        evidence: recording.evidence, network: stored.network,
        availability: options.availability, checker: checker)
      : Results(
        history: recording.history, network: stored.network, availability: options.availability,
        workload: checker, stats: stats
      ).including(recording.testRecord, nodes: nodes, evidence: recording.evidence, recording.history)
    let history = stored.recording.history
    // A run that was judged has come to its end, but its history may have been cut since.
    let isWhole =
      stored.verdict != nil && (stored.isMaelstroms || history.last(where: \.isClient)?.isFinal == true)
    let isCut = !isWhole && !WorkloadRegistry.functions(of: options.workload).isEmpty && history.endsEarly
    return (stored.interruption.map(results.ofInterruptedRun) ?? (isCut ? results.ofCutHistory : results))
      .explained(by: stored.recording)
  }

  /// Whether the flags ask for other files than the run has.
  private var changesFiles: Bool {
    output != nil || edn || workload != nil || consistencyModels != nil || availability != nil
      || !judge.texts.isEmpty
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
    let isDirectory = exists("\(path)/.")
    if exists(path), !isDirectory { return path }
    do throws(StoredRunError) {
      return try RunName.directory(of: path, in: store)
    } catch {
      // An error of the path is reported when it is read.
      if isDirectory || path.contains("/") { return path }
      throw error
    }
  }

  private func exists(_ path: String) -> Bool { (try? FileSystem.realPath(path)) != nil }

  /// Writes the results and the page. Returns their directory.
  private func write(
    _ results: Results, of stored: StoredRun, _ options: TestOptions
  ) throws(StoreError) -> RunDirectory {
    let directory = try directory(stored, options)
    if let cause = stored.interruption, case .object(var json) = results.json {
      // The next check must know it too.
      json["failure"] = .string(cause)
      try directory.write(JSONValue.object(json).prettyPrinted + "\n", to: "results.json")
    } else {
      try directory.write(results)
    }
    if edn { try directory.writeEDN(stored.recording.history, results) }
    try directory.write(
      Report(
        stored.recording, results: results, options: described(stored, options), command: command(of: stored))
    )
    return directory
  }

  /// The command that repeats the run, or else this check.
  private func command(of stored: StoredRun) -> String {
    if case .string(let replay)? = stored.options["replay"] { return replay }
    return ThisProgram.command(ThisProgram.arguments)
  }

  /// The options that affect the verdict: those given by flags, or else the run's.
  private func options(_ stored: StoredRun) throws -> TestOptions {
    let judgeName = try judgeName(stored)
    let isSelfDriven = judgeName != nil || stored.isOfLines
    guard let workload = isSelfDriven ? TestOptions.selfDriven : workload?.text ?? stored.workload else {
      throw ValidationError(
        "--workload is required, or --check: nothing in \(path) names the workload" + fitting(stored))
    }
    try judge.refuseOthers(than: judgeName)
    let nodes = stored.recording.nodes
    do throws(OptionError) {
      // Only the options that affect the verdict are read; the others may be Maelstrom's.
      let deciding =
        [
          PlanOption.consistencyModels, .availability, .latency,
        ].map(\.name) + PlanOption.ofJudges.map(\.name)
      var plan = try SimulationPlan(
        json: JSONObject(stored.options.filter { deciding.contains($0.key) }.map { ($0.key, $0.value) }))
      try plan.apply(PlanArgument.texts(of: self))
      try plan.apply(
        judge.texts.merging(judgeName.map { [PlanOption.judge.name: $0] } ?? [:]) { _, name in name })
      plan.options.workload = workload
      plan.options.nodes = nodes.isEmpty ? ["n0"] : nodes
      plan.options.concurrency = stored.recording.concurrency
      return plan.options
    } catch {
      throw ValidationError("\(path): \(error)")
    }
  }

  /// The judge that flags or the run name; nil if the history is a workload's, or if no operation is judged.
  private func judgeName(_ stored: StoredRun) throws -> String? {
    if let check = judge.check {
      guard workload == nil else {
        throw ValidationError("--check and --workload both name the judge: leave one out")
      }
      return check.text
    }
    guard stored.isOfLines || stored.workload == TestOptions.selfDriven else {
      return judge.texts.isEmpty ? nil : workload?.text ?? stored.workload
    }
    if let name = workload?.text ?? stored.options[PlanOption.judge.name]?.text { return name }
    guard stored.isOfLines, !stored.recording.history.isEmpty else { return nil }
    throw ValidationError("--check is required: nothing in \(path) names the judge" + fitting(stored))
  }

  /// A sentence on the judges that know the history's functions, after a full stop; empty if there are none.
  private func fitting(_ stored: StoredRun) -> String {
    let functions = stored.recording.history.clientFunctions
    let names = functions.isEmpty ? [] : JudgeRegistry.names(knowing: functions)
    return names.isEmpty ? "" : ". Its functions are those of \(names.enumerated(limit: 8))"
  }

  /// Refuses a history with operations of another workload. A checker would ignore them or misread their
  /// values.
  private func refuseOtherWorkloads(_ workload: String, _ history: History) throws {
    let known = WorkloadRegistry.functions(of: workload)
    // A program's own workload does not say.
    guard !known.isEmpty else { return }
    let others = history.clientFunctions.subtracting(known)
    guard others.isEmpty else {
      throw ValidationError(
        "\(path) is not a history of \(workload): it has \(others.sorted().prefix(8).joined(separator: ", ")); "
          + "the operations of \(workload) are \(known.joined(separator: ", "))")
    }
    // Both workloads of transactions have one function, txn.
    let writes = [TxnRWRegisterWorkload.name: "append", TxnListAppendWorkload.name: "w"]
    if let other = writes[workload], history.hasMicroOperation(other) {
      throw ValidationError(
        "\(path) is not a history of \(workload): its transactions have the micro-operation \(other), "
          + "as those of \(writes.keys.sorted().first { $0 != workload } ?? "") have")
    }
  }

  private func directory(
    _ stored: StoredRun, _ options: TestOptions
  ) throws(StoreError) -> RunDirectory {
    if let output { return try RunDirectory(at: output) }
    if let own = stored.ownDirectory { return try RunDirectory(at: own) }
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
    for option in PlanOption.ofJudges { described[option.name] = option.json(SimulationPlan(options)) }
    described["consistency-models"] = .array(options.consistencyModels.map { .string($0.rawValue) })
    return described
  }
}
