import EddyHistory
import Foundation
import TesterSupport
import Testing

/// Texts as editors and other systems save them.
@Suite(.threaded) struct TextDecoderTests {
  private static let text = "{\"value\":\"é € 𝄞\"}\r\nn1\n"

  /// The text in an encoding, with a byte-order mark or without.
  static let files: [(String, [UInt8])] = [
    ("UTF-8", Array(text.utf8)), ("UTF-8, marked", [0xEF, 0xBB, 0xBF] + Array(text.utf8)),
    ("UTF-16LE", bytes(.utf16LittleEndian)), ("UTF-16LE, marked", [0xFF, 0xFE] + bytes(.utf16LittleEndian)),
    ("UTF-16BE", bytes(.utf16BigEndian)), ("UTF-16BE, marked", [0xFE, 0xFF] + bytes(.utf16BigEndian)),
    ("UTF-32LE, marked", [0xFF, 0xFE, 0, 0] + bytes(.utf32LittleEndian)),
    ("UTF-32BE, marked", [0, 0, 0xFE, 0xFF] + bytes(.utf32BigEndian)),
  ]

  private static func bytes(_ encoding: String.Encoding) -> [UInt8] {
    Array(text.data(using: encoding) ?? Data())
  }

  @Test(arguments: files) func everyEncodingIsReadInPiecesOfAnyLength(name: String, file: [UInt8]) {
    expectEqual(String(decoding: TextDecoder.utf8(file), as: UTF8.self), Self.text)
    for length in 1...7 {
      var decoder = TextDecoder()
      var read: [UInt8] = []
      for start in stride(from: 0, to: file.count, by: length) {
        Array(file[start..<min(file.count, start + length)]).withUnsafeBytes {
          decoder.decode($0) { read += $0 }
        }
      }
      decoder.decode(UnsafeRawBufferPointer(start: nil, count: 0), isLast: true) { read += $0 }
      expectEqual(String(decoding: read, as: UTF8.self), Self.text, "\(length)")
    }
  }

  @Test(arguments: [[], [0x41], [0xEF, 0xBB, 0xBF]] as [[UInt8]]) func shortFilesAreRead(file: [UInt8]) {
    expectEqual(TextDecoder.utf8(file), file.filter { $0 == 0x41 })
  }

  @Test func halfACharacterIsReplaced() {
    expectEqual(TextDecoder.utf8([0xFF, 0xFE, 0x41, 0, 0x34, 0xD8]), Array("A\u{FFFD}".utf8))
    expectEqual(TextDecoder.utf8([0xFF, 0xFE, 0x34, 0xD8, 0x41, 0, 0x42]), Array("\u{FFFD}A\u{FFFD}".utf8))
  }
}
