import CEddyProcess
package import EddyEventLoop

/// A host of its own for a program: a name, an address, shared memory, and a network whose packets pass through this process.
package final class HostSpace {
  /// Each read takes a packet that the host sends, each write gives it one.
  package let device: Descriptor
  let space: eddy_host_space
  /// They keep the host alive while no program runs there.
  private let others: [Int32]

  /// - Parameters:
  ///   - address: The host's address of IPv4. All addresses that begin with the same byte lead to ``device``.
  ///   - hostsPath: The file that programs there find as /etc/hosts.
  package init(name: String, address: UInt32, hostsPath: String) throws(Errno) {
    var space = eddy_host_space()
    try Errno.check(eddy_host_make(name, address, hostsPath, &space))
    self.space = space
    device = Descriptor(owning: space.device)
    others = [space.network, space.mounts, space.names, space.memory, space.users].filter { $0 >= 0 }
  }

  deinit {
    for other in others { _ = Descriptor(owning: other) }
  }
}
