import EddyHistory
package import EddyWire

/// An option of a run: its flag on the command line, its key in `options.json`, and how it reads its value
/// into a plan and writes it from one.
///
/// ``all`` is the table of all options. Checks and help on the command line, the files and the command that repeats a
/// run are derived from it. A new option also needs a property among the flags of `eddy`.
package struct PlanOption: Sendable {
  /// The flag without its dashes, such as `latency-dist`. Also the key in `options.json`.
  package let name: String
  /// The flag's letter; nil if it has none.
  package let short: Character?
  /// The help text. Its first sentence has at most 70 characters and can stand alone in a short help.
  package let help: String
  /// A word for the value in the usage line, such as `seconds`.
  package let valueName: String
  /// The allowed words; empty if other values are allowed.
  package let choices: [String]
  /// The text of the default value; nil if it has none.
  package let standard: String?
  /// The workloads that the option affects; nil for all.
  package let workloads: [String]?
  /// The kinds of target that the option affects.
  package internal(set) var scope = OptionScope.all
  /// Whether the flag stands alone on a command line, without its value, which is always the same.
  package let isSwitch: Bool
  /// The option that this one abbreviates. An abbreviation is not written into files.
  let abbreviated: String?
  /// Whether the option is written into files even if it has its default value.
  let isAlwaysWritten: Bool
  /// Whether commands contain the option even if it has its default value, because `eddy test` and `eddy
  /// simulate` have different defaults or because it names what is run.
  let isAlwaysTyped: Bool
  private let notation: OptionNotation
  private let reader: @Sendable (String, inout SimulationPlan) throws(OptionError) -> Void
  private let writer: @Sendable (SimulationPlan) -> String?

  /// Creates an option whose value is a property of the plan.
  init<Value>(
    _ name: String, short: Character? = nil, _ path: any WritableKeyPath<SimulationPlan, Value> & Sendable,
    _ format: OptionFormat<Value>, workloads: [String]? = nil, onlySimulated: Bool = false,
    isAlwaysTyped: Bool = false, help: String
  ) {
    let writer: @Sendable (SimulationPlan) -> String? = { plan in format.print(plan[keyPath: path]) }
    self.init(
      name, short: short, format, standard: writer(.standard), workloads: workloads,
      isAlwaysWritten: !onlySimulated, isAlwaysTyped: isAlwaysTyped, help: help,
      reader: { (text, plan) throws(OptionError) in plan[keyPath: path] = try format.parse(text) },
      writer: writer)
  }

  /// Creates a flag without a value that turns a property of the plan on.
  init(
    switch name: String, _ path: any WritableKeyPath<SimulationPlan, Bool> & Sendable,
    workloads: [String]? = nil,
    help: String
  ) {
    self.init(
      name, Self.presence, standard: nil, workloads: workloads, isAlwaysWritten: false, isSwitch: true,
      help: help,
      reader: { (text, plan) throws(OptionError) in plan[keyPath: path] = try Self.presence.parse(text) },
      writer: { Self.presence.print($0[keyPath: path]) })
  }

  /// Creates an option with its own reader and writer.
  init<Value>(
    _ name: String, short: Character? = nil, _ format: OptionFormat<Value>, standard: String?,
    workloads: [String]? = nil, abbreviated: String? = nil, isAlwaysWritten: Bool = true,
    isAlwaysTyped: Bool = false, isSwitch: Bool = false, help: String,
    reader: @escaping @Sendable (String, inout SimulationPlan) throws(OptionError) -> Void,
    writer: @escaping @Sendable (SimulationPlan) -> String?
  ) {
    self.name = name
    self.short = short
    self.help = help
    self.standard = standard
    self.workloads = workloads
    self.abbreviated = abbreviated
    self.isAlwaysWritten = isAlwaysWritten
    self.isAlwaysTyped = isAlwaysTyped
    self.isSwitch = isSwitch
    (valueName, choices, notation) = (format.valueName, format.choices, format.notation)
    (self.reader, self.writer) = (reader, writer)
  }

  /// Sets the option of a plan to the value of `text`. Throws the reason if the text is refused.
  package func read(_ text: String, into plan: inout SimulationPlan) throws(OptionError) {
    try reader(text, &plan)
  }

  /// Checks a text. Throws the reason if it is refused.
  package func check(_ text: String) throws(OptionError) {
    guard name != Self.workload.name || text != TestOptions.selfDriven else {
      throw OptionError("must be one of \(choices.joined(separator: ", "))")
    }
    var plan = SimulationPlan.standard
    try reader(text, &plan)
  }

  /// Whether the option affects the plan's workload.
  package func matters(to plan: SimulationPlan) -> Bool { workloads?.contains(plan.options.workload) ?? true }

  /// The default in a self-driven test, if it differs from ``standard``.
  package var selfDrivenDefault: String? {
    guard standard != nil, scope.targets.contains(.compose) else { return nil }
    return text(.selfDrivenDefaults).flatMap { $0 == standard ? nil : $0 }
  }

  /// The text of a plan's value; nil if the value is that of an absent option.
  package func text(_ plan: SimulationPlan) -> String? { writer(plan) }

  /// The separator of the values of an option that is given several times.
  package var separator: String { notation.separator }

  /// The text of a value in a file.
  func text(of json: JSONValue) throws(OptionError) -> String { try notation.text(json) }

  /// The plan's value in a file; nil if the file does not contain it.
  package func json(_ plan: SimulationPlan) -> JSONValue? {
    guard abbreviated == nil, let text = text(plan), isAlwaysWritten || text != standard else { return nil }
    return notation.json(text)
  }
}

