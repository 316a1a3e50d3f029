import EddyTiming

/// One end of a connection between programs, which may be on the same host. Data goes from the program's socket through
/// this process into segments, and back.
final class Link {
  enum State {
    /// The other end has not answered.
    case asked
    case open
  }

  /// The most bytes on their way to a program that does not read.
  static let window = 1 << 20
  /// The most bytes of data in a segment.
  static let segmentSize = 1 << 16

  /// Its name for the machine.
  let number: Int
  let node: Int
  let local: SocketAddress
  let remote: SocketAddress
  var state: State
  /// The program's socket; nil as long as the program has not accepted it.
  var socket: Socket?
  /// Whether the table has forgotten it, and whether because of a reset.
  var isOver = false
  var isReset = false

  /// The number of the next segment to send, and the bytes that may be sent.
  var nextNumber = 0
  var room = window
  /// What the program has written past its real socket in this turn. There is room for it.
  var outgoing: [UInt8] = []
  /// Whether everything has been sent, and whether the program has closed its socket.
  var hasSentEnd = false
  var isClosed = false
  /// Whether this end has ended first: then its port is not free for a minute.
  var hasEndedFirst = false

  /// What arrives, in the order in which it was sent.
  var arrivals = SegmentOrder()
  /// Received data that is not in the program's socket.
  var unwritten = ArraySlice<UInt8>()
  /// Whether the other end has no more data, beyond what is unwritten.
  var hasReceivedEnd = false
  /// The bytes taken since the other end was told of them.
  var taken = 0

  var program = ProgramSide()
  var watch = Watch()

  /// What the program has asked for, and what its real socket shows.
  struct ProgramSide {
    /// The thread whose connect(2) has asked for the connection, until another such call is made.
    var firstCaller: VirtualThread?
    /// Whether it has ended writing with shutdown(2).
    var isMute = false
    /// Whether it has ended reading with shutdown(2). What comes later stays unwritten, and can still be read.
    var isDeaf = false
    /// Whether its socket shows the end of the data.
    var showsEnd = false
    /// Whether its socket has as many bytes as SO_RCVLOWAT asks for.
    var hasReachedMark = false
  }

  /// What decides when a connection is given up.
  struct Watch {
    /// The last time at which the other end has sent or acknowledged something.
    var heardAt = Instant.zero
    /// The requests or probes of keep-alive since then.
    var questions = 0
    /// The time of the next request or probe.
    var timer: TimerID?
    /// The time at which the other end has had no room for too long.
    var stallTimer: TimerID?
    /// The number of segments of data that wait for their repetition.
    var lostCount = 0
    /// The times at which segments were first repeated, by their numbers.
    var firstRepetitions: [Int: Instant] = [:]
  }

  /// Whether received data stays out of the program's socket, whatever room that has.
  var keepsData: Bool {
    program.isDeaf
      || !program.hasReachedMark && !hasReceivedEnd && unwritten.count < socket?.lowWaterMark ?? 0
  }

  init(_ number: Int, to node: Int, local: SocketAddress, remote: SocketAddress, state: State) {
    self.number = number
    self.node = node
    self.local = local
    self.remote = remote
    self.state = state
  }
}

/// The segments of a connection in the order of their numbers.
struct SegmentOrder {
  /// The number of the next segment to take, and those that came before it.
  private var expected = 0
  private var early: [Int: Segment] = [:]

  /// Takes a segment, which may come twice or before others. Returns those whose turn has come.
  mutating func take(_ segment: Segment) -> [Segment] {
    // A segment with a negative number has no place in the order.
    if segment.number < 0 { return [segment] }
    guard segment.number >= expected else { return [] }
    early[segment.number] = segment
    var next: [Segment] = []
    while let segment = early.removeValue(forKey: expected) {
      next.append(segment)
      expected += 1
    }
    return next
  }
}
