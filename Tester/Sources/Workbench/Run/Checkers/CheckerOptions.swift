import EddyHistory
package import EddyWire

/// The checker that `--check` selects, and its parameters.
package struct CheckerOptions: Sendable, Equatable {
  /// Its name in ``CheckerRegistry``; nil if no such checker is selected.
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
  /// The options of ``CheckerOptions``. Files and commands have only those that are given.
  package static let ofCheckers = [
    check, initialValue, initialValues, total, initialBalances, negativeBalances, freshReads, leaseDuration,
    fifo,
  ]

  package static let check = PlanOption(
    "check", \.options.check.name, .optional(.checker), onlySimulated: true,
    help: "The checker for operations that your programs record. Each is an eddy_operation line of JSON.")

  package static let initialValue = PlanOption(
    "initial-value", \.options.check.initialValue, .optional(.json), onlySimulated: true,
    help: "The initial value of every register or string, as JSON. Examples: 0, '\"text\"'.")

  package static let initialValues = PlanOption(
    "initial-values", \.options.check.initialValues, .optional(.valuesByKey), onlySimulated: true,
    help: """
      The initial values of individual keys, as JSON. Examples: '{"x": 1, "y": 2}', '[[1, 10], [2, 20]]'.
      """)

  package static let total = PlanOption(
    "total", \.options.check.total, .optional(.integer(-(1 << 62)...(1 << 62))), onlySimulated: true,
    help: "The expected sum of all balances, for --check bank.")

  package static let initialBalances = PlanOption(
    "initial-balances", \.options.check.initialBalances, .optional(.json), onlySimulated: true,
    help:
      """
      The initial balances for --check bank, as JSON. Give one number for all accounts, or the balances in \
      the format that a read returns.
      """)

  package static let negativeBalances = PlanOption(
    switch: "negative-balances", \.options.check.allowsNegativeBalances,
    help: "Allow negative balances in --check bank.")

  package static let freshReads = PlanOption(
    switch: "fresh-reads", \.options.check.demandsFreshReads,
    help: "Treat stale reads as failures in --check bank and --check counter.")

  package static let leaseDuration = PlanOption(
    "lease-duration", \.options.check.leaseDuration, .optional(.seconds), onlySimulated: true,
    help: "The default lease duration for --check lease, in seconds.")

  package static let fifo = PlanOption(
    switch: "fifo", \.options.check.demandsOrder,
    help: "Require a queue to deliver messages in FIFO order.")
}

extension OptionFormat<String> {
  /// The name of a checker.
  fileprivate static var checker: Self {
    Self(
      valueName: "checker", choices: CheckerRegistry.names,
      parse: { (text) throws(OptionError) in
        guard let entry = CheckerRegistry.entry(named: text) else {
          throw OptionError("must be one of \(CheckerRegistry.names.joined(separator: ", "))")
        }
        return entry.name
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
          throw OptionError(
            "must be JSON, such as 0 or '\"text\"' (in a shell, a string needs both kinds of quotes)")
        }
        return CanonicalJSON(value).json
      }, print: { $0.description })
  }

  fileprivate static var valuesByKey: Self {
    var format = json
    format.parse = { [parse = format.parse] (text) throws(OptionError) in
      guard let value = try? parse(text), InitialValues.pairs(of: value) != nil else {
        throw OptionError(
          "must be a JSON object that maps keys to values, or a JSON list of [key, value] pairs")
      }
      return value
    }
    return format
  }
}
