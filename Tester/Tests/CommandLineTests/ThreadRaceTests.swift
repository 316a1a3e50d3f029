import Foundation
import TesterSupport
import Testing

/// Races inside a process, with the scenes of races.c and races.go.
@Suite(.threaded, .needsPtrace, .needsNamespaces, .needs("cc")) struct ThreadRaceTests {
  static let single = "simulate --bin ./races --check none --node-count 1"
  static let search = "--seeds 1..100 --until-failure -j 1"
  static let plain = "cc -pthread -o races races.c"
  static let go = "go build -ldflags='-s -w' -o races races.go"
  static let line = "`draw (races.c:36)`"

  func build(_ command: String = plain, services: String = "") throws -> ProjectFolder {
    let folder = try ProjectFolder(services: services)
    let built = try folder.shell(
      "cp '\(TestPath.root.path)'/Tester/Tests/CommandLineTests/Nodes/{races.c,GoRaces/races.go} . && \(command)"
    )
    try requireEqual(built.code, 0, "\(built.text)")
    return folder
  }

  @Test(arguments: [("exit", "--thread-priorities"), ("futex", "--random-schedule")])
  func anotherThreadOvertakesAnExitOrAWakeup(scene: String, order: String) throws {
    let run = try build().eddy("\(Self.single) \(order) \(Self.search) --no-reruns -- \(scene)")
    expectContains(run.text, "Assertion")
  }

  @Test(arguments: [("-no-pie -gdwarf-4", "fork", line)])
  func aRaceIsFoundAndNamed(flags: String, scene: String, place: String) throws {
    let run = try build("\(Self.plain) \(flags)").eddy(
      "\(Self.single) --delay-threads \(Self.search) -- \(scene)")
    let thread = scene == "main" ? "the main thread" : "thread 2"
    expectContains(run.text, "Cause: The failure occurs when \(thread) is delayed at \(place)")
  }

  @Test func theFailingSeedOfASwarmReplays() throws {
    let folder = try build()
    let text = try folder.eddy("\(Self.single) --swarm \(Self.search) --no-reruns").text
    expectContains(text, "Assertion `next == 2' failed")
    let command = try require(text.firstMatch(of: /replay: \S+ (.*)/)).1
    let digest = try require(text.firstMatch(of: /digest: \d+/)).0
    try expectContains(folder.eddy("\(command) --no-reruns").text, String(digest))
  }

  @Test(arguments: [""])
  func aServiceAndACommandOnTheHostAreDelayed(flags: String) throws {
    let folder = try build("\(Self.plain) -g", services: "job: {command: /app/races, volumes: ['.:/app']}")
    let run = try folder.eddy("simulate \(flags.isEmpty ? "--swarm" : flags) \(Self.search)")
    expectContains(run.text, "is delayed at \(Self.line)")
  }

  @Test(arguments: ["safe-deadline"], ["1..2"])
  func aCorrectProgramPassesReproducibly(scene: String, seeds: String) throws {
    // A long delay may miss any deadline. Without a budget, even these short ones would.
    let limit = scene == "safe-deadline" ? "--max-delay 0.1" : ""
    let run = try build().eddy(
      "\(Self.single) --delay-threads \(limit) --seeds \(seeds) --verify -- \(scene)")
    expectEqual(run.code, 0, "\(run.text)")
    expectLacks(run.text, "not reproducible")
  }

  @Test func aFailureBeforeARunStartsOverMakesTheSweepUnknown() throws {
    try checkSweep(startingOverIn: "safe-unreadable-code", after: "always drawn false", code: 2)
  }

  /// Finds a seed that loses the race, runs the command `failure`, and then has to give up its delays in `scene`.
  func checkSweep(startingOverIn scene: String, after failure: String, code: Int32) throws {
    let folder = try build("\(Self.plain) && rm compose.yaml")
    try folder.writeScript(
      "both",
      """
      operation invoke write '["x", 1]'; operation ok write '["x", 1]'
      ./races || { \(failure); for i in {1..20}; do ./races \(scene); done; }
      operation invoke read '["x", null]'; operation ok read '["x", 1]'
      """)
    for seed in 1...100 {
      let run = try folder.eddy("simulate --run ./both --check lin-kv --swarm --seeds \(seed) --no-reruns")
      guard run.text.contains("started over") else { continue }
      expectEqual(run.text.contains("Before that, a check had failed."), code == 2, "\(run.text)")
      return expectEqual(run.code, code)
    }
    Issue.record("No seed started over.")
  }

  @Test(.needs("setpriv")) func aProgramCannotHideItsMemoryFromAnUnprivilegedTracer() throws {
    let run = try build().shell(
      """
      [ $(id -u) != 0 ] || restricted='setpriv --bounding-set -sys_ptrace'
      timeout -s KILL \(hangLimit) $restricted eddy \(Self.single) --delay-threads --seeds 1..2 -- safe-private
      """)
    expectEqual(run.code, 0, "\(run.text)")
  }

  /// Root has no CAP_SYS_PTRACE in a default container.
  @Test(
    .needs("setpriv"), arguments: ["safe-other-user", "safe-other-user-sleeping", "safe-other-user-exec"])
  func aRunHasNoVerdictIfTheTracerLosesItsAccess(scene: String) throws {
    let folder = try build()
    guard try folder.shell("setpriv --reuid 1000 true").code == 0 else { return try skip("it needs root") }
    let run = try folder.shell(
      "timeout -s KILL \(hangLimit) setpriv --bounding-set -sys_ptrace eddy \(Self.single) -- \(scene)")
    expectContains(run.text, "--cap-add SYS_PTRACE")
    expectEqual(run.code, 255, "\(run.text)")
  }

  @Test(.needs("setpriv")) func aServiceOfAnotherUserAsksForTheCapability() throws {
    let folder = try build(
      services: "job: {command: /app/races, user: '1000', volumes: ['./races:/app/races']}")
    guard try folder.shell("setpriv --reuid 1000 true").code == 0 else { return try skip("it needs root") }
    let run = try folder.shell("setpriv --bounding-set -sys_ptrace eddy simulate")
    expectContains(run.text, "--cap-add SYS_PTRACE")
  }

  @Test(.needs("setpriv")) func anUnreadableExecutableIsNamed() throws {
    let run = try build("\(Self.plain) && chmod 111 races").shell(
      """
      [ $(id -u) != 0 ] || restricted='setpriv --bounding-set -sys_ptrace,-dac_override,-dac_read_search'
      $restricted eddy \(Self.single) -- safe-spin
      """)
    expectContains(run.text, "chmod +r")
  }

  @Test func aBreakpointThatCannotBeRemovedMakesTheRunStartOver() throws {
    let run = try build().eddy("\(Self.single) --delay-threads -- safe-unreadable-code")
    expectContains(run.text, "--delay-threads was skipped: Eddy could not remove a breakpoint")
    expectEqual(run.code, 2, "\(run.text)")
  }

  @Test func stallsThatAreSkippedWithTheDelaysAreNamed() throws {
    let run = try build().eddy("\(Self.single) --delay-threads --nemesis stall -- safe-unreadable-code")
    expectContains(run.text, "--nemesis stall was skipped")
    expectEqual(run.code, 2, "\(run.text)")
  }

  @Test func anIgnoredSIGTRAPStaysIgnoredAfterExec() throws {
    let run = try build("\(Self.plain) && rm compose.yaml").eddy(
      #"simulate --run "trap '' TRAP; ./races safe-ignoring" --delay-threads --seeds 1..2"#)
    expectEqual(run.code, 0, "\(run.text)")
  }

  @Test func aHealthCheckIsNotDelayed() throws {
    let folder = try build(
      services:
        "db: {command: sleep 3, volumes: ['.:/app'], healthcheck: {test: [CMD, /app/races], interval: 1s}}")
    try expectContains(
      folder.eddy("simulate --delay-threads --seeds 1..3").text, "--delay-threads had no effect")
  }

  @Test func theLastOfManyProgramsIsDelayed() throws {
    let folder = try build("\(Self.plain) && cp races other && rm compose.yaml")
    try folder.writeScript("all", "for i in {1..20}; do ./other safe-deadline || exit; done; ./races")
    let run = try folder.eddy(
      "simulate --run ./all --delay-threads --max-delay 0.1 \(Self.search) --no-reruns")
    expectContains(run.text, "Assertion `next == 2' failed")
  }

  @Test func aSharedLibraryIsReported() throws {
    let folder = try build(
      "cc -shared -fPIC -o own.so races.c && \(Self.plain) -Wl,--no-as-needed $PWD/own.so")
    try expectContains(
      folder.eddy("\(Self.single) --delay-threads -- safe-spin").text, "not delayed in own.so")
  }

  @Test func aProgramWithoutSitesIsReported() throws {
    let folder = try build("\(Self.plain) -s && rm compose.yaml")
    let run = try folder.eddy("\(Self.single) --delay-threads")
    expectEqual(run.code, 2)
    expectContains(run.text, "effect: threads were not delayed in races between their system calls")
    for command in ["simulate --run ./races", "\(Self.single) --swarm"] {
      try expectContains(folder.eddy("\(command) --seeds 1..4").text, "threads were not delayed in races")
    }
  }

  @Test(.needs("go")) func goroutinesOfAStrippedProgramWriteToAMapAtOnce() throws {
    let run = try build(Self.go).eddy(
      "\(Self.single) --env GOMAXPROCS= --delay-threads \(Self.search) --no-reruns -- map")
    expectContains(run.text, "concurrent map writes")
  }
}
