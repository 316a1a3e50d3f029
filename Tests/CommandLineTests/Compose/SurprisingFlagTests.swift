import Expectations
import Foundation
import Skipping
import TestThreads
import Testing

/// Flags do what they say, or get a warning, and overwrite nothing by mistake.
@Suite(.threaded) struct SurprisingFlagTests {
  private func project(_ command: String = "'true'") throws -> ProjectFolder {
    try ProjectFolder(services: "client: {command: \(command)}")
  }

  @Test(.needsNamespaces, arguments: ["", "--swarm --seeds 1..2", "--node-count 3 --topology line"])
  func aComposeFileInTheWorkingDirectoryIsTested(flags: String) throws {
    let (code, text) = try project("'false'").eddy("simulate \(flags)")
    expectEqual(code, 1, "\(text)")
    expectPrefix(text, "Testing the Compose project sample (compose.yaml): 1 service")
    expectEqual(text.contains("warning: --topology has no effect"), flags.contains("--topology"), "\(text)")
  }

  @Test(
    .needsPtrace,
    arguments: [
      ("simulate -w echo --time-limit 1", "Testing the built-in nodes of echo."),
      ("simulate --bin /bin/true --check none", "Testing /bin/true with --check none."),
      (
        "test -w echo --time-limit 0.1 --rate 100 --init-timeout \(hangLimit)",
        "Testing eddy-node with the workload echo."
      ),
    ]) func theFirstLineSaysWhatIsTested(command: String, line: String) throws
  {
    let (code, text) = try project("'false'").eddy(command)
    expectEqual(code, 0, "\(text)")
    expectPrefix(text, line + "\n")
  }

  @Test(
    .needsNamespaces,
    arguments: [
      ("compose.yaml", "--stalls 900")
    ]) func aFlagWithoutAnEffectGetsAWarning(target: String, flag: String) throws
  {
    let (code, text) = try project().eddy("simulate \(target) \(flag)")
    expectEqual(code, 0, "\(text)")
    expectContains(text, "\(flag.prefix { $0 != " " }) has no effect")
  }

  @Test(
    .needsNamespaces,
    arguments: [
      ("simulate --junit", "compose.yaml")
    ]) func anOutputFlagLeavesAnotherKindOfFileAlone(command: String, path: String) throws
  {
    let project = try project()
    try project.shell(
      """
      eddy simulate --seeds 1..1 --findings found.jsonl; cp found.jsonl other.jsonl; eddy simulate; mkdir site
      echo '{"name": "app"}' > package.json; echo '<project/>' > pom.xml; echo '<!DOCTYPE html>' > site/index.html
      echo '<phpunit><testsuites/></phpunit>' > phpunit.xml; echo '<svg xmlns="http://www.w3.org/2000/svg"/>' > logo.svg
      """)
    let before = try project.text(of: path)
    let (code, text) = try project.eddy("\(command) \(path)")
    expectEqual(code, 254, "\(text)")
    expectContains(text, "\(path) exists and is not")
    try expectEqual(project.text(of: path), before)
  }

  @Test(arguments: ["simulate --store site", "check latest --output site"])
  func anOutputDirectoryKeepsAnotherIndexPage(command: String) throws {
    let project = try project()
    try project.shell("eddy simulate; mkdir site; echo mine > site/index.html; eddy \(command)")
    try expectEqual(project.text(of: "site/index.html"), "mine\n")
  }

  @Test(.needsNamespaces) func aReportReplacesAnEarlierOneAndSoDoesAUsageError() throws {
    let project = try project()
    for _ in 1...2 { try expectEqual(project.eddy("simulate --junit out.xml --sarif out.sarif").code, 0) }
    try expectEqual(project.eddy("simulate --junit out.xml --sarif=out.sarif --no-such-flag").code, 254)
    for name in ["out.xml", "out.sarif"] { try expectContains(project.text(of: name), "Unknown option") }
  }

  @Test(
    .needsNamespaces,
    arguments: [
      ("open --junit out/other.xml", "other.xml", "<testsuites name=\"pytest\"/>"),
      ("check latest --edn --output out", "history.edn", "{:deps {}}"),
    ]) func aRejectedCommandLeavesTheFilesOfOtherToolsAlone(command: String, name: String, content: String)
    throws
  {
    let project = try project()
    try project.write("out/\(name)", content)
    try expectEqual(project.shell("eddy simulate && eddy \(command)").code, 254)
    try expectEqual(project.text(of: "out/\(name)"), content)
  }

  @Test func checkWarnsOfAModelThatTheWorkloadLacks() throws {
    let (code, text) = try project().shell(
      "eddy simulate -w echo --time-limit 1 && eddy check latest --consistency-models serializable")
    expectEqual(code, 0, "\(text)")
    expectContains(text, "--consistency-models has no effect")
  }

  @Test(.needsPtrace) func theCaseOfAServiceThatDoesNotStartFails() throws {
    let project = try ProjectFolder(
      services: "client: {command: 'false', healthcheck: {test: 'true'}}",
      commands: ["singleton_driver_a": "true"])
    try expectEqual(project.simulate("--junit out.xml").code, 255)
    #expect(try project.text(of: "out.xml").contains(/<testcase name="client"[^>]*><failure/))
  }

