import EddyHistory
package import EddyWire

/// The judge of a history of one's own, and its parameters.
package struct JudgeOptions: Sendable, Equatable {
  /// Its name in ``JudgeRegistry``; nil if operations are not judged.
  package var name: String?
  package var initialValue: RawJSON?
  /// An object or a list of pairs.
  package var initialValues: RawJSON?
  /// The sum of a bank's balances.
  package var total: Int?
  package var initialBalances: RawJSON?
  package var allowsNegativeBalances = false
  package var demandsFreshReads = false
  package var leaseDuration: Duration?
  /// Whether a queue must keep the order of its messages.
  package var demandsOrder = false

  package init() {}

  var initial: InitialValues { InitialValues(common: initialValue, byKey: initialValues) }
}

extension PlanOption {
  /// The options of ``JudgeOptions``. Files and commands have only those that are given.
  package static let ofJudges = [
    judge, initialValue, initialValues, total, initialBalances, negativeBalances, freshReads, leaseDuration,
    fifo,
  ]

  package static let judge = PlanOption(
    "check", \.options.judge.name, .optional(.judge), onlySimulated: true,
    help: "The judge of the operations that programs write as eddy_operation lines.")

  package static let initialValue = PlanOption(
    "initial-value", \.options.judge.initialValue, .optional(.json), onlySimulated: true,
    help: "What each register or string holds at the beginning, in JSON: 0, or '\"text\"'.")

  package static let initialValues = PlanOption(
    "initial-values", \.options.judge.initialValues, .optional(.valuesByKey), onlySimulated: true,
    help: "The same for single keys, in JSON: '{\"x\": 1, \"y\": 2}', or '[[1, 10], [2, 20]]'.")

  package static let total = PlanOption(
    "total", \.options.judge.total, .optional(.integer(-(1 << 62)...(1 << 62))), onlySimulated: true,
    help: "The sum of all balances of a bank.")

  package static let initialBalances = PlanOption(
    "initial-balances", \.options.judge.initialBalances, .optional(.json), onlySimulated: true,
    help:
      "A bank's balances at the beginning, in JSON: as a read returns them, or one number for each account.")

  package static let negativeBalances = PlanOption(
    switch: "negative-balances", \.options.judge.allowsNegativeBalances,
    help: "Allow a bank's balances to be negative.")

  package static let freshReads = PlanOption(
    switch: "fresh-reads", \.options.judge.demandsFreshReads,
    help: "Demand that a read of a bank has every transfer that ended before it began.")

  package static let leaseDuration = PlanOption(
    "lease-duration", \.options.judge.leaseDuration, .optional(.seconds), onlySimulated: true,
    help: "How long a lease lasts whose operations do not say it, in seconds.")

  package static let fifo = PlanOption(
    switch: "fifo", \.options.judge.demandsOrder,
    help: "Demand that a queue delivers messages in the order in which they were enqueued.")

  private init(
    switch name: String, _ path: any WritableKeyPath<SimulationPlan, Bool> & Sendable, help: String
  ) {
    let presence = OptionFormat<Bool>.word("yes")
    self.init(
      name, presence, standard: nil, isAlwaysWritten: false, isSwitch: true, help: help,
      reader: { (text, plan) throws(OptionError) in plan[keyPath: path] = try presence.parse(text) },
      writer: { presence.print($0[keyPath: path]) })
  }
}

extension OptionFormat<String> {
  /// The name of a judge.
  fileprivate static var judge: Self {
    Self(
      valueName: "judge", choices: JudgeRegistry.names,
      parse: { (text) throws(OptionError) in
        guard let judge = JudgeRegistry.judge(named: text) else {
          throw OptionError("must be one of \(JudgeRegistry.names.joined(separator: ", "))")
        }
        return judge.name
      }, print: { $0 })
  }
}

extension OptionFormat<RawJSON> {
  /// Any value.
  fileprivate static var json: Self {
    Self(
      valueName: "json",
      parse: { (text) throws(OptionError) in
        guard let value = try? RawJSON(parsing: text) else {
          throw OptionError("must be JSON, such as 0, or '\"text\"' with both kinds of quotes in a shell")
        }
        return CanonicalJSON(value).json
      }, print: { $0.description })
  }

  fileprivate static var valuesByKey: Self {
    var format = json
    format.parse = { [parse = format.parse] (text) throws(OptionError) in
      guard let value = try? parse(text), InitialValues.pairs(of: value) != nil else {
        throw OptionError("must be JSON: an object from keys to values, or a list of [key, value]")
      }
      return value
    }
    return format
  }
}
