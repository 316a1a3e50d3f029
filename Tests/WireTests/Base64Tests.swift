import EddyWire
import TestSupport
import Testing

@Suite(.threaded) struct Base64Tests {
  /// The examples of RFC 4648, section 10.
  @Test(arguments: [
    ("", ""), ("f", "Zg=="), ("fo", "Zm8="), ("foo", "Zm9v"), ("foob", "Zm9vYg=="), ("fooba", "Zm9vYmE="),
    ("foobar", "Zm9vYmFy"), ("\u{3FF}\u{3FF}", "z7/Pvw=="),
  ]) func examples(text: String, encoded: String) {
    expectEqual([UInt8](text.utf8).base64, encoded)
    expectEqual([UInt8](base64: encoded), [UInt8](text.utf8))
  }

  @Test func everyByteIsReadAsItIsWritten() {
    for start in 0..<4 {
      let bytes = (start..<256).map { UInt8($0) }
      expectEqual([UInt8](base64: bytes.base64), bytes)
    }
  }

  @Test(arguments: ["Z", "Zg=", "Zg", "Z===", "Zm9-", "Zg==Zg==", "====", "Zm 9"])
  func otherTextIsRefused(text: String) { expectEqual([UInt8](base64: text), nil) }
}
