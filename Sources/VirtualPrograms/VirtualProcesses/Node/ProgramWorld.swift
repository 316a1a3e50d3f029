import CEddyVirtualProcess
import EddyVirtualKernel

/// The namespaces that a node's programs run in, with memory for their clocks.
final class ProgramWorld {
  /// The number of clocks. A process beyond them has one of its own, which costs calls.
  private static let clockCount: Int32 = 1 << 11

  let number: Int
  private var world: eddy_world
  private var used: Int32 = 0
  private var free: [Int32] = []

  /// Nil if no namespace may be made here.
  ///
  /// - Parameters:
  ///   - node: The node's number. Nodes have other process ids than each other, as programs name files by them.
  ///   - hosts: The hosts of the cluster.
  init?(node: Int, hosts: Hosts) {
    number = node
    world = eddy_world()
    let lastID = Int32(clamping: node * Int(EDDY_IDS_PER_WORLD))
    let result = hosts.names[node].withCString { name in
      hosts.file.withCString { file in
        var host = eddy_host(name: name, address: Hosts.number(of: node), hosts: file)
        return eddy_world_begin(Self.clockCount, lastID, &host, &world)
      }
    }
    if result < 0 { return nil }
  }

  /// Whether its network is another than the machine's.
  var hasOwnNetwork: Bool { eddy_world_has_network(&world) }

  /// A Unix socket in the node's network.
  func makeSocket(isStream: Bool) -> Int32 { eddy_socket_make(&world, isStream) }

  /// Kills all programs.
  deinit { eddy_world_end(&world) }

  /// Calls `start`, whose programs are in the namespace.
  func enter(_ start: () throws -> Void) rethrows {
    _ = eddy_world_enter(&world)
    defer { _ = eddy_world_enter(nil) }
    try start()
  }

  /// Takes a clock that no process has, and its number; nil if there is none.
  func takeClock() -> (clock: SharedClock, place: Int32)? {
    guard let memory = world.clocks else { return nil }
    if free.isEmpty, used < Self.clockCount {
      free.append(used)
      used += 1
    }
    guard let place = free.popLast() else { return nil }
    let page = (memory + Int(place) * Int(EDDY_PAGE_SIZE)).assumingMemoryBound(to: ClockPage.self)
    return (SharedClock(page) { [weak self] in self?.free.append(place) }, place)
  }
}
