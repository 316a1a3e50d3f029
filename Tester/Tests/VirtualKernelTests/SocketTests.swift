import EddyNode
import EddyTiming
import TesterSupport
import Testing

@testable import EddyVirtualKernel

@Suite(.threaded) struct SocketTests {
  private let two = TwoHosts()

  /// Linux numbers them across the whole machine.
  @Test(arguments: [57, 71] as [UInt64]) func cookiesDoNotComeFromTheHost(option: UInt64) {
    two.socket(7, on: 0, isNonBlocking: true)
    two.hosts[0].set(Int32(8), at: 0x6000)
    expectEqual(two.hosts[0].call(.getsockopt, 7, 1, option, 0x6100, 0x6000), .fail(.ENOPROTOOPT))
  }

  @Test func aConnectionIsEstablishedOnce() throws {
    try two.connect()
    expectEqual(two.hosts[0].machine.sockets.links[0]?.isConfirmed, true)
    expectEqual(two.error(of: 7, on: 0), 0)
    // As Linux has it: the first call after the answer succeeds.
    try expectEqual(two.call(.connect, 7, "10.0.0.2:80", on: 0), .emulate(0))
    try expectEqual(two.call(.connect, 7, "10.0.0.2:80", on: 0), .emulate(-106))
    expectEqual(two.address(.getsockname, 7, on: 0), "10.0.0.1:32768")
    expectEqual(two.address(.getpeername, 7, on: 0), "10.0.0.2:80")
    expectEqual(two.address(.getsockname, 9, on: 1), "10.0.0.2:80")
    expectEqual(two.address(.getpeername, 9, on: 1), "10.0.0.1:32768")
  }

  @Test func dataArrivesInOrderWhateverItsSegmentsDo() throws {
    try two.connect()
    let written = (0..<200).map { UInt8($0) }
    two.hosts[0].machine.sockets.links[0]!.written = written.map { .data([$0]) } + [.endOfFile]
    two.hosts[0].kernel.net.flush()
    two.deliver { lines in
      // Each comes twice, the last one first.
      lines = lines.reversed() + lines
    }
    let link = try require(two.hosts[1].machine.sockets.links[0])
    expectEqual(link.received, written)
    expectTrue(link.hasEnded)
    expectTrue(!link.isClosed)
  }

  @Test func aSlowReaderStopsTheWriter() throws {
    try two.connect()
    two.hosts[1].machine.sockets.links[0]!.room = 100_000
    let megabytes = [UInt8](repeating: 7, count: 3 << 20)
    two.hosts[0].machine.sockets.links[0]!.written = [.data(megabytes)]
    two.hosts[0].kernel.net.flush()
    two.deliver()
    func left() -> Int {
      guard case .data(let rest)? = two.hosts[0].machine.sockets.links[0]?.written.first else { return 0 }
      return rest.count
    }
    expectEqual(two.hosts[1].machine.sockets.links[0]?.received.count, 100_000)
    expectEqual(left(), megabytes.count - TCPConnection.windowSize)
    for _ in 0..<40 {
      two.hosts[1].machine.sockets.links[0]!.room = 100_000
      two.hosts[1].kernel.net.flush()
      two.deliver()
    }
    expectEqual(left(), 0)
    expectEqual(two.hosts[1].machine.sockets.links[0]?.received.count, megabytes.count)
  }

  @Test func aPortOfNobodyIsRefused() throws {
    two.socket(7, on: 0, isNonBlocking: true)
    try expectEqual(two.call(.connect, 7, "10.0.0.2:81", on: 0), .emulate(-115))
    two.deliver()
    expectEqual(two.error(of: 7, on: 0), 111)
    expectEqual(two.error(of: 7, on: 0), 0)
  }

  @Test func aCallThatWaitsGetsTheAnswer() throws {
    two.socket(7, on: 0)
    try expectEqual(two.call(.connect, 7, "10.0.0.2:81", on: 0), .block)
    two.deliver()
    expectEqual(two.hosts[0].takeWoken().map(\.resumption), [.decide])
    expectEqual(two.hosts[0].again(), .emulate(-111))
  }

