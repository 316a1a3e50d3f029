import Testing

@testable import EddyReport

struct ContentSecurityPolicyTests {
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
    let bytes = SHA256([UInt8](message.utf8)).bytes
    #expect(bytes.map { ($0 < 16 ? "0" : "") + String($0, radix: 16) }.joined() == digest)
  }

  @Test func aPolicyNamesWhatMayRun() {
    let policy = PageShell(title: "", stylesheet: "p{}", script: "alert(1)").text { _ in }
    #expect(policy.contains("default-src 'none'"))
    #expect(policy.contains("style-src 'sha256-"))
    #expect(policy.contains("script-src 'sha256-bhHHL3z2vDgxUt0W3dWQOrprscmda2Y5pLsLg4GF+pI='"))
    #expect(!PageShell(title: "", stylesheet: "p{}").text { _ in }.contains("script-src"))
    #expect(!policy.contains("unsafe"))
  }
}
