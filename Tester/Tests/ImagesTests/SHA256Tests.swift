import CEddyDigest
import EddyDigest
import TesterSupport
import Testing

@Suite(.threaded) struct SHA256Tests {
  /// The examples of FIPS 180-4, and lengths on both sides of a block's end.
  @Test(arguments: [
    ("", "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855"),
    ("abc", "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad"),
    (
      "abcdbcdecdefdefgefghfghighijhijkijkljklmklmnlmnomnopnopq",
      "248d6a61d20638b8e5c026930c3e6039a33ce45964ff2167f6ecedd419db06c1"
    ),
    (String(repeating: "a", count: 55), "9f4390f8d30c2dd92ec9f095b65e2b9ae9b0a925a5258e241c9f1e910f734318"),
    (String(repeating: "a", count: 64), "ffe054fe7ae0cb6dc65c3af9b61d5209f439851db43d0ba5997337df154668eb"),
    (
      String(repeating: "a", count: 1_000), "41edece42d63e8d9bf515a9ba6932e1c20cbc9f5a5d134645adb5db1b9737ea3"
    ),
  ]) func sha256(message: String, digest: String) {
    let bytes = [UInt8](message.utf8)
    expectEqual(SHA256(bytes).hexadecimal, digest)
    for length in [1, 7, 63, 64, 65, 200] {
      var hash = SHA256()
      for start in stride(from: 0, to: bytes.count, by: length) {
        bytes[start...].prefix(length).withUnsafeBytes { hash.add($0) }
      }
      expectEqual(hash.hexadecimal, digest)
    }
  }

  @Test func everyProcessorComputesTheSame() {
    let blocks = (0..<640).map { UInt8(truncatingIfNeeded: $0 * $0 / 3) }
    var (first, second) = ([UInt32](1...8), [UInt32](1...8))
    eddy_sha256_add(&first, blocks, 10)
    eddy_sha256_add_portably(&second, blocks, 10)
    expectEqual(first, second)
  }
}
