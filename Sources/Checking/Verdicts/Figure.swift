public import EddyTiming

/// A picture of an anomaly as data. EddyReport draws it.
public enum Figure: Sendable {
  /// Operations on a register that no order explains.
  case registerTimeline(RegisterTimeline)
  /// A cycle of transactions: each precedes the next, and the last precedes the first.
  case cycle(TransactionCycle)
  /// A log of kafka by offset: its messages, and those that single operations saw.
  case matrix(Matrix)
}

/// A table of short texts, drawn as a picture.
public struct Matrix: Sendable {
  public enum Tone: String, Sendable {
    case plain, good, late, bad
  }

  public struct Cell: Sendable {
    public var text: String
    public var tone: Tone

    public init(_ text: String, _ tone: Tone = .plain) {
      self.text = text
      self.tone = tone
    }
  }

  public struct Row: Sendable {
    public var name: String
    /// A cell for each column; nil where the row has nothing.
    public var cells: [Cell?]

    public init(name: String, cells: [Cell?]) {
      self.name = name
      self.cells = cells
    }
  }

  public var title: String
  /// The quantity that the columns stand for, such as "offset".
  public var columnName: String
  public var columns: [String]
  public var rows: [Row]
  /// The meaning of each tone that occurs, in words.
  public var legend: [(tone: Tone, text: String)]

  public init(
    title: String, columnName: String, columns: [String], rows: [Row], legend: [(tone: Tone, text: String)]
  ) {
    self.title = title
    self.columnName = columnName
    self.columns = columns
    self.rows = rows
    self.legend = legend
  }
}

/// Operations on a register that have no legal order: one of them has no place among the others.
public struct RegisterTimeline: Sendable {
  /// An operation.
  public struct Bar: Sendable {
    /// The client process.
    public var process: Int
    /// The client as the history calls it, such as "process worker-a".
    package var clientName: String
    /// The node that the client talks to, if known.
    public var node: String?
    /// The index of the invocation in the history.
    public var invocation: Int
    /// The index of the completion in the history; nil if the outcome is unknown.
    public var completion: Int?
    /// The time of the invocation.
    public var start: Instant
    /// The time of the completion; nil if the outcome is unknown.
    public var end: Instant?
    /// The function and its values, such as `w 2` for a write, `r 2` for a read, `1→2` for a compare-and-set.
    public var label: String
    /// The operation's place in the order found, from 1; nil if it has none.
    public var place: Int?
    /// The register's value after the operation; nil if it has no place.
    public var value: String?

    package init(
      process: Int, node: String?, invocation: Int, completion: Int?, start: Instant, end: Instant?,
      label: String, place: Int?, value: String?
    ) {
      self.process = process
      clientName = "process \(process)"
      self.node = node
      self.invocation = invocation
      self.completion = completion
      self.start = start
      self.end = end
      self.label = label
      self.place = place
      self.value = value
    }
  }

  /// The register's name, such as `key 3`.
  public var name: String
  /// The operations shown, in the order of their invocations.
  public var bars: [Bar]
  /// The index in ``bars`` of the operation that has no place.
  public var offender: Int
  /// The value that the offender needs.
  public var needed: String
  /// The register's value before the operations shown; `?` if the proof does not depend on it.
  public var initialValue: String
  /// The number of the register's other operations, which the proof does not need.
  public var omittedCount: Int

  package init(
    name: String, bars: [Bar], offender: Int, needed: String, initialValue: String, omittedCount: Int
  ) {
    self.name = name
    self.bars = bars
    self.offender = offender
    self.needed = needed
    self.initialValue = initialValue
    self.omittedCount = omittedCount
  }
}

/// A cycle of transactions: each precedes the next, and the last precedes the first.
public struct TransactionCycle: Sendable {
  /// A transaction with its micro-operations.
  public struct Transaction: Sendable {
    /// A short name, such as `T1`.
    public var name: String
    /// Node, time and index, such as "on n0 at 0.010 s (operation 3)".
    public var place: String
    /// The micro-operations, such as `append 3 12` or `r 3 [10,11]`.
    public var steps: [String]

    package init(name: String, place: String, steps: [String]) {
      self.name = name
      self.place = place
      self.steps = steps
    }
  }

  /// Why a transaction precedes the next.
  public struct Dependency: Sendable {
    /// `ww`, `wr`, `rw`, `process` or `realtime`.
    public var relation: String
    /// The key and the values, such as "key 3: 11, then 12".
    public var label: String
    /// The indices of the micro-operations that make it, in the two transactions; nil for an order of
    /// processes or of time.
    public var steps: (first: Int?, second: Int?)

    package init(relation: String, label: String, steps: (first: Int?, second: Int?)) {
      self.relation = relation
      self.label = label
      self.steps = steps
    }
  }

  /// The kind of the cycle, such as `G-single-item`.
  public var name: String
  /// The transactions in the order of the cycle.
  public var transactions: [Transaction]
  /// Why each transaction precedes the next one. The last of them leads to the first transaction.
  public var dependencies: [Dependency]

  package init(name: String, transactions: [Transaction], dependencies: [Dependency]) {
    self.name = name
    self.transactions = transactions
    self.dependencies = dependencies
  }
}
