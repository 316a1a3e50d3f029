import Foundation
import TesterSupport
import Testing

@testable import CommandLineTests

/// Swarms that check the crash states of a single store, with the bugs of paging.py and saving.py.
@Suite(.threaded) struct CrashStateTests {
  @Suite(.long, .needsPtrace) struct Long {
    let folder: ProjectFolder

    init() throws {
      folder = try ProjectFolder(services: "")
      let nodes: String = TestPath.root.path + "/Tester/Tests/CommandLineTests/Nodes"
      try folder.shell("rm compose.yaml; cp '\(nodes)/paging.py' '\(nodes)/saving.py' '\(nodes)/early.py' .")
    }

    func simulate(_ flags: String, bug: String = "", program: String = "paging.py") throws -> (
      code: Int32, text: String
    ) {
      try folder.eddy(
        "simulate -w g-set --bin ./\(program) --node-count 1 --rate 12 --time-limit 1 \(flags) -- {dir} \(bug)"
      )
    }

    @Test(arguments: ["", "--disk-faults tear", "--disk-faults strict"])
    func aSwarmWithoutSeedsChecksAllStatesOfACorrectStore(flags: String) throws {
      let (code, text) = try simulate("--swarm --skip-sites first-start \(flags)")
      expectEqual(code, 0, "\(text)")
      let counts = try require(text.firstMatch(of: /Checked (\d+) of (\d+) crash states/), "\(text)")
      expectEqual(counts.1, counts.2)
      expectGreater(Int(counts.1) ?? 0, 20)
    }

    @Test(arguments: ["barrier", "mapped", "synchronous"])
    func aCountThatOvertakesItsValueIsFoundByDefault(bug: String) throws {
      let (code, text) = try simulate("--swarm --skip-sites first-start --until-failure --jobs 1", bug: bug)
      expectEqual(code, 255, "\(text)")
      let replay = try require(
        text.firstMatch(of: /\nreplay: (.*: power-loss it, state \d+ .*)\n/), "\(text)")
      try expectEqual(folder.shell(String(replay.1)).code, 255)
      #expect(
        text.contains(/It lost (the|a) write .*`pages`, which is durable only after an [fm]sync/), "\(text)")
    }

    @Test(arguments: ["lin-kv", "g-set"]) func theDaemonPassesAllStates(workload: String) throws {
      let (code, text) = try folder.eddy(
        "simulate -w \(workload) --bin '\(Files.executable("eddy-node"))' --node-count 1 --time-limit 1 --rate 10 --swarm"
      )
      expectEqual(code, 0, "\(text)")
      expectContains(text, "crash states")
    }

    @Test func eachStateIsCheckedAgainstTheHistoryAtItsOwnCall() throws {
      let (code, text) = try simulate(
        "--swarm --skip-sites first-start --exclude-faults power-loss --no-reruns", program: "early.py")
      expectEqual(code, 1, "\(text)")
      // One state for each add.
      expectContains(text, "21 seeds, 6 failing")
    }

    @Test func tornStatesAreNotListedAsNeverVaried() throws {
      let (_, text) = try simulate(
        "--swarm --skip-sites first-start --verbose --no-reruns", bug: "synchronous")
      expectLacks(String(try require(text.firstMatch(of: /Never varied: .*/), "\(text)").0), "torn writes")
    }

    @Test func tornStatesCanBeTakenOut() throws {
      let (code, text) = try simulate(
        "--swarm --skip-sites first-start --exclude-faults tear", bug: "barrier")
      expectEqual(code, 0, "\(text)")
    }

    @Test func aRareStepAmongEqualCallsIsCrashedEarly() throws {
      let (code, text) = try simulate(
        "--swarm --skip-sites first-start --seeds 1..40 --no-reruns", bug: "rare")
      expectEqual(code, 1, "\(text)")
      expectContains(text, ": kill it for 0.01")
      expectContains(text, "To check the rest, use --seeds ")
    }

    @Test func theCauseIsTheEarliestChangeThatTheFailureNeeds() throws {
      try folder.shell("sed -i '/os.fsync(directory)/d' saving.py")
      let (code, text) = try simulate(
        "--seed 1 --fault 'on write#3 of set.new: power-loss it for 0.01'", program: "saving.py")
      expectEqual(code, 1, "\(text)")
      expectContains(
        text,
        "It lost the rename of `set.new` to `set`, which is durable only after an fsync of the directory."
      )
      expectContains(text, "| lost  rename of set.new to set\n")
      let kept = try require(text.firstMatch(of: /--keep-writes 'n0#\d+'/), "\(text)")
      let cured = try simulate(
        "--seed 1 --fault 'on write#3 of set.new: power-loss it for 0.01' \(kept.0)", program: "saving.py")
      expectEqual(cured.code, 0, "\(cured.text)")
    }

    @Test func aClusterTriesNamedStatesAtItsSites() throws {
      let (_, text) = try folder.eddy(
        "simulate -w echo --bin ./paging.py --node-count 2 --swarm --disk-faults tear --list-faults -- {dir}")
      expectContains(text, "power-loss it, state 3 for 0.01")
    }

    @Test(arguments: [
      ("on write#1: kill it, state 3", "only a power loss at a node's own call has a state"),
      ("power-loss n0 1..2, state 3", "only a power loss at a node's own call has a state"),
      ("on write#1: power-loss it, state 0", "must be at least 1"),
      ("on entering restart: kill it", "requires a system call"),
    ])
    func aWrongStateIsRejected(fault: String, message: String) throws {
      let (code, text) = try simulate("--fault \"\(fault)\"")
      expectEqual(code, 254, "\(text)")
      expectContains(text, message)
    }
  }
}
