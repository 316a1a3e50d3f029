/// An error as the reply to a request: the body of a message of type `error`.
///
/// The codes and their meanings are those of Maelstrom's `doc/protocol.md`, section "Errors". A node sends
/// an error that its handler throws as the reply.
public struct RPCError: Error, Hashable, Sendable {
  /// The kind of error: 0 to 999 are Maelstrom's, 1000 and above are the application's.
  public var code: Int

  /// An explanation for people: a clause that begins in lower case and ends without a full stop. Programs
  /// should evaluate ``code`` only.
  public var text: String

  /// Who gave the error to whom, for the reader of a failing test. It is not sent, and errors are equal without it.
  package var circumstances: Circumstances?

  /// A class, so that an error stays small.
  package final class Circumstances: Sendable {
    let sentence: String
    package init(_ sentence: String) { self.sentence = sentence }
  }

  /// An error of any code, including an application's own.
  public init(code: Int, text: String) {
    self.code = code
    self.text = text
  }

  /// The code's name in Maelstrom's table, such as `key-does-not-exist`; `nil` for a code that is not in it.
  public var name: String? {
    switch code {
    case Code.timeout: "timeout"
    case Code.nodeNotFound: "node-not-found"
    case Code.notSupported: "not-supported"
    case Code.temporarilyUnavailable: "temporarily-unavailable"
    case Code.malformedRequest: "malformed-request"
    case Code.crash: "crash"
    case Code.abort: "abort"
    case Code.keyDoesNotExist: "key-does-not-exist"
    case Code.keyAlreadyExists: "key-already-exists"
    case Code.preconditionFailed: "precondition-failed"
    case Code.transactionConflict: "txn-conflict"
    default: nil
    }
  }

  /// Whether it is certain that the operation has not happened and never will. Codes without a name are
  /// indefinite, which is always safe.
  public var isDefinite: Bool {
    switch code {
    case Code.nodeNotFound, Code.notSupported, Code.temporarilyUnavailable, Code.malformedRequest, Code.abort,
      Code.keyDoesNotExist, Code.keyAlreadyExists, Code.preconditionFailed, Code.transactionConflict:
      true
    default: false
    }
  }
}

extension RPCError {
  /// Maelstrom's codes, to compare ``RPCError/code`` with.
  ///
  ///     catch where error.code == RPCError.Code.keyDoesNotExist { … }
  public enum Code {
    /// See ``RPCError/timeout(_:)``.
    public static let timeout = 0
    /// See ``RPCError/nodeNotFound(_:)``.
    public static let nodeNotFound = 1
    /// See ``RPCError/notSupported(_:)``.
    public static let notSupported = 10
    /// See ``RPCError/temporarilyUnavailable(_:)``.
    public static let temporarilyUnavailable = 11
    /// See ``RPCError/malformedRequest(_:)``.
    public static let malformedRequest = 12
    /// See ``RPCError/crash(_:)``.
    public static let crash = 13
    /// See ``RPCError/abort(_:)``.
    public static let abort = 14
    /// See ``RPCError/keyDoesNotExist(_:)``.
    public static let keyDoesNotExist = 20
    /// See ``RPCError/keyAlreadyExists(_:)``.
    public static let keyAlreadyExists = 21
    /// See ``RPCError/preconditionFailed(_:)``.
    public static let preconditionFailed = 22
    /// See ``RPCError/transactionConflict(_:)``.
    public static let transactionConflict = 30
  }

  /// Whether no answer came in time.
  public var isTimeout: Bool { code == Code.timeout }

  /// Errors are equal if their codes and their texts are.
  public static func == (a: RPCError, b: RPCError) -> Bool { a.code == b.code && a.text == b.text }

  public func hash(into hasher: inout Hasher) {
    hasher.combine(code)
    hasher.combine(text)
  }
}

extension RPCError {
  /// 0, indefinite: no answer came in time; the operation may or may not have happened.
  public static func timeout(_ text: String = "the operation timed out") -> RPCError {
    RPCError(code: Code.timeout, text: text)
  }

  /// The error of a call whose reply has not come in time.
  package static let noReply = timeout("no reply came in time")

  /// 1: the request names a node that does not exist.
  public static func nodeNotFound(_ text: String = "there is no such node") -> RPCError {
    RPCError(code: Code.nodeNotFound, text: text)
  }

  /// 10: this node has no handler for the request's type.
  public static func notSupported(_ text: String = "this node does not support the request") -> RPCError {
    RPCError(code: Code.notSupported, text: text)
  }

  /// 10 for a request whose type the handler does not know.
  public static func notSupported(type: String) -> RPCError {
    notSupported("this node has no handler for \"\(type)\"")
  }

  /// 11: the operation cannot be performed now, and has not been.
  public static func temporarilyUnavailable(_ text: String = "the request cannot be carried out now")
    -> RPCError
  {
    RPCError(code: Code.temporarilyUnavailable, text: text)
  }

  /// 12: the request's body is not what its type requires.
  public static func malformedRequest(_ text: String = "the request is malformed") -> RPCError {
    RPCError(code: Code.malformedRequest, text: text)
  }

  /// 12 for a field that is present, but not what it should be.
  @usableFromInline
  static func malformedField(_ field: String, _ error: JSONError) -> RPCError {
    malformedRequest("the field \"\(field)\" is malformed: \(error.reason)")
  }

  /// 13, indefinite: any failure that fits no other code.
  public static func crash(_ text: String = "this node failed") -> RPCError {
    RPCError(code: Code.crash, text: text)
  }

  /// 14: any failure that fits no other code, where it is certain that the operation has not happened.
  public static func abort(_ text: String = "the operation was aborted") -> RPCError {
    RPCError(code: Code.abort, text: text)
  }

  /// 20: the operation requires a key that does not exist.
  public static func keyDoesNotExist(_ text: String = "the key does not exist") -> RPCError {
    RPCError(code: Code.keyDoesNotExist, text: text)
  }

  /// 21: the operation would create a key that exists.
  public static func keyAlreadyExists(_ text: String = "the key already exists") -> RPCError {
    RPCError(code: Code.keyAlreadyExists, text: text)
  }

  /// 22: a condition of the operation does not hold, such as the expected value of a compare-and-set.
  public static func preconditionFailed(_ text: String = "the precondition does not hold") -> RPCError {
    RPCError(code: Code.preconditionFailed, text: text)
  }

  /// 30: the transaction was aborted because it conflicts with another one.
  public static func transactionConflict(_ text: String = "the transaction conflicts with another one")
    -> RPCError
  {
    RPCError(code: Code.transactionConflict, text: text)
  }
}

extension RPCError: CustomStringConvertible {
  /// Such as `22 precondition-failed: current value is 5`.
  public var description: String {
    "\(code)\(name.map { " \($0)" } ?? ""): \(text)\(circumstances.map { ". \($0.sentence)" } ?? "")"
  }
}

extension RPCError {
  /// The error in a message of type `error`. Without a readable code it is ``crash(_:)``, which is
  /// indefinite.
  public init(reply: Message) {
    let code = (try? reply.integer("code")) ?? Code.crash
    self.init(code: code, text: (try? reply.optionalString("text")) ?? "")
  }
}
