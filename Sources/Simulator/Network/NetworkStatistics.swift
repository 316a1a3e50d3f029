/// Message counts, separately for messages with clients and between servers.
///
/// The network updates them; `NetworkChecker` reports them after the run.
public struct NetworkStatistics: Hashable, Sendable {
  /// The counts of one class of messages.
  public struct Class: Hashable, Sendable {
    /// Messages sent.
    public private(set) var sendCount = 0
    /// Messages delivered. Lost messages make it smaller than ``sendCount``, duplicates larger.
    public private(set) var receiveCount = 0

    /// Creates counts; zero by default.
    public init(sendCount: Int = 0, receiveCount: Int = 0) {
      self.sendCount = sendCount
      self.receiveCount = receiveCount
    }

    /// Distinct messages. Each send is one; duplicates do not count.
    public var messageCount: Int { sendCount }

    fileprivate mutating func send() { sendCount += 1 }
    fileprivate mutating func receive() { receiveCount += 1 }

    fileprivate static func + (a: Class, b: Class) -> Class {
      var sum = a
      sum.sendCount += b.sendCount
      sum.receiveCount += b.receiveCount
      return sum
    }
  }

  /// Messages from and to clients.
  public private(set) var clients = Class()
  /// Messages between servers: the nodes, and the services beside them.
  public private(set) var servers = Class()
  /// All messages.
  public var all: Class { clients + servers }

  /// Creates statistics; all counts are zero by default.
  public init(clients: Class = Class(), servers: Class = Class()) {
    self.clients = clients
    self.servers = servers
  }

  /// Counts a message that is sent.
  package mutating func sent(involvingClient: Bool) {
    if involvingClient { clients.send() } else { servers.send() }
  }

  /// Counts a message that is delivered.
  package mutating func received(involvingClient: Bool) {
    if involvingClient { clients.receive() } else { servers.receive() }
  }
}

/// The amount of messages in flight: sent, and neither delivered nor dropped.
public struct NetworkLoad: Hashable, Sendable {
  /// The number of messages; each copy of a duplicated message counts.
  public private(set) var messages = 0
  /// The total length of their lines, in bytes.
  public private(set) var bytes = 0

  /// Creates an empty load.
  package init() {}

  /// Creates a load, such as a limit.
  package init(messages: Int, bytes: Int) {
    self.messages = messages
    self.bytes = bytes
  }

  mutating func add(_ line: [UInt8]) {
    messages += 1
    bytes += line.count
  }

  mutating func remove(_ line: [UInt8]) {
    messages -= 1
    bytes -= line.count
  }

  /// Whether it exceeds `limit` in messages or in bytes.
  package func exceeds(_ limit: NetworkLoad) -> Bool { messages > limit.messages || bytes > limit.bytes }
}
