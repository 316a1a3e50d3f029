import Foundation
import TesterSupport
import Testing

/// The results in a file of `--findings` count only for what they have tested.
@Suite(.threaded, .needsPtrace) struct ChangedFindingsTests {
  private let idle = "client: {command: sleep infinity}"

  @Test(
    .needsNamespaces,
    arguments: [
      ("export CODE=1", "the environment of client")
    ]) func findingsOfAnEarlierProjectAreNotReused(change: String, input: String) throws
  {
    let project = try ProjectFolder(
      services:
        "client: {command: sleep infinity, environment: {CODE: '${CODE:-0}'}, volumes: [./lib:/lib2, '.:/all']}",
      commands: ["anytime_a": "exit $CODE"])
    let sweep =
      "eddy simulate --test client:test --time-limit 3 --seeds 1..2 --findings found.jsonl --junit out.xml"
    let again = try project.shell("mkdir lib; touch lib/helper; \(sweep) > first.log 2>&1 && \(sweep)")
    expectEqual(again.code, 0, "\(again.text)")
    expectContains(again.text, "resuming from found.jsonl, which has the results of 2 seeds")
    let changed = try project.shell("\(change); \(sweep)")
    expectEqual(changed.code, 254, "\(changed.text)")
    expectContains(changed.text, input)
  }

  @Test func findingsOfAnEarlierProgramAreNotReused() throws {
    let project = try ProjectFolder(services: idle)
    try project.write("node.sh", "#!/bin/sh\n. \(project.url.path)/library.sh\n")
    let sweep = "eddy simulate --bin ./node.sh --check none --seeds 1..1 --findings found.jsonl"
    try expectEqual(project.shell("echo true > library.sh; \(sweep)").code, 0)
    let (code, text) = try project.shell("echo false > library.sh; \(sweep)")
    expectEqual(code, 254, "\(text)")
    expectContains(text, "before ./library.sh changed")
  }

  @Test(.needsNamespaces, arguments: ["old new"])
  func aSummaryKeepsTwoVersionsOfAProjectApart(files: String) throws {
    let project = try ProjectFolder(services: idle, commands: ["serial_driver_a": "true"])
    let sweep =
      "eddy simulate --test client:test --swarm --nemesis pause --time-limit 20 --seeds 1..2 --findings"
    try project.shell("\(sweep) old; echo 'sleep infinity' >> test/serial_driver_a; \(sweep) new")
    let (code, text) = try project.eddy("summary \(files)")
    expectEqual(code, 2, "\(text)")
    expectContains(text, "2 seeds, 0 failing\n")
    expectContains(text, "2 unknown")
  }

  @Test func aSummaryRejectsPartsWithDifferentComposeFiles() throws {
    let project = try ProjectFolder(services: "client: {command: 'true'}")
    let sweep = "eddy simulate --seeds 1..2"
    let (code, text) = try project.shell(
      """
      \(sweep) --part 1/2 --findings a; sed -i s/sample/other/ compose.yaml; \(sweep) --part 2/2 --findings b
      eddy summary a b
      """)
    expectEqual(code, 254, "\(text)")
    expectContains(text, "a and b differ in ./compose.yaml")
  }

  @Test(.needsNamespaces) func shardsMergeAndResumeInAnotherCheckout() throws {
    let project = try ProjectFolder(services: idle)
    for checkout in ["one", "two"] {
      try project.write(
        "\(checkout)/compose.yaml",
        "services: {job: {command: 'true', environment: {AT: $PWD}, volumes: ['.:/all']}}")
    }
    let sweep = "eddy simulate $PWD/compose.yaml --seeds 1..2"
    let (code, text) = try project.shell(
      """
      set -e; cd one; \(sweep) --part 1/2 --findings a.jsonl --store results-1
      cd ../two; cp -r ../one/a.jsonl ../one/results-1 .; touch c.jsonl slurm-7_1.err; PATH=$PATH:/elsewhere
      \(sweep) --part 2/2 --findings b.jsonl; \(sweep) --part 1/2 --findings a.jsonl
      eddy summary a.jsonl b.jsonl
      """)
    expectEqual(code, 0, "\(text)")
    expectContains(text, "resuming")
    expectLacks(text, "differ")
  }

  @Test(.needsNamespaces) func aVirtualEnvironmentHidesOnlyItsOwnFiles() throws {
    let project = try ProjectFolder(services: "job: {command: 'true', volumes: ['.:/all']}")
    let installed: [String] = ["pyvenv.cfg", "bin/activate", "bin/pip", "lib/python3/site-packages/a.pth"]
    let sweep = "simulate --seeds 1..1 --findings a.jsonl"
    for place in ["one", "two"] {
      for file in installed + installed.map({ "api/.venv/\($0)" }) {
        try project.write(file, "#!/\(place)/bin/python")
      }
      try expectEqual(project.eddy(sweep).code, 0)
    }
    try project.write("bin/serve", "exit 1")
    try project.write("lib/python3/site-packages/library.py", "upgraded")
    let (code, text) = try project.eddy(sweep)
    expectEqual(code, 254, "\(text)")
    expectContains(text, "before ./bin and ./lib changed")
  }

  /// Removes what earlier versions did not write.
  private let downgrade =
    #"sed -i -e 's/,"inputs":.*/}/' -e '/"evidence"/d' -e '/"kind":"incomplete"/d' found.jsonl"#

  @Test(.needsNamespaces) func aCommandThatAnEarlierVersionOnlyKilledIsAGap() throws {
    let project = try ProjectFolder(services: idle, commands: ["singleton_driver_a": "sleep 10"])
    let sweep =
      "eddy simulate . --test client:test --fault 'kill client 1..2' --seeds 1..2 --findings found.jsonl"
    try project.shell("\(sweep); \(downgrade)")
    for command in ["eddy summary found.jsonl", sweep] {
      let (code, text) = try project.shell("\(command) --junit out.xml")
      expectEqual(code, 2, "\(text)")
      expectContains(text, "singleton_driver_a in client was killed")
      try expectContains(project.text(of: "out.xml"), "from an earlier version")
    }
  }
}
