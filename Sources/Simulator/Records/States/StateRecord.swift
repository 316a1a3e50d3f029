public import EddyTiming
public import EddyWire

/// A node's state after a step, as a difference from the state before: a line of `states.jsonl`.
///
///     {"time":112000000,"node":1,"prefix":15,"suffix":2,"middle":",42"}
///
/// A state is the JSON object that a `Handler` offers. Its text is made of the first ``prefix`` bytes of the node's
/// previous state, ``middle``, and the last ``suffix`` bytes of the previous state. Both cuts are between characters.
/// So a set of thousands of values that grows by one costs a few bytes. The first state after a start keeps nothing
/// of the state before it.
public struct StateRecord: Hashable, Sendable {
  /// The end of the step. In a recording and in the file: since the start of operations, negative before it.
  public var time: Instant
  /// The index of the node in the cluster.
  public var node: Int
  /// The number of bytes of UTF-8 that are kept at the start of the previous state.
  public var prefix: Int
  /// The number of bytes of UTF-8 that are kept at the end of the previous state.
  public var suffix: Int
  /// The text between the two.
  public var middle: String
  /// The number of the node's steps since its state was last compared, without the one at ``time``. They may have
  /// changed the state; the record has all their changes. 0 if the state is compared after each step.
  public var skippedSteps = 0

  public init(time: Instant, node: Int, prefix: Int, suffix: Int, middle: String) {
    self.time = time
    self.node = node
    self.prefix = prefix
    self.suffix = suffix
    self.middle = middle
  }

  /// The difference between two states in UTF-8; nil if they are equal. Bytes of `new` that are not UTF-8 are
  /// replaced by U+FFFD.
  ///
  /// - Complexity: O(length of the states).
  package init?(time: Instant, node: Int, from old: UnsafeRawBufferPointer, to new: UnsafeRawBufferPointer) {
    var prefix = old.commonPrefixCount(with: new)
    if prefix == old.count, prefix == new.count { return nil }
    while prefix > 0, prefix < new.count, Self.isContinuation(new[prefix]) { prefix -= 1 }

    var suffix = old.commonSuffixCount(with: new, limit: min(old.count, new.count) - prefix)
    while suffix > 0, Self.isContinuation(new[new.count - suffix]) { suffix -= 1 }
    let middle = String(decoding: new[prefix..<(new.count - suffix)], as: UTF8.self)
    self.init(time: time, node: node, prefix: prefix, suffix: suffix, middle: middle)
  }

  /// Whether a byte of UTF-8 is not the first of its character.
  private static func isContinuation(_ byte: UInt8) -> Bool { byte & 0b1100_0000 == 0b1000_0000 }

  /// Makes a node's previous state, in UTF-8, its next one. Ignores the previous state if the record keeps nothing
  /// of it.
  ///
  /// `prefix + suffix` must not be more than the length of `state`.
  ///
  /// - Complexity: O(length of the state).
  public func apply(to state: inout [UInt8]) {
    state.replaceSubrange(prefix..<(state.count - suffix), with: middle.utf8)
  }
}

extension StateRecord: JSONEncodable {
  /// Writes the record as a line of `states.jsonl`, without the newline.
  public func encode(into writer: inout JSONWriter) {
    writer.object {
      $0.field("time", time.nanoseconds)
      $0.field("node", node)
      $0.field("prefix", prefix)
      $0.field("suffix", suffix)
      $0.field("middle", middle)
      if skippedSteps > 0 { $0.field("skipped", skippedSteps) }
    }
  }
}

extension StateRecord {
  /// Reads a line of `states.jsonl`. Throws an error that describes the first problem.
  ///
  /// Does not compare the numbers with the cluster and the previous state: `StateChain` does.
  public init(parsing line: [UInt8]) throws {
    self.init(time: .zero, node: -1, prefix: -1, suffix: -1, middle: "")
    var reader = JSONReader(line)
    try reader.beginObject()
    while let key = try reader.nextKey() {
      switch key {
      case "time": time = try Instant(recordedIn: &reader)
      case "node": node = try reader.readInt()
      case "prefix": prefix = try reader.readInt()
      case "suffix": suffix = try reader.readInt()
      case "middle": middle = try reader.readString()
      case "skipped": skippedSteps = try reader.readInt()
      default: try reader.skip()
      }
    }
    try reader.finish()
  }
}
