package import EddyHistory
import EddyVerdicts
import EddyWire

/// A history of registers, split by key.
package struct RegisterHistories {
  package struct Register {
    var key: Int32
    package var trace: RegisterTrace
    /// Whether the user has given it an initial value, which a read then tests.
    package let hasGivenValue: Bool
  }

  /// In the order in which the keys occur first.
  package private(set) var registers: [Register] = []
  /// The operations whose values have another form than the protocol's, by their completions if they have one.
  package private(set) var malformed: [Int] = []
  /// The keys of writes that could not be read: nobody knows what they hold.
  private var keysWithUnreadWrites: Set<Int32> = []
  /// Whether the key of such a write could not be read either.
  private var hasUnreadKey = false
  private(set) var arguments: RegisterArguments
  private var indices = ByteTable()
  private let initial: InitialValues

  /// - Complexity: O(length of the history).
  package init(_ history: History, initial: InitialValues = InitialValues()) {
    self.initial = initial
    arguments = RegisterArguments(history)
    // By entry of the history: the register and the operation that it completes.
    var completes = Array(
      repeating: (register: Int32(-1), operation: Int32(-1)), count: history.count)
    let functions = history.entryLabels.map { Function(rawValue: $0.function) }
    for index in history.indices {
      let (register, operation) = completes[index]
      if register >= 0 {
        registers[Int(register)].trace.complete(Int(operation))
        continue
      }
      let entry = history.outline(of: index)
      guard entry.kind == .invoke, entry.isClient, let function = functions[entry.label],
        let (key, step) = self.operation(history.span(at: index), function, in: history)
      else { continue }
      let index = self.index(of: key)
      let number = registers[index].trace.invoke(step)
      if step.isDefinite { completes[Int(step.completion)] = (Int32(index), Int32(number)) }
    }
  }

  private mutating func index(of key: Int32) -> Int {
    if case let index = indices.number(of: Int(key), 0), index < registers.count { return index }
    let given =
      initial.isEmpty ? nil : initial.value(of: arguments.isKeyed ? arguments.values.value(key) : nil)
    let first = given.map { arguments.values.id(of: $0) } ?? arguments.null()
    registers.append(
      Register(key: key, trace: RegisterTrace(initial: first), hasGivenValue: given != nil))
    return registers.count - 1
  }

  /// The operation of an invocation and its key; nil if it did not happen, or claims nothing.
  private mutating func operation(
    _ span: OperationSpan, _ function: Function, in history: History
  ) -> (key: Int32, operation: RegisterOperation)? {
    let (start, last) = (Int32(span.invocation), span.completion ?? span.invocation)
    if function == .read, span.outcome == .fail, history[last].foundNoKey {
      guard let parts = arguments.parts(of: span.invocation, in: history, isPair: false) else { return nil }
      return (parts.key, .read(arguments.null(), start, Int32(last)))
    }
    guard span.outcome != .fail, span.outcome == .ok || function != .read else { return nil }
    let end = span.outcome == .ok ? Int32(last) : RegisterOperation.never
    guard
      let parts = arguments.parts(
        of: function == .read ? last : span.invocation, in: history, isPair: function == .cas)
    else {
      malformed.append(last)
      if function != .read { noteUnreadWrite(history.rawValue(of: span.invocation)) }
      return nil
    }
    return switch function {
    case .read: (parts.key, .read(parts.first, start, end))
    case .write: (parts.key, .write(parts.first, start, end))
    case .cas: (parts.key, .cas(parts.first, parts.second, start, end))
    }
  }

  private mutating func noteUnreadWrite(_ value: RawJSON?) {
    if let key = arguments.key(of: value) { keysWithUnreadWrites.insert(key) } else { hasUnreadKey = true }
  }

  /// Whether all writes of a register could be read, so that its reads can be judged.
  func areWritesKnown(_ register: Register) -> Bool {
    !hasUnreadKey && !keysWithUnreadWrites.contains(register.key)
  }

  /// The functions of registers.
  private enum Function: String {
    case read
    case write
    case cas
  }

  package func name(of register: Register) -> String {
    let key = text(register.key)
    return arguments.isKeyed && key != "null" ? "key \(key)" : "the register"
  }

  /// A value as text that fits a sentence.
  package func text(_ value: Int32) -> String { arguments.values.value(value).excerpt }
}

extension Operation {
  /// Whether it failed because there was no such key: a read that saw `null`.
  var foundNoKey: Bool { kind == .fail && error?.name == RPCError.keyDoesNotExist().name }
}

/// Assigns numbers to the JSON values of registers and keys. Equal numbers are equal values.
///
/// Integers that are small and not negative are their own numbers, so that a history of a million different
/// values costs no table.
struct RegisterValues {
  private static let firstInterned = 1 << 30
  private var others = JSONInterner()

  /// The number of `null`, which stands for a missing key.
  private(set) lazy var null = id(of: RawJSON.null)

  mutating func id(of value: RawJSON) -> Int32 { value.withText { id(of: $0) } }

  mutating func id(of text: JSONText) -> Int32 {
    if let integer = text.bytes.shortInteger { return Int32(integer) }
    return text.isSpelled("-0") ? 0 : Int32(Self.firstInterned + others.id(of: text))
  }

  /// The value with a number.
  func value(_ id: Int32) -> RawJSON {
    id < Self.firstInterned ? RawJSON(Int(id)) : others.values[Int(id) - Self.firstInterned]
  }
}
