package import EddyTiming

/// A picture of an anomaly as data. EddyReport draws it.
package enum Figure: Sendable {
  /// Operations on a register that no order explains.
  case registerTimeline(RegisterTimeline)
  /// A cycle of transactions: each precedes the next, and the last precedes the first.
  case cycle(TransactionCycle)
  /// A log of kafka by offset: its messages, and those that single operations saw.
  case matrix(Matrix)
}

/// A table of short texts, drawn as a picture.
package struct Matrix: Sendable {
  package enum Tone: String, Sendable {
    case plain, good, late, bad
  }

  package struct Cell: Sendable {
    package var text: String
    package var tone: Tone

    package init(_ text: String, _ tone: Tone = .plain) {
      self.text = text
      self.tone = tone
    }
  }

  package struct Row: Sendable {
    package var name: String
    /// A cell for each column; nil where the row has nothing.
    package var cells: [Cell?]

    package init(name: String, cells: [Cell?]) {
      self.name = name
      self.cells = cells
    }
  }

  package var title: String
  /// The quantity that the columns stand for, such as "offset".
  package var columnName: String
  package var columns: [String]
  package var rows: [Row]
  /// The meaning of each tone that occurs, in words.
  package var legend: [(tone: Tone, text: String)]

  package init(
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
package struct RegisterTimeline: Sendable {
  /// An operation.
  package struct Bar: Sendable {
    /// The client process.
    package var process: Int
    /// The client as the history calls it, such as "process worker-a".
    package var clientName: String
    /// The node that the client talks to, if known.
    package var node: String?
    /// The index of the invocation in the history.
    package var invocation: Int
    /// The index of the completion in the history; nil if the outcome is unknown.
    package var completion: Int?
    /// The time of the invocation.
    package var start: Instant
    /// The time of the completion; nil if the outcome is unknown.
    package var end: Instant?
    /// The function and its values, such as `w 2` for a write, `r 2` for a read, `1→2` for a compare-and-set.
    package var label: String
    /// The operation's place in the order found, from 1; nil if it has none.
    package var place: Int?
    /// The register's value after the operation; nil if it has no place.
    package var value: String?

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
  package var name: String
  /// The operations shown, in the order of their invocations.
  package var bars: [Bar]
  /// The index in ``bars`` of the operation that has no place.
  package var offender: Int
  /// The value that the offender needs.
  package var needed: String
  /// The register's value before the operations shown; `?` if the proof does not depend on it.
  package var initialValue: String
  /// The number of the register's other operations, which the proof does not need.
  package var omittedCount: Int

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
package struct TransactionCycle: Sendable {
  /// A transaction with its micro-operations.
  package struct Transaction: Sendable {
    /// A short name, such as `T1`.
    package var name: String
    /// Node, time and index, such as "on n0 at 0.010 s (operation 3)".
    package var place: String
    /// The micro-operations, such as `append 3 12` or `r 3 [10,11]`.
    package var steps: [String]

    package init(name: String, place: String, steps: [String]) {
      self.name = name
      self.place = place
      self.steps = steps
    }
  }

  /// Why a transaction precedes the next.
  package struct Dependency: Sendable {
    /// `ww`, `wr`, `rw`, `process` or `realtime`.
    package var relation: String
    /// The key and the values, such as "key 3: 11, then 12".
    package var label: String
    /// The indices of the micro-operations that make it, in the two transactions; nil for an order of
    /// processes or of time.
    package var steps: (first: Int?, second: Int?)

    package init(relation: String, label: String, steps: (first: Int?, second: Int?)) {
      self.relation = relation
      self.label = label
      self.steps = steps
    }
  }

  /// The kind of the cycle, such as `G-single-item`.
  package var name: String
  /// The transactions in the order of the cycle.
  package var transactions: [Transaction]
  /// Why each transaction precedes the next one. The last of them leads to the first transaction.
  package var dependencies: [Dependency]

  package init(name: String, transactions: [Transaction], dependencies: [Dependency]) {
    self.name = name
    self.transactions = transactions
    self.dependencies = dependencies
  }
}
