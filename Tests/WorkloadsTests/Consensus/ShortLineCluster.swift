import EddyNode
import EddyRaft
import EddyTiming

/// Nodes with disks that read short lines, on a network that delays, loses and duplicates. A line between nodes that is too
/// long is dropped and noted.
final class ShortLineCluster {
  let names: [String]
  /// The longest line of nodes that start from now on.
  var line: Int
  var random: SeededGenerator
  /// The longest latency, in milliseconds.
  var latency = 2
  /// The chance that a message is lost, and that it is duplicated.
  var loss = 0.0
  /// Pairs of sender and receiver whose messages are dropped.
  var blocked: Set<[Int]> = []
  private(set) var now = Instant.zero
  private(set) var nodes: [Node?]
  /// The replies to clients, by the numbers of their requests.
  private(set) var replies: [Int: Message] = [:]
  /// The beginnings of the lines that were too long.
  private(set) var overlong: [String] = []
  /// The length of the longest line between nodes.
  private(set) var longestLine = 0
  /// The number of messages between nodes by their types.
  private(set) var counts: [String: Int] = [:]

  private let makeHandler: () -> any Handler
  private var disks: [RecoveredStorage]
  private var inFlight = TimerQueue<(receiver: Int, line: [UInt8])>()
  private var lastID = 0

  init(names: [String], line: Int, seed: UInt64 = 1, _ makeHandler: @escaping () -> any Handler) {
    (self.names, self.line, self.makeHandler) = (names, line, makeHandler)
    random = SeededGenerator(seed: seed)
    nodes = names.map { _ in nil }
    disks = names.map { _ in RecoveredStorage() }
    for index in names.indices { start(index) }
    advance(1_000)
  }

  func start(_ index: Int) {
    let node = Node(makeHandler(), seed: 1, logLevel: .error, storage: NodeStorage(disks[index]))
    node.maximumLineLength = line
    nodes[index] = node
    post(
      #""type":"init","node_id":\#(RawJSON(string: names[index])),"node_ids":\#(RawJSON(encoding: names))"#,
      to: index)
  }

  func kill(_ index: Int) { nodes[index] = nil }

  /// Whether a node's disk has a snapshot whose state begins with a text.
  func hasSnapshot(_ index: Int, beginningWith text: String) -> Bool {
    guard case .snapshot(let snapshot, _)? = try? RaftRecord(decoding: disks[index].snapshot ?? []) else {
      return false
    }
    return snapshot.data.starts(with: text.utf8)
  }

  /// The line of a request.
  func request(_ fields: String, to index: Int) -> String {
    #"{"src":"c1","dest":\#(RawJSON(string: names[index])),"body":{"msg_id":\#(lastID + 1),\#(fields)}}"#
  }

  /// Sends a request, and returns its number.
  @discardableResult
  func post(_ fields: String, to index: Int) -> Int {
    let text = request(fields, to: index)
    precondition(text.utf8.count <= line, "the node would not read the request")
    lastID += 1
    nodes[index]?.receive(text, at: now)
    collect(index)
    return lastID
  }

  /// Sends a request until it gets an answer other than error 11; nil if it has none within a minute.
  func ask(_ fields: String, to index: Int) -> Message? {
    var id = post(fields, to: index)
    for _ in 0..<600 {
      if let reply = replies[id] {
        guard (try? reply.integer("code")) == 11 else { return reply }
        id = post(fields, to: index)
      }
      advance(100)
    }
    return nil
  }

  func advance(_ milliseconds: Int) {
    let end = now + .milliseconds(milliseconds)
    while let next = nodes.reduce(inFlight.nextDeadline, { .earliest($0, $1?.nextDeadline) }), next <= end {
      now = max(now, next)
      while let (receiver, line) = inFlight.popDue(at: now)?.element {
        line.withUnsafeBytes { nodes[receiver]?.receive($0, at: now) }
        collect(receiver)
      }
      for index in names.indices where nodes[index]?.nextDeadline.map({ $0 <= now }) ?? false {
        nodes[index]?.fireTimers(at: now)
        collect(index)
      }
    }
    now = end
  }

  private func collect(_ index: Int) {
    guard let node = nodes[index] else { return }
    while let work = node.takeStorageWork() {
      for operation in work.operations {
        switch operation {
        case .append(let record): disks[index].records.append(record)
        case .replaceAll(let snapshot, let records):
          disks[index] = .init(snapshot: snapshot, records: records)
        }
      }
      if let position = work.sync { node.storageDidSync(through: position, at: now) }
    }
    node.drainOutput { output in
      var (start, end, bytes) = (0, 0, output.baseAddress!.assumingMemoryBound(to: UInt8.self))
      // Without generic code, which is slow in tests.
      while end < output.count {
        if bytes[end] == 10 {
          send(Array(UnsafeBufferPointer(start: bytes + start, count: end - start)), from: index)
          start = end + 1
        }
        end += 1
      }
    }
  }

  private func send(_ bytes: [UInt8], from sender: Int) {
    guard let message = try? Message(parsing: bytes) else {
      preconditionFailure("a node sends only messages")
    }
    guard let receiver = names.firstIndex(of: message.destination) else {
      replies[message.inReplyTo!] = message
      return
    }
    counts[message.type, default: 0] += 1
    longestLine = max(longestLine, bytes.count)
    guard bytes.count <= line else {
      return overlong.append(String(decoding: bytes.prefix(200), as: UTF8.self))
    }
    for _ in 0..<(random.chance(loss) ? 2 : 1)
    where !random.chance(loss) && !blocked.contains([sender, receiver]) {
      _ = inFlight.insert((receiver, bytes), at: now + .microseconds(random.below(latency * 1000)))
    }
  }
}