  @Test func anAnswerThatNeverComesIsNotAwaitedForEver() throws {
    two.socket(7, on: 0)
    try expectEqual(two.call(.connect, 7, "10.0.0.2:81", on: 0), .block)
    two.hosts[0].advance(to: 126_000)
    expectEmpty(two.hosts[0].takeWoken())
    two.hosts[0].advance(to: 127_000)
    expectEqual(two.hosts[0].again(), .emulate(-110))
  }

  @Test func nothingLeavesTheCluster() throws {
    two.socket(7, on: 0)
    try expectEqual(two.call(.connect, 7, "93.184.216.34:80", on: 0), .emulate(-101))
    try expectEqual(two.call(.connect, 7, "10.0.0.3:80", on: 0), .emulate(-101))
    // AF_VSOCK.
    expectEqual(two.hosts[0].call(.socket, 40, 1), .emulate(-97))
    expectEmpty(two.lines)
    expectContains(two.hosts[0].remarks.first, "93.184.216.34:80")
  }

  @Test func dataForAClosedSocketIsRefused() throws {
    try two.connect()
    two.hosts[1].machine.sockets.links[0]!.written = [.closed]
    two.hosts[1].kernel.net.flush()
    two.deliver()
    expectEqual(two.hosts[0].machine.sockets.links[0]?.hasEnded, true)
    two.hosts[0].machine.sockets.links[0]!.written = [.data([1])]
    two.hosts[0].kernel.net.flush()
    two.deliver()
    expectEqual(two.hosts[0].machine.sockets.links[0]?.isClosed, true)
    // Who has read the end learns by a broken pipe.
    expectEqual(two.error(of: 7, on: 0), 32)
  }

  @Test func whoClosesWithoutReadingResetsTheConnection() throws {
    try two.connect()
    two.hosts[1].machine.sockets.links[0]!.written = [.closedWithUnreadData]
    two.hosts[1].kernel.net.flush()
    two.deliver()
    expectEqual(two.hosts[0].machine.sockets.links[0]?.isAborted, true)
    expectEqual(two.error(of: 7, on: 0), 104)
  }

  @Test func programsOfOneHostAreConnectedWithoutMessages() throws {
    two.socket(8, on: 0)
    try two.listen(8, "127.0.0.1:80", on: 0)
    two.socket(7, on: 0)
    try expectEqual(two.call(.connect, 7, "127.0.0.1:80", on: 0), .block)
    two.hosts[0].kernel.net.flush()
    expectEqual(two.hosts[0].takeWoken().map(\.resumption), [.decide])
    expectEqual(two.hosts[0].again(), .emulate(0))
    two.hosts[0].machine.sockets.links[0]!.written = [.data([1, 2, 3]), .endOfFile]
    two.hosts[0].kernel.net.flush()
    expectEqual(two.hosts[0].machine.sockets.links[1]?.received, [1, 2, 3])
    expectEqual(two.hosts[0].machine.sockets.links[1]?.hasEnded, true)
    expectEmpty(two.lines)
  }

  /// A socket without SO_REUSEADDR finds its port taken for a minute after its last connection.
  @Test func aPortIsNotFreeAtOnce() throws {
    try two.connect()
    two.hosts[1].machine.sockets.links[0]!.written = [.closed]
    two.hosts[1].kernel.net.flush()
    two.deliver()
    two.hosts[0].machine.sockets.links[0]!.written = [.closed]
    two.hosts[0].kernel.net.flush()
    two.deliver()
    two.hosts[1].machine.sockets.closed = [8, 9]
    two.socket(10, on: 1)
    try expectEqual(two.call(.bind, 10, "0.0.0.0:80", on: 1), .emulate(Self.taken))
    two.hosts[1].advance(to: 61_000)
    try expectEqual(two.call(.bind, 10, "0.0.0.0:80", on: 1), .emulate(0))
  }

