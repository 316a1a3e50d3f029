import EddyHistory
import EddyVerdicts
import EddyWire

/// A history of registers, split by key.
struct RegisterHistories {
  struct Register {
    var key: Int32
    var trace: RegisterTrace
  }

  /// In the order in which the keys occur first.
  private(set) var registers: [Register] = []
  /// The operations whose values have another form than the protocol's, by their completions if they have one.
  private(set) var malformed: [Int] = []
  /// The keys of writes that could not be read: nobody knows what they hold.
  private var keysWithUnreadWrites: Set<Int32> = []
  /// Whether the key of such a write could not be read either.
  private var hasUnreadKey = false
  private(set) var arguments: RegisterArguments
  private var indices: [Int32: Int] = [:]
  private let initial: InitialValues

  /// - Complexity: O(length of the history).
  init(_ history: History, initial: InitialValues = InitialValues()) {
    self.initial = initial
    arguments = RegisterArguments(history)
    // By entry of the history: the register and the operation that it completes.
    var completes = Array(
      repeating: (register: Int32(-1), operation: Int32(-1)), count: history.count)
    for index in history.indices {
      let (register, operation) = completes[index]
      if register >= 0 {
        registers[Int(register)].trace.complete(Int(operation))
        continue
      }
      let entry = history[index]
      guard entry.kind == .invoke, entry.isClient, let (key, step) = self.operation(entry, in: history) else {
        continue
      }
      let index = self.index(of: key)
      let number = registers[index].trace.invoke(step)
      if step.isDefinite { completes[Int(step.completion)] = (Int32(index), Int32(number)) }
    }
  }

  private mutating func index(of key: Int32) -> Int {
    if let index = indices[key] { return index }
    indices[key] = registers.count
    let given =
      initial.isEmpty ? nil : initial.value(of: arguments.isKeyed ? arguments.values.value(key) : nil)
    let first = given.map { arguments.values.id(of: $0) } ?? arguments.null()
    registers.append(Register(key: key, trace: RegisterTrace(initial: first)))
    return registers.count - 1
  }

  /// The operation of an invocation and its key; nil if it did not happen, or claims nothing.
  private mutating func operation(
    _ invocation: Operation, in history: History
  ) -> (key: Int32, operation: RegisterOperation)? {
    guard let function = Function(rawValue: invocation.function) else { return nil }
    let completion = history.completion(of: invocation)
    let isOK = completion?.kind == .ok
    if function == .read, let completion, completion.foundNoKey {
      guard let parts = arguments.parts(of: invocation.value, isPair: false) else { return nil }
      return (parts.key, .read(arguments.null(), Int32(invocation.index), Int32(completion.index)))
    }
    guard completion?.kind != .fail, isOK || function != .read else { return nil }
    let end = isOK ? Int32(completion?.index ?? 0) : RegisterOperation.never
    let value = function == .read ? completion?.value : invocation.value
    guard let parts = arguments.parts(of: value, isPair: function == .cas) else {
      malformed.append(completion?.index ?? invocation.index)
      if function != .read { noteUnreadWrite(invocation.value) }
      return nil
    }
    let start = Int32(invocation.index)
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

  /// A value as text that fits a sentence.
  func text(_ value: Int32) -> String { arguments.values.value(value).excerpt }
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

  mutating func id(of value: RawJSON) -> Int32 {
    if let integer = value.withUnsafeBytes(\.shortInteger) { return Int32(integer) }
    let meaning = CanonicalJSON(value).json
    // `-0` is an integer, too.
    if let integer = meaning.withUnsafeBytes(\.shortInteger) { return Int32(integer) }
    return Int32(Self.firstInterned + others.id(of: value))
  }

  /// The value with a number.
  func value(_ id: Int32) -> RawJSON {
    id < Self.firstInterned ? RawJSON(Int(id)) : others.values[Int(id) - Self.firstInterned]
  }
}
