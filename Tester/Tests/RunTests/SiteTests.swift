import EddyCheckers
import EddyHistory
import EddyTiming
import TesterSupport
import Testing

@testable import EddyRun

@Suite(.threaded) struct SiteTests {
  private func site(_ text: String) throws -> CallSite {
    try require(ScriptedFault(parsing: "on \(text): kill it for 1").trigger?.site)
  }

  @Test(arguments: [
    "on rename#3 of state.new to state following unlink of state in n0: power-loss it for 0.01",
    "on send#2 to db* following send: kill it for 1", "on msync following nothing: fail it",
    "on fsync#1 of /data/*.log in db during setup: kill it for 0.01", "on write of for after 1 20%: kill it",
    "on write#2 of log: full it for 1",
  ])
  func aRuleNamesItsSite(text: String) throws {
    try expectEqual(ScriptedFault(parsing: text).description, text)
  }

  @Test(arguments: [
    ("on fsync of: kill it", "a name is missing"), ("on send of log: kill it", "send takes no \"of\""),
    ("on write to log: kill it", "write takes no \"to\""),
    ("on fsync following send: kill it", "expected a call on a file"),
    ("on leader of log: kill it", "unexpected \"of log\""), ("on fsync: fail it for 1", "takes no for"),
    ("fail n0 1..2", "a disk error hits the node that makes a call"),
    ("on send: full it for 1", "a call on a file"),
    ("on fsync during setup: pause it for 1", "can only crash"),
    ("on fsync during setup: kill it", "can only crash"),
    ("on fsync during setup: kill it for 1", "would crash in every start"),
    ("on leader during setup: kill it for 1", "can only crash"),
  ])
  func aWrongRuleIsRejected(text: String, reason: String) {
    var options = TestOptions(workload: "echo", nodes: ["n0"])
    do { options.script = [try ScriptedFault(parsing: text)] } catch {
      return expectContains("\(error)", reason)
    }
    expectContains(options.conflict, reason)
  }

  @Test(arguments: [
    ("log", "/data/log", true), ("log", "/data/oplog", false), ("/log", "/data/log", false),
    ("a/*", "/x/a/b", true),
    ("*.sst", "000012.sst", true), ("*.sst", "a.sst.tmp", false), ("a*b*b", "ab", false),
    ("a*", "a/b", false),
  ])
  func aPatternMatchesTheEndOfAPath(pattern: String, path: String, matches: Bool) throws {
    try expectEqual(site("write of \(pattern)").matches(CallSite(NamedCall(.write, file: path))), matches)
  }

  @Test(arguments: [
    (["wal/000001.log", "wal/000123.log"], ["wal/*.log"]), (["a b:c;d"], ["a*b*c*d"]),
    (["0f8fad5b-d9cb-469f-a165-70867728950e.seg", "7c9e6679-7425-40de-944b-e07fc1f90ae7.seg"], ["*.seg"]),
    (["d/tmpk_wqzjxo", "d/tmpyhgt_qpr", "d/tmpnmvswuiz", "d/tmpzzxoplqt"], ["d/tmp*"]),
    (["kWqzjX.new", "yHgtqP.new", "nmVswu.new", "Zzxopl.new"], ["*.new"]),
    (["tmpk_wqzjxo/set", ".tmpAbCdEf", "tmp/a"], ["tmp*/set", ".tmp*", "tmp/a"]),
    (["newkWqzjX/a", "newyHgtqP/a", "newnmVswu/a", "newZzxopl/a", "newkWqzjX/b"], ["new*/a", "new*/b"]),
    (["af/x", "0b/x", "da/x", "cc/x", "db"], ["*/x", "*"]),
    (["pg_xact", "pg_stat", "pg_wals", "pg_logs"], ["pg_xact", "pg_stat", "pg_wals", "pg_logs"]),
  ])
  func numberedAndRandomNamesAreOneSite(names: [String], expected: [String]) {
    let patterns = NamePatterns(names)
    let sites: [CallSite] = names.map { CallSite(NamedCall(.write, file: $0)) }
    expectEqual(sites.map { patterns[$0].call.file }.uniqued(), expected)
    expectEach(sites) { patterns[$0].matches($0) }
  }

