import EddyVirtualProcesses
import EddyWire
import TesterSupport
import Testing

@Suite(.threaded) struct HeldSegmentTests {
  private func line(_ field: String, _ value: String) -> [UInt8] {
    let text: String = #"{"src":"a","dest":"b","body":{"type":"x","tcp":"data","\#(field)":"\#(value)"}}"#
    return Array(text.utf8)
  }

  private func line(encoding data: String) -> [UInt8] { line("bytes", [UInt8](data.utf8).base64) }

  @Test func aResponseAnnouncesTheEndOfItsConnection() {
    let expected: [UInt8] = line(encoding: "HTTP/1.1 200 OK\r\nConnection: close\r\n\r\nx")
    let text: [UInt8] = line("text", #"HTTP/1.1 200 OK\r\n\r\nx"#)
    let binary: [UInt8] = line(encoding: "HTTP/1.1 200 OK\r\n\r\nx")
    expectEqual(HeldSegment.endingKeepAlive(text), expected)
    expectEqual(HeldSegment.endingKeepAlive(binary), expected)
  }

  @Test(arguments: ["HTTP/1.1 101 Switching\r\n\r\n", "GET / HTTP/1.1\r\n\r\n", "+OK\r\n", "HTTP/1.1 2"])
  func otherDataIsUnchanged(data: String) {
    let original: [UInt8] = line(encoding: data)
    expectEqual(HeldSegment.endingKeepAlive(original), original)
  }
}
