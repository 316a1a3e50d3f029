import Foundation
import TesterSupport
import Testing

@testable import CommandLineTests

/// Crashes of real programs, with the scenes of crashes.c.
@Suite(.threaded) struct CrashSiteTests {
  @Suite(.long, .needsPtrace, .needsNamespaces, .needs("cc")) struct Long {
    private func build(_ flags: String = "-O2", running command: String, on services: [String] = ["db"])
      throws
      -> ProjectFolder
    {
      let folder = try ProjectFolder(
        services: services.map { "\($0): {command: \(command), volumes: [.:/app:ro]}" }.joined(
          separator: "\n"))
      let source: String = "\(TestPath.root.path)/Tester/Tests/CommandLineTests/Nodes/crashes.c"
      let built = try folder.shell("cc -pthread \(flags) -o crashes '\(source)'")
      try requireEqual(built.code, 0, "\(built.text)")
      return folder
    }

    @Test(arguments: [
      ("-O2 -g", "config return", "SIGSEGV in load_config at crashes.c:29, called from main at crashes.c:"),
      ("-O2", "config raise", "SIGSEGV in load_config at crashes+0x"),
      ("-O2", "config abort", "SIGSEGV in load_config"), ("-O2", "config exit", "SIGSEGV in load_config"),
      ("-O2", "thread exit", "SIGSEGV in load_config"), ("-O2", "libc", "SIGSEGV in copy_name"),
      ("-O2", "hook", "SIGSEGV in call_hook"), ("-O2", "overflow", "SIGSEGV in walk."),
      ("-O2", "assert", "SIGABRT in check_order"), ("-O2 -static", "assert", "SIGABRT in check_order"),
      ("-O2", "panic", "SIGABRT in read_nodes"), ("-O2 -s", "config", "SIGSEGV at crashes+0x"),
      ("-O2 -fno-asynchronous-unwind-tables", "config exit", "SIGSEGV in load_config"),
    ])
    func theExplanationHasTheFramesAndTheLinesBeforeTheSignal(flags: String, scene: String, site: String)
      throws
    {
      let folder = try build(flags, running: "/app/crashes \(scene)")
      for command in ["simulate --time-limit 3 --no-reruns", "check store/latest"] {
        let text: String = try folder.eddy(command).text
        expectContains(text, "It got \(site)")
        expectContains(text, "| the last step")
        expectEqual(text.contains("| Please send"), false, "\(text)")
      }
    }

    @Test func aSignalThatTheProgramSurvivesIsNoCrash() throws {
      let text: String = try build(running: "/app/crashes config survive").eddy("simulate --time-limit 3")
        .text
      expectContains(text, "exited with code 1")
      expectEqual(text.contains("SIGSEGV"), false, "\(text)")
    }

    @Test(arguments: [
      "--bin ./crashes -w echo --node-count 1 -- config", "--run 'db: /app/crashes config'",
      "--run 'db: /app/crashes config; exit $?'",
    ])
    func nodesAndTestCommandsHaveSitesToo(flags: String) throws {
      let text: String = try build(running: "sleep infinity").eddy("simulate --time-limit 3 \(flags)").text
      expectContains(text, "It got SIGSEGV in load_config")
      expectContains(text, "| the last step")
      expectEqual(text.contains("| Please send"), false, "\(text)")
    }

    @Test(arguments: ["-O2", "-O2 -s"]) func replicasShareTheirCrashes(flags: String) throws {
      let folder = try build(flags, running: "/app/crashes either", on: ["db1", "db2", "db3"])
      let result = try folder.shell(
        """
        for part in 1 2; do eddy simulate --time-limit 3 --seeds 1..12 --part $part/2 --findings $part.jsonl --no-reruns; done >/dev/null 2>&1
        eddy summary 1.jsonl 2.jsonl --junit junit.xml --sarif log.sarif
        """)
      expectContains(result.text, "2 distinct failures in 12 of 12 seeds")
      try expectContains(folder.text(of: "junit.xml"), "failures=\"2\"")
      try expectLacks(folder.text(of: "junit.xml"), " (also service")
      try expectEqual(folder.text(of: "log.sarif").components(separatedBy: "\"level\": \"error\"").count, 3)
    }
  }
}
