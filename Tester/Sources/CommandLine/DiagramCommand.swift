import ArgumentParser
import EddyEngine
import EddyEventLoop
import EddyHistory
import EddyNetwork
import EddyProcess
import EddyReport
import EddyStore
import EddyTiming

/// Draws the Lamport diagram of a stored run.
struct DiagramCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "diagram",
    abstract: "Draw a run's messages as a Lamport diagram.",
    discussion: """
      By default, the diagram shows the messages around the first anomaly of an invalid run, the end of an \
      aborted run, one value of a broadcast without faults, or else the start. Select another part with \
      --around, --from or --to.

        eddy diagram latest
        eddy diagram latest --from 2 --to 3 --nodes n0,n1
        eddy diagram latest --format mermaid -o -
        eddy diagram latest --format perfetto
      """)

  @Argument(
    help: ArgumentHelp(
      "The path or name of a stored run. A workload's name selects its latest run.",
      valueName: "run"))
  var name: String

  @Option(
    help: ArgumentHelp("The results directory. (default: store)", valueName: "directory"),
    transform: FlagValue.path)
  var store: String = ResultsDirectory.standard

  @Option(
    help: ArgumentHelp(
      """
      The output format. svg is an image. mermaid is a sequence diagram for Markdown (Mermaid renders at \
      most \(MermaidDiagram.largestText) characters). perfetto is a Chrome trace for ui.perfetto.dev, and \
      covers the whole run by default.
      """))
  var format = DiagramFormat.svg

  @Option(
    parsing: .unconditional,
    help: ArgumentHelp(
      """
      Draw the causes and effects of these operations. Takes indices in history.jsonl, separated by commas. \
      Their messages are drawn even beyond --limit.
      """, valueName: "indices"), transform: FlagValue.indices)
  var around: [Int]?

  @Option(
    parsing: .unconditional,
    help: ArgumentHelp("Start the diagram at this time, in seconds.", valueName: "seconds"),
    transform: FlagValue.seconds)
  var from: Double?

  @Option(
    parsing: .unconditional,
    help: ArgumentHelp("End the diagram at this time, in seconds.", valueName: "seconds"),
    transform: FlagValue.seconds)
  var to: Double?

  @Option(
    help: ArgumentHelp(
      "Draw only these nodes and their clients. Separate node names with commas. (default: all)",
      valueName: "names"),
    transform: FlagValue.names)
  var nodes: [String]?

  @Option(
    help: ArgumentHelp(
      "Draw only messages of these types. Separate message types with commas. (default: all)",
      valueName: "names"),
    transform: FlagValue.names)
  var types: [String]?

  @Option(
    parsing: .unconditional,
    help: ArgumentHelp(
      """
      Draw at most this many messages. For svg, the default is \(DiagramFilter.excerptLimit), or \
      \(DiagramFilter.defaultLimit) with --around, --from, --to, --nodes or --types. It is \
      \(MermaidDiagram.defaultLimit) for mermaid and \(TraceEventFile.defaultLimit) for perfetto.
      """,
      valueName: "number"),
    transform: FlagValue.positive)
  var limit: Int?

  @Option(
    name: [.short, .long],
    help: """
      The file to write, or - for standard output. By default, Eddy writes messages.svg, messages.mmd or \
      trace.json in the run's directory.
      """, transform: FlagValue.path)
  var output: String?

  /// Whether the diagram goes to standard output, so that remarks go to standard error.
  private var isPiped: Bool { output == "-" }

  func validate() throws {
    if let from, let to, from > to { throw ValidationError("--from must not be later than --to") }
    guard let output, !isPiped else { return }
    let name = output.lowercased()
    if format == .svg, !name.hasSuffix(format.fileExtension) {
      throw ValidationError(
        "--output: \(output) must end in .svg, because the format is svg")
    }
    for other in DiagramFormat.allCases where other != format && name.hasSuffix(other.fileExtension) {
      throw ValidationError(
        """
        --output: \(output) has the extension for --format \(other.rawValue), but the format is \
        \(format.rawValue)
        """
      )
    }
  }

  func run() throws {
    let directory = try RunName.directory(of: name, in: store)
    let stored = try StoredRun(directory: directory)
    let export = format.export(stored.recording, filter: try filter(stored))
    let path = output ?? "\(directory)/\(format.fileName)"
    if !isPiped { try format.outputFormat.checkReplaceable(path, flag: "--output") }
    do throws(Errno) {
      try write(export.text, to: path)
    } catch {
      throw FileProblem("cannot write \(path): \(error)")
    }
    var remarks = ["\(isPiped ? "standard output" : path): \(export.messageCount.counted("message"))"]
    remarks += (stored.recording.notes + export.notes).map { "  \($0)" }
    remarks += export.omissions.map { "  not shown: \($0)" }
    let console = Console()
    for remark in remarks {
      if isPiped { console.print(remark) } else { console.report(remark) }
    }
  }

  private func write(_ text: String, to path: String) throws(Errno) {
    guard isPiped else { return try FileSystem.open(path, for: .replace).writeMasked(text) }
    do throws(Errno) {
      try Descriptor(duplicating: 1).writeMasked(text)
    } catch .brokenPipe {
      // The reader has seen enough, as in `eddy diagram … -o - | head`.
    }
  }

  private func filter(_ run: StoredRun) throws -> DiagramFilter {
    let recording = run.recording
    for name in nodes ?? [] where !recording.nodes.contains(name) {
      let known = recording.nodes.joined(separator: ", ")
      throw ValidationError("--nodes: the run has no node \(name). Nodes: \(known)")
    }
    let types = Set(recording.messages.map(\.type)).sorted()
    for name in self.types ?? [] where !types.contains(name) {
      let known = types.joined(separator: ", ")
      throw ValidationError("--types: the run has no message of type \(name). Message types: \(known)")
    }
    for index in around ?? [] where !recording.history.indices.contains(index) {
      throw ValidationError("--around: the history has no entry \(index)")
    }
    let isWhole = [around == nil, from == nil, to == nil, nodes == nil, self.types == nil].allSatisfy(\.self)
    let isNarrowed = around != nil || from != nil || to != nil || format == .perfetto
    if isWhole, limit == nil, format == .svg, run.proof == nil, let route = DiagramFilter.route(in: recording)
    {
      return route
    }
    var filter = (isNarrowed ? nil : run.proof) ?? DiagramFilter(around: around ?? [])
    // Whoever chooses what to draw wants more than the proof.
    filter.isNarrow = filter.isNarrow && isWhole && limit == nil
    filter.keepsEnd = !isNarrowed && run.interruption != nil
    (filter.from, filter.to) = (from.map(Self.instant), to.map(Self.instant))
    (filter.nodes, filter.types) = (nodes ?? [], self.types ?? [])
    filter.limit = limit ?? (isWhole && format == .svg ? DiagramFilter.excerptLimit : format.defaultLimit)
    return filter
  }

  private static func instant(_ seconds: Double) -> Instant {
    Instant(nanoseconds: Int((seconds * 1e9).rounded()))
  }
}
