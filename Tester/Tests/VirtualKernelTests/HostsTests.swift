import EddyNode
import EddyVirtualKernel
import TesterSupport
import Testing

@Suite(.threaded) struct HostsTests {
  private func makeHosts(firstAddress: UInt32? = nil) -> Hosts {
    let names: [String] = ["a", "b", "c"]
    let services: [Hosts.Service] = names.map {
      Hosts.Service(name: $0, aliases: ["all"], address: $0 == "a" ? firstAddress : nil)
    }
    return Hosts(names: names, services: services)
  }

  @Test func `free addresses are taken in the order of their first use`() {
    var hosts: Hosts = makeHosts()
    func deploy(_ order: [Int]) -> [UInt32] {
      for node in order { hosts.remove(node) }
      for node in order { hosts.attach(node, atNewAddress: false) }
      return (0..<3).map { hosts.number(of: $0) & 0xFF }
    }
    let found: [[UInt32]] = [deploy([2, 0, 1]), deploy([2, 0, 1]), deploy([0, 2])]
    expectEqual(found, [[1, 2, 3], [1, 2, 3], [3, 2, 1]])
  }

  @Test(arguments: [true, false]) func `attached services never share an address`(hasStatic: Bool) {
    let fixed: UInt32? = hasStatic ? 0x0A01_0203 : nil
    var hosts: Hosts = makeHosts(firstAddress: fixed)
    var random = SeededGenerator(seed: 1)
    var attached: Set<Int> = []
    for _ in 0..<500 {
      let (node, action): (Int, Int) = (random.below(3), random.below(6))
      switch action {
      case 0: hosts.detach(node)
      case 1, 2: hosts.remove(node)
      default: hosts.attach(node, atNewAddress: action == 3)
      }
      if action < 3 { attached.remove(node) } else { attached.insert(node) }
      let addresses: Set<UInt32> = Set(attached.map { hosts.number(of: $0) })
      expectEqual(hosts.resolve("all"), attached.sorted())
      expectEqual(addresses.count, attached.count)
      if let fixed { expectEqual(hosts.number(of: 0), fixed) }
    }
  }
}
