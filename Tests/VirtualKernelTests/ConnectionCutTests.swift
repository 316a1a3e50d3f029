import EddyHistory
import Expectations
import TestThreads
import Testing

@testable import EddyVirtualKernel

@Suite(.threaded) struct ConnectionCutTests {
  private let two = TwoHosts()

  /// `>` is a write of the client, and `<` one of the server. A final `.` ends the stream.
  @discardableResult
  private func write(_ step: some StringProtocol) -> Int {
    let (host, text) = (step.hasPrefix(">") ? 0 : 1, String(step.dropFirst()).filter { $0 != "." })
    let data = Array(text.replacing("~", with: "\r\n").utf8)
    two.hosts[host].machine.sockets.links[0]?.written =
      [.data(data)] + (step.hasSuffix(".") ? [.endOfFile] : [])
    two.hosts[host].kernel.net.flush()
    return host
  }

  private func received(by host: Int) -> String {
    String(decoding: two.hosts[host].machine.sockets.links[0]?.received ?? [], as: UTF8.self)
  }

  /// The writes, how the last one is cut, and what its receiver then gets.
  private static let cuts: [(String, ConnectionCut, String)] = [
    (">*1~$3~GET~|<$5~12345~", .close, "fin"),
    (">*1~$3~GET~|<$5~12345~", .closeInside, "$5~1 fin"),
    (">*1~$3~GET~|<$5~12345~", .resetInside, "$5~1 rst"),
    (">GET / HTTP/1~~", .close, "fin"),
    (">get|<value.", .close, "fin"),
    (">get|<a|>get|<value", .closeInside, "va fin"),
    (">get|<a|>get", .close, "fin"),
    // In these, FIN could be the end of the message.
    (">get|<value.", .closeInside, "va rst"),
    (">get|<first|<second", .close, "rst"),
    ("<hello|>get|<value", .closeInside, "va rst"),
    (">get|<a|>get|<value.", .closeInside, "va rst"),
    (">upload.", .close, "rst"),
    (">upload.|<ok", .close, "rst"),
    ("<time", .close, "rst"),
  ]

  private func cut(_ kind: ConnectionCut, on host: Int) -> String {
    let line = two.lines[0].line
    two.deliver { $0 = [] }
    two.hosts[host].kernel.net.cutConnection(of: line, by: kind)
    return two.run(until: 10).map { sent in
      guard case .data(let data) = sent.segment.content else { return "\(sent.segment.content)" }
      return String(decoding: data, as: UTF8.self).replacing("\r\n", with: "~")
    }.joined(separator: " ")
  }

  @Test(arguments: cuts)
  func `FIN is used only where it cannot end a message`(steps: String, kind: ConnectionCut, result: String)
    throws
  {
    try two.connect()
    var host = 0
    for step in steps.split(separator: "|") {
      two.deliver()
      host = write(step)
    }
    expectEqual(cut(kind, on: host), result)
  }

  @Test(arguments: [
    ("Content-Length: 5", "fin"), ("Transfer-Encoding: chunked", "fin"), ("Server: a", "rst"),
  ])
  func `HTTP is cut in its body, and with FIN only if that has a length`(header: String, ending: String)
    throws
  {
    try two.connect()
    write(">GET / HTTP/1~~")
    two.deliver()
    two.hosts[1].machine.sockets.links[0]?.written = [
      .data(Array("HTTP/1.0 200 OK\r\n\(header)\r\n\r\n12345".utf8))
    ]
    two.hosts[1].kernel.net.flush()
    expectEqual(cut(.closeInside, on: 1), "HTTP/1.0 200 OK~\(header)~~12 \(ending)")
  }

  @Test func `after a close, both ends read EOF, and their writes get RST`() throws {
    try two.connect()
    two.hosts[0].kernel.net.faults.chances[.closed] = 1
    write(">GET / HTTP/1~~")
    two.run(until: 10, isCut: true)
    two.run(until: 1000)
    expectEqual(two.hosts.map { $0.machine.sockets.links[0]?.hasEnded }, [true, true])
    expectEqual([two.error(of: 7, on: 0), two.error(of: 9, on: 1)], [0, 0])
    write("<late")
    write(">late")
    two.run(until: 2000)
    expectEqual([two.error(of: 7, on: 0), two.error(of: 9, on: 1)], [32, 32])
    expectEqual(received(by: 0) + received(by: 1), "")
  }

  @Test(arguments: [(MessageFate.reset, 0), (.closed, 0), (.cut, 1448)])
  func `a discarded write is recorded`(fate: MessageFate, kept: Int) throws {
    try two.connect()
    var discarded: [Int?] = []
    two.hosts[0].kernel.net.faults.chances[fate] = 1
    two.hosts[0].kernel.net.faults.didDiscard = { line, _ in discarded.append(Segment(line)?.packetLength) }
    write(">" + String(repeating: "a", count: 2000))
    write(">b")
    let sent = two.run(until: 10).map { $0.segment.packetLength - 40 }
    expectEqual(discarded, [2040, 41])
    expectEqual(sent.reduce(0, +), kept)
  }
}
