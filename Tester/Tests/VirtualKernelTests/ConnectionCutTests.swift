import EddyHistory
import TesterSupport
import Testing

@testable import EddyVirtualKernel

@Suite(.threaded) struct ConnectionCutTests {
  private let two = TwoHosts()

  /// `>` is a write of the client, and `<` one of the server. `~` is CRLF, and a final `!` closes the socket.
  @discardableResult
  private func write(_ step: some StringProtocol) -> Int {
    let (host, text) = (step.hasPrefix(">") ? 0 : 1, String(step.dropFirst()).filter { $0 != "!" })
    let data = Array(text.replacing("~", with: "\r\n").utf8)
    two.hosts[host].machine.sockets.links[0]?.written =
      (data.isEmpty ? [] : [.data(data)]) + (step.hasSuffix("!") ? [.closed] : [])
    two.hosts[host].kernel.net.flush()
    return host
  }

  /// Plays all writes but the last, and returns that.
  private func prepare(_ steps: String) throws -> Substring {
    try two.connect()
    let all = steps.replacing("HTTP|", with: ">GET / HTTP/1.1~~|").split(separator: "|")
    for step in all.dropLast() {
      write(step)
      two.deliver()
    }
    return all[all.count - 1]
  }

  private func sent() -> String {
    two.run(until: 10).map { sent in
      guard case .data(let data) = sent.segment.content else { return "\(sent.segment.content)" }
      return String(decoding: data, as: UTF8.self).replacing("\r\n", with: "~")
    }.joined(separator: " ")
  }

  private func closeAll() { for host in two.hosts { host.kernel.net.faults.chances[.closed] = 1 } }

  private func received(by host: Int) -> String {
    String(decoding: two.hosts[host].machine.sockets.links[0]?.received ?? [], as: UTF8.self)
  }

  @Test(arguments: [
    (">*1~$3~GET~|<$5~12345~", ConnectionCut.closeInside, "$5~1 fin"),
    (">*1~$3~GET~|<$5~12345~", .resetInside, "$5~1 rst"),
    ("HTTP|<HTTP/1.0 200~Content-Length: 5~~12345!", .closeInside, "HTTP/1.0 200~Content-Length: 5~~12 fin"),
    ("HTTP|<HTTP/1.0 200~|<Content-Length: 1~~1", .closeInside, "Content-Length: 1~~ fin"),
    ("HTTP|<HTTP/1.0 200~~12345", .closeInside, "HTTP/1.0 200~~12 rst"),
  ])
  func `half of a reply arrives`(steps: String, kind: ConnectionCut, result: String) throws {
    let host = write(try prepare(steps))
    let line = two.lines[0].line
    two.deliver { $0 = [] }
    two.hosts[host].kernel.net.cutConnection(of: line, by: kind)
    expectEqual(sent(), result)
  }

  @Test(arguments: [
    ("HTTP|", "fin"), (">*1~$3~GET~|<:1~!", "fin"), (">\0\0\0\u{8}\0\u{3}\0\0|<R", "fin"),
    ("HTTP|<HTTP/1.0 200~~1!", "fin"), ("HTTP|<HTTP/1.1 200~Transfer-Encoding: chunked~~|<1~", "fin"),
    ("HTTP|<HTTP/1.0 200~|<Content-Length: 1~~1", "rst"),
    ("HTTP|<HTTP/1.0 200~~|>body|<1", "rst"), ("HTTP|<HTTP/1.0 200~~|>body", "rst"),
    (">a|<a|>b|<b|>c|<c|>d", "fin"), (">a|<a|>b|<b|>c|<c|>d|<d!", "rst"),
    (">get|<value!", "rst"), ("<hello|>login|<ok|>get|<value", "rst"), (">upload!", "rst"),
  ])
  func `FIN is used only where it cannot end a message`(steps: String, ending: String) throws {
    let last = try prepare(steps)
    closeAll()
    write(last)
    expectEqual(sent(), ending)
  }

  @Test(arguments: [(">get|<value|>!|<!", false), (">get|<value!|>!", true)])
  func `both hosts remember whether the server ends its replies with FIN`(steps: String, closes: Bool) throws
  {
    write(try prepare(steps))
    expectEqual(two.hosts.flatMap(\.kernel.net.faults.closesAfterReply.values), [closes, closes])
  }

  @Test func `a cut end that has closed rejects data, and ignores a late SYN`() throws {
    let last = try prepare("HTTP|<HTTP/1.0 200~~!")
    two.hosts[1].kernel.net.faults.chances[.closed] = 1
    write(last)
    let fin = try require(two.run(until: 10).first?.segment)
    two.hosts[1].kernel.net.receive(
      Segment(from: fin.to, to: fin.from, content: .syn).line(from: "n0", to: "n1"))
    write(">more")
    expectEqual(sent(), "more rst")
  }

  @Test func `a peer that may have filled the window gets room to learn of the cut`() throws {
    let last = try prepare("HTTP|<HTTP/1.0 200~~")
    two.hosts[1].kernel.net.table.connections[0]?.receivedCount = TCPConnection.windowSize
    closeAll()
    write(last)
    expectEqual(sent(), "fin windowUpdate(65536)")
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
