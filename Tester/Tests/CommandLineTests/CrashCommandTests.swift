import Foundation
import TesterSupport
import Testing

/// `eddy crash` on shell commands that save the file `notes`.
@Suite(.threaded, .needsPtrace, .needsNamespaces) struct CrashCommandTests {
  static let replacing = "echo new > tmp && mv tmp notes"
  static let durable = "echo new > tmp && sync tmp && mv tmp notes && sync ."

  let folder: ProjectFolder

  /// The Compose file of the folder is no part of the test.
  init() throws {
    folder = try ProjectFolder(services: "db: {image: missing}")
    try folder.shell("echo old > notes; chmod 644 notes")
  }

  func crash(_ command: String, _ flags: String = "") throws -> (code: Int32, text: String) {
    try folder.eddy("crash '\(command)' \(flags)")
  }

  @Test func aKillDestroysAFileThatIsRewrittenInPlace() throws {
    let (code, text) = try crash("echo new > notes", "--no-reruns")
    expectEqual(code, 1, "\(text)")
    expectContains(text, "before the command: 4 bytes, \"old\\n\"")
    expectContains(text, "after the crash:    empty")
    expectContains(text, "replay: eddy crash 'echo new > notes' --fault 'on open#1 of notes: kill it'")
    #expect(text.contains(/Invalid: 1 distinct failure in \d+ of \d+ crash states/), "\(text)")
    for word in ["seed", "digest"] { expectLacks(text, word) }
    try expectEqual(folder.text(of: "notes"), "old\n")
  }

  @Test(arguments: [
    ("secrets/db", "k9f8e7d6"), ("a.json", #"{"stripeKey": "k9f8e7d6"}"#),
    ("b.json", #"{"tokens": ["k9f8e7d6"]}"#),
    ("c.conf", "bob:k9f8e7d6@tcp(db)"), ("cluster", "client-key-data: k9f8e7d6"), ("d", "ghp_k9f8e7d6Lm4Qx"),
    (".env.local", "SEED=k9f8e7d6"), ("credentials", "k9f8e7d6"), ("app.ini", "DB_PASSWORD=k9f8e7d6"),
    ("app.json", #"{"apiKey": "k9f8e7d6"}"#), ("app.yaml", "password:\n  k9f8e7d6"),
    ("app.conf", "db=postgres://a-long-user-name:k9f8e7d6@db"),
    ("wallet", "mnemonic k9f8e7d6"),
    ("site.pem", "-----BEGIN PRIVATE KEY-----\nk9f8e7d6"),
  ])
  func aFileThatMayHoldASecretIsNotQuoted(name: String, content: String) throws {
    try folder.shell("mkdir secrets; printf '%s\\n' '\(content)' > \(name); chmod 644 \(name)")
    let (code, text) = try crash("cp notes \(name)", "--no-reruns")
    expectEqual(code, 1, "\(text)")
    expectContains(text, "before the command: \(content.utf8.count + 1) bytes\n")
    expectLacks(text, "k9f8e7d6")
  }

  @Test(arguments: ["cd $PWD", "key=1"])
  func anOrdinaryNameIsNoSignOfASecret(content: String) throws {
    try folder.shell("echo '\(content)' > notes")
    try expectContains(crash("echo new > notes", "--no-reruns").text, "bytes, \"\(content)\\n\"")
  }

  @Test func aStoredRunHasNoBytesOfALostWrite() throws {
    let (code, text) = try crash(Self.replacing, "--disk-faults strict --no-reruns --store results")
    expectEqual(code, 1, "\(text)")
    let record = try folder.text(of: "results/latest/disks.jsonl")
    expectContains(record, #""bytes":"""#)
    expectLacks(record, Data("new\n".utf8).base64EncodedString())
  }

  @Test func aStoredRunHasNoCopyOfTheFiles() throws {
    try folder.shell("echo k9f8e7d6 > vault")
    let (code, text) = try crash("cp vault copy; echo new > notes", "--no-reruns --store results")
    expectEqual(code, 1, "\(text)")
    try expectEqual(
      folder.shell("grep -rl k9f8e7d6 results; ls results/latest/results.json").text,
      "results/latest/results.json\n")
  }

  @Test(arguments: [("test -s notes", "was empty"), ("grep -q new notes", "had its old content")])
  func aSilentCheckIsShownWithItsFile(check: String, content: String) throws {
    let (code, text) = try crash("echo new > notes", "--after '\(check)' --no-reruns")
    expectEqual(code, 1, "\(text)")
    expectContains(text, "and printed nothing.")
    expectContains(text, "`notes` \(content).")
    expectLacks(text, #""old"#)
  }

  @Test func aDurableReplacementPassesAllStates() throws {
    let (code, text) = try crash(Self.durable, "--disk-faults strict")
    expectEqual(code, 0, "\(text)")
    let counts = try require(text.firstMatch(of: /Checked (\d+) of (\d+) crash states/), "\(text)")
    expectEqual(counts.1, counts.2)
  }

  @Test(arguments: [
    ("cat notes", "", 2, "the command changes no file, so"),
    ("echo > other", "", 2, "changes no file that existed before it"),
    ("echo new > notes; exit 3", "", 2, "the command exited with code 3 without any crash"),
    ("echo new > notes", "--setup false", 2, "the command of --setup exited with code 1"),
    ("echo new > notes", "--after false", 2, "the check of --after exited with code 1"),
    ("echo new > notes", "--ignore notes", 2, "changes no file that existed before it"),
    ("true", "--after true --ignore notes", 254, "--ignore cannot be combined with --after"),
    ("true", "--disk-faults full", 254, "is not a crash"),
    ("no-such-program", "", 254, "cannot find the program"),
  ])
  func aTestThatShowsNothingSaysWhy(command: String, flags: String, expected: Int32, message: String) throws {
    let (code, text) = try crash(command, flags)
    expectEqual(code, expected, "\(text)")
    expectContains(text, message)
    expectLacks(text, "0 seeds")
  }
}
