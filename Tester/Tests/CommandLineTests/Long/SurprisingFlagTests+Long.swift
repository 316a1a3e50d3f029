import Foundation
import TesterSupport
import Testing

@testable import CommandLineTests

extension SurprisingFlagTests {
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
        ("-w echo --time-limit 1", "--until-failure"),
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
        expectEqual(Set(found), [last])
        expectGreater(found.count, 1)
      }
    }
  }
}