extension SimulationPlan {
  /// The plan of a run without any option: the defaults of ``TestOptions`` and, as in Jepsen, five nodes.
  static let standard = SimulationPlan(
    TestOptions(workload: WorkloadRegistry.standard, nodes: (1...5).map { "n\($0)" }))

  /// Creates a plan from the texts of options; all others have their defaults.
  ///
  /// - Parameter texts: The texts by the options' names.
  public init(_ texts: [String: String]) throws(OptionError) {
    let isSelfDriven = texts[PlanOption.workload.name] == TestOptions.selfDriven
    self = isSelfDriven ? .selfDrivenDefaults : .standard
    // The default number of Eddy's clients follows the number of nodes.
    try apply(texts.merging(isSelfDriven ? [:] : [PlanOption.concurrency.name: "1n"]) { given, _ in given })
  }

  /// Sets options from texts by the options' names. Ignores other names.
  public mutating func apply(_ texts: [String: String]) throws(OptionError) {
    for option in PlanOption.all {
      guard let text = texts[option.name] else { continue }
      do throws(OptionError) {
        try option.read(text, into: &self)
      } catch {
        throw OptionError("--\(option.name) \(error)")
      }
    }
  }

  /// The arguments of `eddy simulate` that give this plan.
  public var arguments: [String] { arguments(for: PlanOption.all) }

  private func arguments(for options: [PlanOption]) -> [String] {
    let written = options.filter { $0.text(self) != nil }
    let abbreviated = Set(written.compactMap(\.abbreviated))
    var words: [String] = []
    for option in written where !abbreviated.contains(option.name) {
      let standard = (self.options.isSelfDriven ? option.selfDrivenDefault : nil) ?? option.standard
      guard let text = option.text(self),
        text != standard || (option.isAlwaysTyped && option.matters(to: self))
      else { continue }
      words.append(option.short.map { "-\($0)" } ?? "--\(option.name)")
      if !option.isSwitch { words.append(text) }
    }
    words = target.hasServices ? programFlags + words : words + programFlags
    return nodeArguments.isEmpty ? words : words + ["--"] + nodeArguments
  }

  /// ``arguments`` without those that do not affect the run.
  package var neededArguments: [String] {
    arguments(
      for: PlanOption.all.filter { $0.mismatch(with: self) == nil && $0.missingPrerequisite(in: self) == nil }
    )
  }

  /// The command that repeats the run, quoted for a shell.
  public var command: String {
    ThisProgram.command(["simulate"] + neededArguments)
  }
}

// MARK: - Files

extension SimulationPlan {
  /// The options under the names of their flags, as in `options.json`.
  package var json: JSONObject {
    var object = JSONObject()
    for option in PlanOption.all { object[option.name] = option.json(self) }
    if !programFlags.isEmpty { object["program"] = .array(programFlags.map { .string($0) }) }
    if !nodeArguments.isEmpty { object["arguments"] = .array(nodeArguments.map { .string($0) }) }
    return object
  }

  /// Reads `options.json`. Options that are missing have their defaults; unknown members are ignored.
  package init(json: JSONObject) throws(OptionError) {
    var texts: [String: String] = [:]
    for option in PlanOption.all {
      guard let value = json[option.name] else { continue }
      do throws(OptionError) {
        texts[option.name] = try option.text(of: value)
      } catch {
        throw OptionError("\(option.name) \(error)")
      }
    }
    let words: [String] = json["program"]?.strings ?? []
    try self.init(texts)
    programFlags = words
    if words.contains("--\(PlanOption.noDisk.name)"), conditions.disks == nil { removeDisks() }
    composePath = programFlags.first.flatMap { $0.hasPrefix("-") ? nil : $0 }
    nodeArguments = json["arguments"]?.strings ?? []
  }
}

extension TestOptions {
  /// The options under the names of their flags, as in `options.json`.
  package var json: JSONObject { SimulationPlan(self).json }

  /// Reads the options of `options.json`; see ``SimulationPlan/init(json:)``.
  package init(json: JSONObject) throws(OptionError) { self = try SimulationPlan(json: json).options }
}

extension PlanOption {
  /// Numbers as `--drop` takes them, such as `0-2,5`; nil if there are none.
  package static func text(of numbers: Set<Int>) -> String? { OptionFormat.numbers.print(numbers) }
}
