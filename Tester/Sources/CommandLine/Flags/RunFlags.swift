import ArgumentParser
import EddyEventLoop
import EddyHistory
import EddyProcess
import EddyRun
import EddyStore

/// The flags of a run, with Maelstrom's names and meanings.
final class RunFlags: ParsableArguments {
  @Option(.workload) var workload: PlanArgument?
  @Option(.nodeCount) var nodeCount: PlanArgument?
  @Option(.nodes) var nodes: PlanArgument?

  @Option(
    name: [.customShort("n"), .customLong("node")],
    help: ArgumentHelp("Add a node with this name. Can be repeated.", valueName: "name"))
  var node: [String] = []

  @Option(help: ArgumentHelp("Read the node names from a file, one name per line.", valueName: "file"))
  var nodesFile: String?

  @Option(.concurrency) var concurrency: PlanArgument?
  @Option(.initTimeout) var initTimeout: PlanArgument?
  @Option(.timeLimit) var timeLimit: PlanArgument?
  @Option(.rate) var rate: PlanArgument?
  @Option(.latency) var latency: PlanArgument?
  @Option(.latencyDistribution) var latencyDist: PlanArgument?
  @Option(.deliveryOrder) var receivers: PlanArgument?
  @Option(.capacity, without: "no limit") var capacity: PlanArgument?
  @Option(.bandwidth, without: "no limit") var bandwidth: PlanArgument?
  @Flag(name: .customLong(PlanOption.staleSeqKV.name), help: ArgumentHelp(PlanOption.staleSeqKV.help))
  var staleSeqKv = false
  @Option(.topology) var topology: PlanArgument?
  @Option(.nemesis) var nemesis: PlanArgument?
  @Option(.nemesisTarget) var nemesisTarget: PlanArgument?
  @Option(.nemesisInterval) var nemesisInterval: PlanArgument?
  @Option(.partitions) var partitions: PlanArgument?
  @Option(repeated: .fault) var fault: [PlanArgument] = []
  @Flag(help: ArgumentHelp(PlanOption.noHeal.help)) var noHeal = false
  @Option(.idle, without: "no pauses") var idle: PlanArgument?
  @Option(.readOnlyNodes) var readOnlyNodes: PlanArgument?
  @Option(.availability, without: "not checked") var availability: PlanArgument?
  @Option(.liveness) var liveness: PlanArgument?
  @Option(.kafkaStart) var kafkaStart: PlanArgument?
  @Option(.keyCount, without: "depends on the workload") var keyCount: PlanArgument?
  @Option(.valueSize, without: "all values are short") var valueSize: PlanArgument?
  @Option(.maxLine, without: "64 MiB") var maxLine: PlanArgument?
  @Option(.maxTxnLength) var maxTxnLength: PlanArgument?
  @Option(.maxWritesPerKey) var maxWritesPerKey: PlanArgument?

  @Flag(help: ArgumentHelp(PlanOption.uniqueValues.help)) var uniqueValues = false
  @Flag(help: ArgumentHelp(PlanOption.finalReads.help)) var finalReads = false
  @Flag(help: ArgumentHelp(PlanOption.challengeRules.help)) var challengeRules = false

  @Option(.raft) var raft: PlanArgument?
  @Option(.electionTimeout, without: "300 with --raft") var electionTimeout: PlanArgument?
  @Option(.snapshotEntries) var snapshotEntries: PlanArgument?
  @Flag(help: ArgumentHelp(PlanOption.clientRetries.help)) var clientRetries = false
  @Option(.retryNode) var retryNode: PlanArgument?
  @Flag(help: ArgumentHelp(PlanOption.noServices.help)) var noServices = false

  @Option(
    .consistencyModels,
    without: "strict-serializable; for the built-in txn-rw-register nodes: read-atomic")
  var consistencyModels: PlanArgument?

  @Option(.seed, without: "0 for 'eddy simulate', random for 'eddy test'") var seed: PlanArgument?

  @Flag(help: "Also write history.edn and results.edn for Jepsen's tools.")
  var edn = false

  func validate() throws { _ = try plan() }

  /// The texts of the given flags by the options' names. The names of nodes from the three flags are joined,
  /// as in Jepsen.
  func texts() throws -> [String: String] {
    var texts = PlanArgument.texts(of: self)
    let names = try namesFromFile() + [texts[PlanOption.nodes.name]].compactMap(\.self) + node
    // The option's own check would blame --nodes, which may not have been given.
    var seen: Set<Substring> = []
    for name in names.flatMap({ $0.split(separator: ",") })
    where names.count > 1 && !seen.insert(name).inserted {
      throw ValidationError("the node name \(name) is given twice")
    }
    if !names.isEmpty { texts[PlanOption.nodes.name] = names.joined(separator: ",") }
    return texts
  }