  /// A host that is silent for too long ends a connection; one that answers does not.
  @Test(arguments: [true, false]) func aProgramMayGiveUpASilentHost(answers: Bool) throws {
    try two.connect()
    // SO_KEEPALIVE first, as programs do: it begins with two hours. Then 2 s of silence, 1 s apart, three times.
    for (level, name, value) in [(1, 9, 1), (6, 4, 2), (6, 5, 1), (6, 6, 3)] as [(UInt64, UInt64, Int32)] {
      two.hosts[0].set(value, at: 0x7000)
      expectEqual(two.hosts[0].call(.setsockopt, 7, level, name, 0x7000, 4), .emulate(0))
    }
    for second in 1...5 {
      expectEqual(two.error(of: 7, on: 0), 0)
      for host in two.hosts { host.advance(to: 1000 * second) }
      two.deliver { if !answers { $0 = [] } }
    }
    expectEqual(two.error(of: 7, on: 0), answers ? 0 : 110)
  }

  /// The real kernel has no more room for a length than this.
  @Test func aLengthBeyondAllMemoryIsNoTrap() throws {
    two.socket(6, on: 0, isStream: false)
    try expectEqual(two.call(.connect, 6, "10.0.0.2:53", on: 0), .emulate(0))
    for entry in 0..<2 as Range<UInt64> {
      two.hosts[0].set((UInt64(0x5000), UInt64.max), at: 0x7000 + 16 * entry)
    }
    expectEqual(two.hosts[0].call(.writev, 6, 0x7000, 2), .emulate(-90))
  }

  // MARK: Ports

  private static let taken = -98
  private static let unknown = -99

  @Test(arguments: [
    ("0.0.0.0:80", "0.0.0.0:80", taken), ("0.0.0.0:80", "127.0.0.1:80", taken),
    ("127.0.0.1:80", "10.0.0.1:80", 0),
    ("0.0.0.0:80", "0.0.0.0:81", 0), ("[::]:80", "0.0.0.0:80", taken), ("[::1]:80", "127.0.0.1:80", 0),
    ("0.0.0.0:80", "10.0.0.2:81", unknown), ("0.0.0.0:80", "9.9.9.9:81", unknown),
  ]) func aPortHasOneSocketForEachAddress(first: String, second: String, result: Int) throws {
    two.socket(5, on: 0, isV6: first.first == "[")
    two.socket(6, on: 0, isV6: second.first == "[")
    try expectEqual(two.call(.bind, 5, first, on: 0), .emulate(0))
    try expectEqual(two.call(.bind, 6, second, on: 0), .emulate(result))
    // A closed socket leaves its port to others.
    two.hosts[0].machine.sockets.closed = [5]
    try expectEqual(
      two.call(.bind, 6, second, on: 0), .emulate(result == Self.unknown ? result : result == 0 ? -22 : 0))
  }

  @Test func aPortOfIPv6OnlyLeavesThatOfIPv4() throws {
    two.socket(5, on: 0, isV6: true)
    two.hosts[0].set(Int32(1), at: 0x7000)
    expectEqual(two.hosts[0].call(.setsockopt, 5, 41, 26, 0x7000, 4), .emulate(0))
    try two.listen(5, "[::]:80", on: 0)
    two.socket(6, on: 0)
    try two.listen(6, "0.0.0.0:80", on: 0)
  }

  // MARK: UDP

  @Test func aDatagramHasItsSender() throws {
    two.socket(5, on: 1, isStream: false)
    try expectEqual(two.call(.bind, 5, "0.0.0.0:53", on: 1), .emulate(0))
    two.socket(6, on: 0, isStream: false)
    try expectEqual(two.call(.connect, 6, "10.0.0.2:53", on: 0), .emulate(0))
    two.hosts[0].set(UInt32(0x0403_0201), at: 0x7000)
    expectEqual(two.hosts[0].call(.write, 6, 0x7000, 4), .emulate(4))
    two.deliver()
    expectEqual(two.hosts[1].machine.sockets.datagrams[0], [[1, 2, 3, 4]])
    two.hosts[1].set(Int32(16), at: 0x6000)
    two.hosts[1].machine.descriptors[5]?.found = POLLIN
    let call = Syscall(.recvfrom, [5, 0x7000, 4, 0, 0x6100, 0x6000])
    expectEqual(two.hosts[1].kernel.decide(call, by: two.hosts[1].main), .emulate(4))
    var bytes = [UInt8](repeating: 0, count: 16)
    _ = bytes.withUnsafeMutableBytes { two.hosts[1].machine.read(two.hosts[1].process, at: 0x6100, into: $0) }
    expectEqual(SocketAddress(bytes)?.description, "10.0.0.1:32768")
  }
}