  /// Each node appends to a log ten times, and renames a table once.
  private func walk(nodes: Int, diskFaults: String? = nil, isFailing: Bool = false) throws -> SiteWalk {
    var texts: [String: String] = ["workload": "g-set", "node-count": "\(nodes)"]
    texts["disk-faults"] = diskFaults
    var asked = try SimulationPlan(texts)
    asked.programFlags = ["--bin", "node"]
    var target = SwarmTarget()
    target.hasDataDirectories = true
    let rules = try require(Swarm(.swarm, target: target, asked: asked, given: texts).siteRules())
    var census = CallCensus()
    for node in 0..<nodes {
      var call = TrappedCall(thread: 1, text: "", site: try site("open of log following nothing"))
      call.disk = .touches
      census.add(call, of: node, at: .zero, isInSetup: true, isOpen: false, isAfterCrash: false)
    }
    for second in 0..<10 {
      let calls: [String] =
        ["fsync of log following write of log"] + (second == 3 ? ["rename of 3.tmp following nothing"] : [])
      for (node, text) in (0..<nodes).flatMap({ node in calls.map { (node, $0) } }) {
        var call = TrappedCall(thread: 1, text: "", site: try site(text))
        call.disk = text.hasPrefix("fsync") ? [.touches, .syncs, .mayFail] : .touches
        census.add(
          call, of: node, at: .zero + .seconds(second), isInSetup: false, isOpen: true, isAfterCrash: false)
        var point = CrashPoint(isEntering: false)
        point.hasUsedDisk = true
        if nodes > 1 {
          point.stateCount = diskFaults == nil ? 0 : 3
        } else {
          // Only the rename leaves anything to lose.
          point.states = [
            SavedState(number: 1, snapshot: text.hasPrefix("fsync") ? second + 1 : 20, times: 0)
          ]
          if text.hasPrefix("rename") {
            point.states += [(2, 21), (3, 1), (4, 22)].map { SavedState(number: $0, snapshot: $1, times: 0) }
          }
        }
        if nodes == 1 || point.stateCount > 0 { census.add(point, at: call, time: .zero + .seconds(second)) }
      }
    }
    return try require(SiteWalk(rules, hasFirstStart: true) { _ in isFailing ? nil : census })
  }

  private func turns(of walk: SiteWalk, _ seeds: ClosedRange<UInt64>) -> [String] {
    seeds.map { (seed: UInt64) -> String in
      switch walk.turn(of: seed) {
      case .site(let plan): plan.options.script.map(\.description).joined(separator: "; ")
      case .random(let other): "\(other)"
      }
    }
  }

  @Test func aSingleStoreGetsEachDistinctStateAndRareOnesFirst() throws {
    let walk = try walk(nodes: 1)
    expectEqual(
      turns(of: walk, 1...7),
      [
        "1", "on fsync#1 of log in n0: kill it for 0.01; on restart#1 after 0.1: power-loss it for 0.01",
        "on rename#1 of *.tmp in n0: kill it for 0.01", "on rename#1 of *.tmp in n0: power-loss it for 0.01",
        "2", "on rename#1 of *.tmp in n0: power-loss it, state 4 for 0.01",
        "on fsync#1 of log in n0: kill it for 0.01",
      ])
    let all: [String] = walk.trials.flatMap { turns(of: walk, $0.seed...$0.seed) }
    expectEach(1...10) { all.contains("on fsync#\($0) of log in n0: kill it for 0.01") }
    expectEmpty(all.filter { $0.contains("state 3") }, "an earlier kill leaves the same files")
  }

  @Test func replicasShareTheirSitesAndAlternateWithRandomSeeds() throws {
    let walk = try walk(nodes: 3)
    expectEqual(walk.trials.map(\.seed), [2, 4, 6, 8, 10, 12, 14])
    expectEqual(turns(of: walk, 7...9), ["4", "on rename#1 of *.tmp in n2: kill it for 0.01", "5"])
    expectEqual(walk.trials[3].site, "rename of *.tmp following nothing in n*")
  }

  @Test func aSiteGetsTheDiskFaultsThatTheUserHasEnabled() throws {
    let walk = try walk(nodes: 2, diskFaults: "tear,fail,full")
    expectEqual(
      walk.trials.dropFirst(2).map(\.fault),
      ["kill", "power-loss", "tear", "kill", "power-loss", "tear", "fail"])
    let seed = try require(walk.trials.last?.seed)
    expectEqual(
      turns(of: walk, seed...seed),
      ["on fsync#8 of log in n1: fail it; on fsync#8 of log in n1 after 0.1: power-loss it for 0.01"])
    guard case .site(let plan) = walk.turn(of: seed) else { return }
    expectGreater(plan.options.timeLimit, .milliseconds(7100), "the crash after the error needs time")
    expectEqual(plan.options.optionalFaults, [])
  }

  @Test func aFailureWithoutFaultsGetsASeed() throws {
    try expectEqual(turns(of: walk(nodes: 1, isFailing: true), 1...3), ["1", "", "2"])
  }
}