  @Test(.needsNamespaces, arguments: ["latest", "sweeps"]) func aProjectMayHaveANameThatTheStoreUses(
    name: String
  ) throws {
    let project = try project()
    let (code, text) = try project.shell("COMPOSE_PROJECT_NAME=\(name) eddy simulate . && eddy check latest")
    expectEqual(code, 0, "\(text)")
    expectLacks(text, "error:")
  }

  @Test(.needsNamespaces) func aQuietRunKeepsItsData() throws {
    let project = try project("[sh, -c, 'touch /made; false']")
    try expectContains(project.eddy("simulate --quiet").text, "\ndata: ")
  }

  @Suite(.long) struct Long {
    private let suite = SurprisingFlagTests()

    @Test(
      .needsNamespaces,
      arguments: [
        ("compose.yaml", "--receivers independent"),
        ("compose.yaml", "--rate 3"),
        ("compose.yaml", "--consistency-models serializable"), ("compose.yaml", "--step-timeout 3"),
        ("--bin /bin/true --check none", "--concurrency 3"), ("-w echo --time-limit 1", "--key-count 3"),
        ("-w echo --time-limit 1", "--disk"), ("-w echo --time-limit 1", "--nemesis-interval 1"),
        ("-w echo --time-limit 1", "--processing-delay 9"), ("-w echo --time-limit 1", "--until-failure"),
        ("-w echo --time-limit 1 --seeds 1..2", "--topology line"),
        ("-w broadcast --swarm --nemesis pause", "--partitions one"),
      ]) func aFlagWithoutAnEffectGetsAWarning(target: String, flag: String) throws
    {
      try suite.aFlagWithoutAnEffectGetsAWarning(target: target, flag: flag)
    }

    @Test(
      arguments: [
        "-w echo --node-count 1 --nemesis partition --seeds 1..2", "-w echo --fault 'pause n1 5..6'",
        "-w g-counter --stale-seq-kv", "-w echo --disk-faults full --seeds 1..2",
        "-w echo --nemesis pause --nemesis-target leader --nemesis-interval 0.1 --seeds 1..2",
      ]) func aFaultThatNeverHappensDoesNotPassForWorkloadsEither(flags: String) throws
    {
      let (code, text) = try suite.project().eddy("simulate --time-limit 2 \(flags)")
      expectEqual(code, 2, "\(text)")
      #expect(text.contains(/Unknown: .*(had no effect|never started)/), "\(text)")
    }

    @Test(
      .needsNamespaces,
      arguments: [
        ("simulate --sarif", "package.json"),
        ("simulate --junit", "pom.xml"), ("simulate --junit", "phpunit.xml"),
        ("diagram latest --format svg --output", "logo.svg"),
        ("test -w echo --junit", "compose.yaml"), ("summary found.jsonl --junit", "other.jsonl"),
        ("check latest --sarif", "compose.yaml"), ("compare latest latest --output", "site/index.html"),
        ("diagram latest --format perfetto --output", "package.json"),
      ]) func anOutputFlagLeavesAnotherKindOfFileAlone(command: String, path: String) throws
    {
      try suite.anOutputFlagLeavesAnotherKindOfFileAlone(command: command, path: path)
    }

    @Test(.needsNamespaces) func flagsAreCheckedAgainstTheRunBeforeShrinking() throws {
      let project = try ProjectFolder(
        services: "a: {command: [sh, -c, 'sleep 5; false']}\nb: {command: sleep infinity}")
      let (code, text) = try project.eddy(
        "simulate --nemesis partition --nemesis-interval 1 --partitions one --shrink")
      expectEqual(code, 1, "\(text)")
      expectLacks(text, "has no effect")
    }

    @Test func aSwarmOfBuiltInNodesDoesNotDescribeTheFaultsOfEachSeed() throws {
      let (code, text) = try suite.project().eddy("simulate -w broadcast --swarm --seeds 31..40")
      expectEqual(code, 0, "\(text)")
      expectLacks(text, "warning")
      expectLacks(text, "not healed")
    }

    @Test(.needs("cc"), .needsNamespaces) func aSweepStaysOnTheCPUsThatItIsAllowed() throws {
      // Eddy hides the real CPU from system calls and from /proc, but not from the instruction lsl.
      let source =
        #"int main() { int n; asm("lsl %1, %0" : "=r"(n) : "r"(0x7B)); printf("CPU=%d\n", n & 0xFFF); return 1; }"#
      let project = try suite.project("['${PWD}/cpu']")
      try project.shell("printf '%s' '\(source)' | cc -include stdio.h -x c -o cpu -")
      let allowed = try project.shell("grep Cpus_allowed_list /proc/self/status").text
      guard let last = allowed.firstMatch(of: /[-,](\d+)\n/)?.1 else {
        return try skip("only one CPU is allowed")
      }
      for jobs in [1, 2] {
        try project.shell(
          "rm -f f; taskset -c \(last) eddy simulate --seeds 1..2 --jobs \(jobs) --findings f")
        let found = try project.text(of: "f").matches(of: /\| CPU=(\d+)/).map(\.1)
        expectEqual(found, [last, last])
      }
    }
  }
}