  /// The plan that these flags define.
  func plan() throws -> SimulationPlan {
    let texts = try texts()
    do throws(OptionError) {
      return try SimulationPlan(texts)
    } catch {
      throw ValidationError("\(error)")
    }
  }

  /// The maximum length of a file of nodes' names, in bytes.
  private static let nodesFileLimit = 1 << 20

  private func namesFromFile() throws -> [String] {
    guard let nodesFile else { return [] }
    let text: String
    do {
      text = String(
        decoding: try FileSystem.contents(of: nodesFile, limit: Self.nodesFileLimit), as: UTF8.self)
    } catch {
      throw ValidationError("--nodes-file: cannot read \(nodesFile): \(error)")
    }
    let names = text.split(whereSeparator: \.isWhitespace).map(String.init)
    if names.isEmpty { throw ValidationError("--nodes-file: \(nodesFile) contains no node names") }
    return names
  }
}

/// The text given for an option of ``PlanOption/all``; the option accepts it.
struct PlanArgument: Sendable {
  let name: String
  let text: String

  /// The texts given for the flags that are options, by name.
  ///
  /// It uses reflection, because a list of the flags would duplicate the table.
  static func texts(of flags: Any) -> [String: String] {
    var texts: [String: String] = [:]
    for child in Mirror(reflecting: flags).children {
      if let argument = (child.value as? Option<PlanArgument?>)?.wrappedValue {
        texts[argument.name] = argument.text
      } else if let arguments = (child.value as? Option<[PlanArgument]>)?.wrappedValue,
        let first = arguments.first,
        let option = PlanOption.all.first(where: { $0.name == first.name })
      {
        texts[option.name] = arguments.map(\.text).joined(separator: option.separator)
      } else if (child.value as? Flag<Bool>)?.wrappedValue == true,
        let option = PlanOption.all.first(where: { $0.isSwitch && $0.propertyName == child.label })
      {
        texts[option.name] = option.choices[0]
      }
    }
    return texts
  }
}

extension PlanOption {
  /// The name of the property that holds the flag, such as `_finalReads`.
  fileprivate var propertyName: String {
    name.split(separator: "-").reduce("_") {
      $0 + ($0 == "_" ? "\($1)" : $1.prefix(1).uppercased() + $1.dropFirst())
    }
  }
}

extension Option<PlanArgument?> {
  /// Creates the flag of an option.
  ///
  /// It takes the next word unconditionally, so that `--rate -3` is refused with a reason.
  ///
  /// - Parameter standard: The default in words, if it is not the option's own.
  init(_ option: PlanOption, without standard: String? = nil) {
    let short = option.short.map { [NameSpecification.Element.customShort($0)] } ?? []
    self.init(
      option, NameSpecification(short + [.customLong(option.name)]),
      help: ArgumentHelp(option.explanation(standard), valueName: option.valueName))
  }

  private init(_ option: PlanOption, _ name: NameSpecification, help: ArgumentHelp) {
    self.init(
      name: name, parsing: .unconditional, help: help,
      completion: option.choices.isEmpty ? nil : .list(option.choices),
      transform: { text in
        try option.check(text)
        return PlanArgument(name: option.name, text: text)
      })
  }
}

extension Option<[PlanArgument]> {
  /// Creates the flag of an option that can be given several times.
  init(wrappedValue: [PlanArgument], repeated option: PlanOption) {
    self.init(
      wrappedValue: wrappedValue, name: .customLong(option.name), parsing: .unconditionalSingleValue,
      help: ArgumentHelp(option.explanation(nil), valueName: option.valueName),
      transform: { text in
        try option.check(text)
        return PlanArgument(name: option.name, text: text)
      })
  }
}

extension PlanOption {
  /// The text for the help: the option's sentence, its choices and its default.
  fileprivate func explanation(_ words: String?) -> String {
    var notes: [String] = []
    if !choices.isEmpty { notes.append("values: \(choices.joined(separator: ", "))") }
    if let standard = words ?? standard { notes.append("default: \(standard)") }
    if let selfDrivenNote { notes.append(selfDrivenNote) }
    return help + (notes.isEmpty ? "" : " (\(notes.joined(separator: "; ")))")
  }
}

/// The flag for several runs, one after the other.
struct RepetitionFlags: ParsableArguments {
  @Option(
    parsing: .unconditional,
    help: ArgumentHelp(
      """
      Run the test this many times with consecutive seeds. Stops at the first run that is not Valid. \
      (default: 1)
      """,
      valueName: "number"), transform: FlagValue.positive)
  var testCount = 1
}
