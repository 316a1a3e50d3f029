import EddyComposeFiles
import EddyServices
import Foundation
import TesterSupport
import Testing

@Suite(.threaded) struct TextTests {
  @Test func scalarsAreTakenAsWritten() throws {
    let project = try ProjectFolder(
      service: "environment: {A: 0, B: yes, C: 1.10, D: 0755, E: 22:22, F: 'null', G: 1e3, H: '', I: null}")
    try expectEqual(
      project.environment(), ["A=0", "B=yes", "C=1.10", "D=0755", "E=22:22", "F=null", "G=1e3", "H="])
  }

  @Test func ownKeysCountBeforeMergedOnesAndOfThoseTheFirst() throws {
    let project = try ProjectFolder(
      """
      x-one: &one {A: 1, B: 1}
      x-two: &two {A: 2, B: 2, C: 2}
      services:
        a: {command: run, environment: {A: 0, <<: [*one, *two]}}
      """)
    try expectEqual(project.environment(), ["A=0", "B=1", "C=2"])
  }

  @Test(arguments: [
    ("$S/${S}x", "s/sx"), ("${E:-d}${U:-d}${S:-d}", "dds"), ("${E-d}|${U-d}", "|d"),
    ("${S:+p}${E:+q}${U:+r}", "p"),
    ("${S+p}${E+q}${U+r}", "pq"), ("${S:?no}${E?no}", "s"), ("${U:-${E:-${S}}!}", "s!"),
    ("$$S $${S} $$$S", "$S ${S} $s"),
    ("$ $1 $(x) 5$", "$ $1 $(x) 5$"), ("${S:-${U:?no}}", "s"), ("${U:-{a}}}", "{a}}"), ("$D", "$S"),
    ("é$Sé", "ésé"),
  ])
  func variablesAreSubstituted(written: String, meant: String) throws {
    let project = try ProjectFolder(service: "environment: ['V=\(written)']")
    project.file.variables = ["S": "s", "E": "", "D": "$S"]
    try expectEqual(project.environment(), ["V=" + meant])
    expectEmpty(try project.notes())
  }

  @Test func theProcessCountsBeforeDotEnvAndAMissingVariableIsNoted() throws {
    let project = try ProjectFolder(
      service: "environment: [X=$A$B$C, B, NONE, P=$COMPOSE_PROJECT_NAME]",
      [".env": "A=file\nB=<$A>\nCOMPOSE_PROJECT_NAME=My.Shop"])
    project.file.variables = ["A": "own"]
    try expectEqual(project.environment(), ["B=<own>", "P=myshop", "X=own<own>"])
    try expectEqual(
      project.notes(), ["unset environment variables default to an empty string: C (compose.yaml:3)"])
  }

  @Test func anEnvironmentFileHasQuotesCommentsAndVariables() throws {
    let text = #"""
      # comment
      export A = one # comment
      B=x#y
      C="$A\t\"q\" \$A # kept" # comment
      D='$A\t\'
      two'
      E=
      F
      G: ${NONE:-g}
      UNSET
      """#
    let project = try ProjectFolder(
      service: "env_file: [a.env, {path: none.env, required: false}, {path: raw.env, format: raw}]",
      ["a.env": text, "raw.env": "R=\"$A\" # r\n"])
    project.file.variables = ["F": "f"]
    try expectEqual(
      project.environment(),
      [
        "A=one", "B=x#y", "C=one\t\"q\" $A # kept", "D=$A\\t'\ntwo", "E=", "F=f", "G=g", "R=\"$A\" # r",
      ])
  }

  @Test(arguments: [
    ("A='x\ny'\nB C=1", "a.env:3: expected NAME=VALUE"),
    ("\nA=\"x\n", "a.env:2: unclosed quote"),
    ("\n\nA=${U:?set it}", "a.env:3: environment variable U is not set: set it"),
  ])
  func aMistakeInAnEnvironmentFileHasItsLine(text: String, start: String) throws {
    try expectPrefix(ProjectFolder(service: "env_file: a.env", ["a.env": text]).refusal, start)
  }

  @Test(arguments: [String.Encoding.utf8, .utf16LittleEndian, .utf16BigEndian])
  func filesFromWindowsMeanTheSame(encoding: String.Encoding) throws {
    let files = [
      "compose.yaml": "services:\n  a:\n    command:\n    - |\n      é\n      $B\n    env_file: .env\n",
      ".env": "B=b\nC=\"c\nd\"\n",
    ]
    let project = try ProjectFolder("", files)
    let clean = try project.read()
    for (name, text) in files {
      let saved = "\u{FEFF}" + text.replacingOccurrences(of: "\n", with: "\r\n")
      try project.write(name, bytes: require(saved.data(using: encoding)))
    }
    try expectEqual(project.read(), clean)
    try project.write(".env", bytes: Data("A=1\nB=".utf8) + [0xE9])
    expectPrefix(project.refusal, ".env:2: this line is not valid UTF-8 text")
  }

  @Test(arguments: [
    ("", "1: the file defines no services"), ("- a", "1: the file must be a map"),
    (
      "services:\n\ta: {}",
      "2: invalid YAML: found character that cannot start any token. Indent with spaces"
    ),
    ("services:\n  a: {}\n  a: {}", "3: duplicate key \"a\" (first defined on line 2)"),
    ("x-a: &a [*a]", "1: anchor &a must be fully defined"),
    ("\nServices: {}", "2: unknown key \"Services\" in the file; did you mean services?"),
    ("web:\n  image: a", "1: service \"web\" must be nested under"),
    ("x-a: &a\n  tty: maybe\nservices:\n  a:\n    <<: *a\n    command: run", "2: tty must be true or false"),
    ("x-a: " + String(repeating: "[", count: 100), "1: lists and maps are nested more than 32 levels deep"),
    ("x-a: " + String(repeating: "${A:-", count: 100), "1: ${…} is nested more than 32 levels deep"),
  ])
  func aFileThatCannotBeReadIsRefusedWithItsLine(text: String, start: String) throws {
    try expectPrefix(ProjectFolder(text).refusal, "compose.yaml:" + start)
  }

  @Test func whatComesAlongFromAWebPageIsNamed() throws {
    try expectContains(ProjectFolder("name:\u{A0}a\nservices: {}").refusal, "no-break space")
    try expectContains(ProjectFolder("```yaml\nservices: {}\n```").refusal, "Markdown")
  }
}