@Suite(.threaded) struct SegmentTests {
  @Test(arguments: [
    "0.0.0.0:0", "10.0.0.1:65535", "[::]:80", "[::1]:1", "[fd00::1]:2380", "[1:2:3:4:5:6:7:8]:9",
  ])
  func anAddressIsReadAsItIsWritten(text: String) throws {
    let address = try require(SocketAddress(text[...]))
    expectEqual(address.description, text)
    expectEqual(SocketAddress(address.bytes(isV6: address.host.v4 == nil)), address)
  }

  @Test(arguments: ["", "10.0.0.1", "10.0.0:1", "10.0.0.256:1", "[::1:1", "[1:2]:3", "10.0.0.1:65536"])
  func whatIsNoAddressIsNotRead(text: String) { expectEqual(SocketAddress(text[...]), nil) }

  @Test func aSegmentIsReadAsItIsWritten() throws {
    let from = try require(SocketAddress("10.0.0.1:32768"))
    let to = try require(SocketAddress("10.0.0.2:80"))
    let all = [UInt8](0...255)
    let contents: [Segment.Content] =
      [
        .syn, .synAck, .fin, .rst, .windowUpdate(7), .datagram([]), .data(Array("GET / HTTP/1.1\r\n".utf8)),
        .data(all),
      ]
      + (0..<5).map { .data(Array(all.dropFirst($0))) }
    for (number, content) in contents.enumerated() {
      let segment = Segment(from: from, to: to, number: number, content: content)
      expectEqual(Segment(segment.line(from: "n0", to: "n1")), segment)
    }
  }

  @Test(
    arguments: [
      (2380, [0x66, 0x65, 13, 10, 0, 0, 0, 0, 0, 0, 0, 0x2F, 8, 4], "MsgAppResp"),
      (2380, [0x34, 0x30, 13, 10, 2, 0, 0, 0, 0, 0, 0, 0, 0x37, 8, 3], "MsgApp"),
      (2380, [0x31, 0x33, 0x37, 13, 10, 0, 0, 0, 0, 0, 0, 1, 0x2F, 8, 3], "MsgApp"),
      (2380, [0x31, 13, 10, 1, 0, 0, 0, 0, 0, 0, 0, 3], "MsgApp"),
      (2380, [0x39, 13, 10, 0, 13, 10], "raft idle"),
      (2888, [0, 0, 0, 2, 0, 0, 0, 1, 0, 0, 0, 7], "PROPOSAL"),
      (5432, [0x64, 0, 0, 0, 9, 0x77, 1, 2, 3, 4], "WAL"),
      (80, [0, 0, 0, 2, 0, 0, 0, 1, 0, 0, 0, 7], "tcp"),
    ] as [(UInt16, [UInt8], String)]) func aMessageWithoutTextIsCalledByItsType(
      port: UInt16, bytes: [UInt8], label: String
    )
  {
    let from = SocketAddress(host: .loopback, port: 40000)
    let to = SocketAddress(host: .loopback, port: port)
    expectEqual(Segment(from: from, to: to, content: .data(bytes)).label, label)
  }

  @Test(arguments: [
    ("GET /version HTTP/1.1\r\nHost: n1\r\n\r\n", "GET /version"),
    ("POST /raft/8211f1d0f64f3269?x=1 HTTP/1.1\r\n\r\n", "POST /raft/…"),
    ("HTTP/1.1 200 OK\r\n\r\n", "HTTP 200"), ("*2\r\n$3\r\nget\r\n$1\r\nk\r\n", "GET"),
    ("$1\r\nv\r\n", "reply"),
    ("-MOVED\r\n", "error"), ("PUB subject 2\r\nhi\r\n", "PUB"), ("\u{0}\u{1}\n", "tcp"), ("text", "tcp"),
    ("-\u{0}\u{0}\u{1}INSERT\n", "tcp"),
  ]) func aSegmentIsCalledByWhatItSays(text: String, label: String) {
    let address = SocketAddress(host: .loopback, port: 1)
    expectEqual(Segment(from: address, to: address, content: .data(Array(text.utf8))).label, label)
  }
}
