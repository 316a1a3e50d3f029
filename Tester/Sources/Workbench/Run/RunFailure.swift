package import EddyHistory
public import EddyNetwork

/// The reason why a run ended early: something that a node did.
public struct RunFailure: Error, Equatable, Sendable {
  /// The kinds of failure.
  public enum Cause: Equatable, Sendable {
    /// The node's program ended with a signal or an exit status other than 0.
    case crashed(status: String)
    /// The node's program ended with exit status 0.
    case ended
    /// The node closed its standard input or output, named by `stream`, but runs on.
    case closed(stream: String)
    /// The node's program could not be started.
    case notStarted(reason: String)
    /// The node printed a line that is not a message.
    case malformedLine([UInt8], offset: Int, reason: String)
    /// The node sent this line: a message with an unknown key beside `src`, `dest`, `body` and `id`, at this
    /// offset.
    case additionalKey(String, [UInt8], offset: Int)
    /// The node printed a line longer than the limit, in bytes.
    case overlongLine(length: Int, limit: Int)
    /// The node sent this line: a message to an unknown name.
    case unknownDestination(String, [UInt8])
    /// The node sent this line: a message from an unknown name.
    case unknownSource(String, [UInt8])
    /// Nodes and services exchanged more than this number of messages at one instant; the node sent the last.
    case endlessExchange(count: Int)
    /// Nodes multiply the same messages, which the sentence names; the node sent the last.
    case messageStorm(String)
    /// The node's timers expired more than this number of times at one instant.
    case endlessTimers(count: Int)
    /// The node has more than this number of processes.
    case processes(count: Int)
    /// The node's program takes this much memory, in bytes, which is beyond the limit.
    case memory(bytes: Int, limit: Int)
    /// The node has this number of bytes of unread input.
    case unreadInput(bytes: Int)
    /// More messages are in flight than the limit; the node sent the last.
    case messagesInFlight(NetworkLoad, limit: NetworkLoad)
    /// The nodes' logs together exceed the limit, in bytes; this node's is the longest.
    case log(bytes: Int, limit: Int)
    /// The node did not answer a request of the setup.
    case noAnswer(to: String)
    /// The node answered a request of the setup with another message than expected.
    case setupFailed(expected: String, got: String)
  }

  /// Whether it needs no further run: that would cost as much again, and add nothing to its description.
  package var isStorm: Bool { if case .messageStorm = cause { true } else { false } }

  /// The kind of failure.
  public var cause: Cause
  /// The node's name.
  public var node: String

  /// Sentences on the messages that led to the failure, such as how many each node sent; nil if they tell nothing.
  public var traffic: String?

  /// Whether the node is a service of a Compose test, and messages call it that.
  var isService = false

  /// How a program that crashed has ended. ``Cause/crashed(status:)`` has that only in words.
  package enum Termination: Sendable {
    case exit(code: Int)
    case signal(Int)

    package var code: Int? { if case .exit(let code) = self { code } else { nil } }
    package var signalNumber: Int? { if case .signal(let number) = self { number } else { nil } }
  }

  /// What `==` ignores, because users cannot set it in the failure that they expect.
  private struct Uncompared: Equatable, Sendable {
    var termination: Termination?
    var site: CrashSite?

    static func == (_: Self, _: Self) -> Bool { true }
  }

  private var uncompared = Uncompared()

  /// Nil unless a program has crashed with a known status.
  package var termination: Termination? { uncompared.termination }

  /// The same as the ending of a command.
  package var ending: CommandRun.Ending? {
    guard case .crashed(let status) = cause, let termination else { return nil }
    return switch termination {
    case .exit(let code): .exited(code: code)
    case .signal(let number): .broken(status, signal: number)
    }
  }

  /// Where the program has crashed, also if that kept a service from starting.
  package var site: CrashSite? {
    get { uncompared.site }
    set { uncompared.site = newValue }
  }

  /// Creates a failure of a node.
  public init(_ cause: Cause, node: String) {
    self.cause = cause
    self.node = node
  }

  package init(_ cause: Cause, node: String, termination: Termination?) {
    self.init(cause, node: node)
    uncompared.termination = termination
    assert(termination == nil || isCrash, "only a crash has a termination")
  }

  package var isCrash: Bool { if case .crashed = cause { true } else { false } }
}
