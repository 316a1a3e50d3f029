import EddyHistory
import EddyRun
import EddyServices
import EddyTiming
import EddyVirtualKernel
import EddyWire
import TesterSupport
import Testing

@testable import EddySimulatedRuns

/// Mixes the verbs of eddy-ctl, faults, exits and upgrades at random. The calls overlap.
@Suite(.threaded) struct ServiceAgreementTests {
  private static let verbs = [
    "stop", "stop -t 0", "kill", "kill -s TERM", "start", "restart", "pause", "unpause", "up -d", "up --wait",
    "up -d --force-recreate", "up -d -V --no-deps", "down -v", "rm -f", "rm -fs", "upgrade", "rollback",
    "fault kill",
    "fault recreate", "fault stop", "fault pause",
  ]

  private static func makeShop(seed: UInt64) -> FakeShop {
    var random = SeededGenerator(seed: seed)
    let calls = (0..<40).map { _ in
      random.chance(0.4)
        ? random.pick(["ps -a", "ps -a", "heal"])!
        : random.pick(verbs)! + " " + random.pick(["proxy", "api", "migrate", "db"])!
    }
    var shop = FakeShop(["ps -a"] + calls + ["heal", "unpause"])
    shop.services[0].sparedFrom = .all
    for node in [FakeShop.proxy, FakeShop.api, FakeShop.db] {
      shop.services[node].restart = random.pick([.always, .onFailure(limit: nil)])!
      // Whole seconds make exits coincide with calls.
      let lives = (0..<4).map { _ in
        FakeProgram(
          seconds: Double(3 + random.below(20)), code: random.below(3), shutdown: random.pick([0, 1, 30])!)
      }
      shop.project.programs[shop.services[node].name] = lives + [.endless]
    }
    for node in 1...4 where random.chance(0.5) { shop.declareUpgrade(of: node) }
    if random.chance(0.5) { shop.services[FakeShop.api].restartsWith = ["db"] }
    return shop
  }

  static func check(seed: UInt64) throws {
    let shop = makeShop(seed: seed)
    let plan = try shop.project.plan([
      "seed": "\(seed)", "nemesis": "kill,pause,stop,recreate", "nemesis-interval": "\(1 + seed % 12)",
      "time-limit": "40",
    ])
    let hosts = FakeHosts(shop.services, shop.project.programs)
    let driver = ServiceDriver(shop.project.test, plan, hosts)
    let run = TestRun(plan.options, driver: driver)
    let names = shop.services.map(\.name)
    var (problems, steps, listings) = ([String](), 0, 0)
    hosts.didAdvance = { [unowned hosts, unowned driver, unowned run] in
      steps += 1
      for (node, state) in driver.project.states.enumerated() {
        let status = hosts.isUp(node) ? hosts.pausedNodes.contains(node) ? "paused" : "running" : nil
        let isHeldDown = run.activeRecords.contains { $0.fault.endsNodes && $0.victims.contains(names[node]) }
        let agreements = [
          state.isUp == hosts.isUp(node), hosts.network.resolve(names[node]) == (state.isUp ? [node] : []),
          status == state.status || status == nil && !["paused", "running"].contains(state.status),
          state.version == hosts.versions[node, default: 0],
          !isHeldDown || state.phase != .running || state.isReserved,
        ]
        if agreements.contains(false) {
          problems.append("\(names[node]) at \(run.now): \(state.phase) \(agreements)")
        }
      }
      let addresses = names.indices.filter(hosts.isUp).map(hosts.network.number)
      if Set(addresses).count < addresses.count { problems.append("two services share an address") }
      if steps == 10_000 { problems.append("the run does not end") }
      if !problems.isEmpty { run.finish() }
    }
    hosts.didReply = { [unowned hosts] reply in
      guard reply.stdout.hasPrefix("NAME") else { return }
      listings += 1
      let up = names.filter {
        reply.stdout.contains("\($0)\trunning") || reply.stdout.contains("\($0)\tpaused")
      }
      if up != names.filter({ !hosts.network.resolve($0).isEmpty }) { problems.append(reply.stdout) }
    }
    SimulatedRun(run, conditions: plan.conditions, nodes: hosts).runToEnd()
    expectEmpty(problems, "seed \(seed): \(problems)")
    expectGreater(listings, 0, "seed \(seed): \(problems)")
    expectEqual(run.phase, .finished, "seed \(seed): \(problems)")
    expectTrue(!driver.project.isAnyStarting, "seed \(seed)")
    expectNone(driver.project.states, "seed \(seed)", satisfies: \.isReserved)
    expectEqual(run.history.faults.count, run.faultNumbers.count, "seed \(seed)")
    let hasGivenUp = run.evidence.items.contains { $0.name.hasPrefix("deployment") }
    expectTrue(!hasGivenUp, "seed \(seed)")
  }

  @Test func theStateMachinePsDNSAndTheHostAgreeAfterEveryEvent() throws {
    for seed in UInt64(1)...6 { try Self.check(seed: seed) }
  }
}
