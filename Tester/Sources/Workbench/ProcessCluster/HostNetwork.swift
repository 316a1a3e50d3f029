import EddyEventLoop
import EddyNetwork
import EddyProcess
import EddyVirtualKernel

/// A host for each node, and the packets between them.
///
/// Packets between hosts pass through the run's network, with its latency, partitions and losses. The kernel repeats
/// lost TCP segments.
final class HostNetwork {
  private let hosts: Hosts
  private let spaces: [HostSpace]
  private var sources: [SourceID] = []
  private let loop: EventLoop
  /// The length of the longest packet; an interface of this kind has packets of 1,500 bytes.
  private static let longestPacket = 1 << 16
  private var buffer = [UInt8](repeating: 0, count: longestPacket)

  /// - Parameters:
  ///   - names: The nodes' names, which are those of their hosts.
  ///   - hostsPath: Where the file goes that programs find as /etc/hosts.
  ///   - take: Called with each packet from one node's host to another's.
  init(
    _ names: [String], hostsPath: String, on loop: EventLoop, take: @escaping (SocketTransmission) -> Void
  ) throws(Errno) {
    let hosts = Hosts(names: names)
    let file = try FileSystem.open(hostsPath, for: .replace)
    try file.writeAll(hosts.file)
    var spaces: [HostSpace] = []
    for (number, name) in names.enumerated() {
      spaces.append(try HostSpace(name: name, address: Hosts.number(of: number), hostsPath: hostsPath))
    }
    (self.hosts, self.spaces, self.loop) = (hosts, spaces, loop)
    for node in names.indices {
      sources.append(
        try loop.add(spaces[node].device.number, interest: .readable) { [weak self] _ in
          self?.readPackets(of: node, take)
        })
    }
  }

  deinit { for source in sources { loop.remove(source) } }

  func host(of node: Int) -> HostSpace { spaces[node] }

  /// The number of packets that are read in a turn, so that a host that sends without end leaves time for the others.
  private static let packetsPerTurn = 64

  private func readPackets(of node: Int, _ take: (SocketTransmission) -> Void) {
    for _ in 0..<Self.packetsPerTurn {
      let count = try? buffer.withUnsafeMutableBytes { (room) throws(Errno) in
        try spaces[node].device.read(into: room)
      }
      guard let count, count > 0 else { return }
      guard let packet = InternetPacket(Array(buffer[..<count]), among: hosts) else { continue }
      take(
        SocketTransmission(
          line: packet.line, source: node, destination: packet.destination, isLossy: true, packetLength: count
        ))
    }
  }

  func deliver(_ line: [UInt8], to node: Int) {
    guard let packet = InternetPacket.bytes(in: line) else { return }
    // A packet that the host has no room for is lost, as on any network.
    packet.withUnsafeBytes { bytes in _ = try? spaces[node].device.write(bytes) }
  }
}
