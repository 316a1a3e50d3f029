import EddyHistory
import Foundation
import TesterSupport
import Testing

/// Texts as editors and other systems save them.
@Suite(.threaded) struct TextDecoderTests {
  /// In UTF-16, the bytes of the Chinese words are `W[&{:Nzz`, and those of the last line include `,` and `;`.
  private static let text = "{\"value\":\"é € 𝄞 字符为空\"}\r\nn1\n检查本地主机版本\n"
  private static let utf16: [UInt8] = bytes("\u{FEFF}" + text, .utf16LittleEndian)

  private static func bytes(_ text: String, _ encoding: String.Encoding) -> [UInt8] {
    Array(text.data(using: encoding) ?? Data())
  }

  @Test(arguments: [
    Array(text.utf8), Array("\u{FEFF}\(text)".utf8), utf16, bytes("\u{FEFF}" + text, .utf16BigEndian),
  ])
  func textIsReadInPiecesOfAnyLength(file: [UInt8]) throws {
    try expectEqual(TextDecoder.text(file), Self.text)
    for length in 1...7 {
      var decoder = TextDecoder()
      var read: [UInt8] = []
      for start in stride(from: 0, to: file.count, by: length) {
        Array(file[start..<min(file.count, start + length)]).withUnsafeBytes {
          decoder.decode($0) { read += $0 }
        }
      }
      try expectEqual(read + decoder.finish(), Array(Self.text.utf8), "\(length)")
    }
  }

  @Test(arguments: [[], [0x41], [0xEF, 0xBB, 0xBF], [0xFF, 0xFE]] as [[UInt8]])
  func shortFilesAreRead(file: [UInt8]) throws {
    try expectEqual(TextDecoder.utf8(file), file.filter { $0 == 0x41 })
  }

  @Test(
    arguments: [
      (utf16 + [0x41], "not valid UTF-16"), (utf16 + [0x34, 0xD8], "not valid UTF-16"),
      (bytes("\u{FEFF}" + text, .utf32LittleEndian), "not valid UTF-16"),
      (bytes(text, .utf16LittleEndian), "neither UTF-8 nor UTF-16"),
      ([0x41, 0xE9], "neither UTF-8 nor UTF-16"),
      (utf16 + Array(#"{"f":"read","end":2}"#.utf8), "has lines in UTF-8"),
      (utf16 + Array("0,read,77,5,6\n".utf8) + utf16, "has lines in UTF-8"),
      (bytes("\u{FEFF}" + text, .utf32BigEndian), "neither UTF-8 nor UTF-16"),
      (utf16 + Array("{:type :ok, :f :get}".utf8) + utf16, "has lines in UTF-8"),
    ] as [([UInt8], String)])
  func bytesThatAreNotTextAreRejected(file: [UInt8], cause: String) {
    let problem = #expect(throws: TextDecoder.Problem.self) { try TextDecoder.text(file) }
    expectContains(problem?.description, cause)
  }

  @Test func aLogKeepsItsBinaryBytes() throws {
    let log: [UInt8] = [0x41, 0, 0x42, 0, 0xFF, 10]
    try expectEqual(TextDecoder.utf8(log), log)
  }
}
