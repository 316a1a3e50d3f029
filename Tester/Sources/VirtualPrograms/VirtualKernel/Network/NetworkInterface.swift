/// A network interface, as netlink and ioctl(2) describe it. `network.c` creates the same ones for `/proc/net` and `/sys`.
struct NetworkInterface {
  static let index: (lo: Int32, peer: Int32, eth0: Int32) = (1, 2, 3)
  static let queueLength: Int32 = 1000

  let index: Int32
  let name: String
  let hardwareAddress: [UInt8]
  /// IPv4 comes first.
  var subnets: [Subnet] = []

  var isLoopback: Bool { index == Self.index.lo }
  var cName: [UInt8] { Array(name.utf8) + [0] }
  var mtu: Int32 { isLoopback ? 65536 : 1500 }
  /// `ARPHRD_LOOPBACK` or `ARPHRD_ETHER`.
  var hardwareType: UInt16 { isLoopback ? 772 : 1 }
  /// `IFF_UP`, `IFF_RUNNING` and `IFF_LOWER_UP`, with `IFF_LOOPBACK` or with `IFF_BROADCAST` and `IFF_MULTICAST`.
  var flags: UInt32 { isLoopback ? 0x1_0049 : 0x1_1043 }

  /// The body of `RTM_NEWLINK`.
  var linkMessage: [UInt8] {
    // IF_OPER_UNKNOWN or IF_OPER_UP.
    let state: UInt8 = isLoopback ? 0 : 6
    let broadcast = [UInt8](repeating: isLoopback ? 0 : 0xFF, count: 6)
    let attributes: [UInt8] = NetlinkMessage.attributes([
      IFLA_IFNAME: cName, IFLA_TXQLEN: rawBytes(Self.queueLength), IFLA_OPERSTATE: [state],
      IFLA_LINKMODE: [0], IFLA_MTU: rawBytes(mtu), IFLA_GROUP: rawBytes(UInt32(0)),
      IFLA_QDISC: [UInt8]("noqueue\0".utf8), IFLA_ADDRESS: hardwareAddress, IFLA_BROADCAST: broadcast,
      IFLA_STATS: [UInt8](repeating: 0, count: 96),
    ])
    return rawBytes((UInt16(AF_UNSPEC), hardwareType, index, flags, UInt32(0))) + attributes
  }

  /// The body of `RTM_NEWADDR`.
  func addressMessage(_ subnet: Subnet) -> [UInt8] {
    let fields: [UInt8] = [
      subnet.family, UInt8(subnet.length), IFA_F_PERMANENT, isLoopback ? RT_SCOPE_HOST : 0,
    ]
    let broadcast: [UInt8]? = subnet.isV6 || isLoopback ? nil : subnet.broadcast
    let forever: [UInt8] = rawBytes((UInt64.max, UInt64(0)))
    let attributes: [UInt8] = NetlinkMessage.attributes([
      IFA_ADDRESS: subnet.address, IFA_LOCAL: subnet.isV6 ? nil : subnet.address, IFA_BROADCAST: broadcast,
      IFA_LABEL: subnet.isV6 ? nil : cName, IFA_CACHEINFO: forever,
    ])
    return fields + rawBytes(index) + attributes
  }
}

/// An address with the length of its network prefix.
struct Subnet {
  let address: [UInt8]
  let length: Int

  /// - Parameter length: In bits, and a multiple of 8. Nil for a single host.
  init(_ host: InternetAddress, length: Int? = nil) {
    let bytes: [UInt8] = host.bytes(isV6: host.v4 == nil)
    address = bytes
    self.length = length ?? 8 * bytes.count
  }

  var isV6: Bool { address.count > 4 }
  var family: UInt8 { UInt8(isV6 ? AF_INET6 : AF_INET) }
  var mask: [UInt8] { address.indices.map { (index: Int) -> UInt8 in index < length / 8 ? 0xFF : 0 } }
  var network: [UInt8] { zip(address, mask).map { $0 & $1 } }
  var broadcast: [UInt8] { zip(address, mask).map { $0 | ~$1 } }

  func contains(_ other: [UInt8]) -> Bool {
    other.count == address.count && other.starts(with: address.prefix(length / 8))
  }
}

/// An entry of a routing table.
struct NetworkRoute {
  var destination: Subnet
  let interface: Int32
  let source: [UInt8]
  var gateway: [UInt8]?
  var isLocal = false

  /// The body of `RTM_NEWROUTE`. The result of a lookup has no origin or scope, and scripts count the fields that ip prints.
  func message(isLookup: Bool) -> [UInt8] {
    let table: UInt8 = isLocal && !isLookup ? RT_TABLE_LOCAL : RT_TABLE_MAIN
    let isDirect: Bool = gateway == nil && !isLookup
    let origin: UInt8 = isDirect ? RTPROT_KERNEL : RTPROT_BOOT
    let scope: UInt8 = !isDirect || destination.isV6 ? 0 : isLocal ? RT_SCOPE_HOST : RT_SCOPE_LINK
    let type: UInt8 = isLocal ? RTN_LOCAL : RTN_UNICAST
    let fields: [UInt8] = [destination.family, UInt8(destination.length), 0, 0, table, origin, scope, type]
    let isDefault: Bool = destination.length == 0
    let user: [UInt8]? = isLookup && !destination.isV6 ? [0, 0, 0, 0] : nil
    let attributes: [UInt8] = NetlinkMessage.attributes([
      RTA_TABLE: rawBytes(UInt32(table)), RTA_DST: isDefault ? nil : destination.network,
      RTA_PREFSRC: isDefault ? nil : source, RTA_GATEWAY: gateway, RTA_OIF: rawBytes(interface),
      RTA_UID: user,
    ])
    let flags: UInt32 = isLookup && !destination.isV6 ? RTM_F_CLONED : 0
    return fields + rawBytes(flags) + attributes
  }
}

extension Hosts {
  /// A node's IPv4 network is that of its address's class.
  private func subnet(of node: Int) -> Subnet {
    let first: UInt32 = number(of: node) >> 24
    return Subnet(address(of: node), length: first < 128 ? 8 : first < 192 ? 16 : 24)
  }

  func interfaces(of node: Int) -> [NetworkInterface] {
    let own: Subnet = subnet(of: node)
    let index = NetworkInterface.index
    return [
      NetworkInterface(
        index: index.lo, name: "lo", hardwareAddress: [0, 0, 0, 0, 0, 0],
        subnets: [Subnet(.loopback, length: 8), Subnet(.loopbackV6)]),
      NetworkInterface(index: index.peer, name: "eth0-peer", hardwareAddress: [6, 0] + own.address),
      NetworkInterface(
        index: index.eth0, name: "eth0", hardwareAddress: [2, 0] + own.address,
        subnets: [own, Subnet(Self.addressV6(of: node), length: 64)]),
    ]
  }

  /// Of the routes that contain an address, the last one applies. Only a service has a default route.
  func routes(of node: Int) -> [NetworkRoute] {
    let routes = interfaces(of: node).flatMap { (link: NetworkInterface) -> [NetworkRoute] in
      link.subnets.map {
        NetworkRoute(destination: $0, interface: link.index, source: $0.address, isLocal: link.isLoopback)
      }
    }
    guard areServices else { return routes }
    let own: Subnet = subnet(of: node)
    var gateway: [UInt8] = own.broadcast
    repeat { gateway[3] -= 1 } while gateway == own.address
    let fallback = NetworkRoute(
      destination: Subnet(.any, length: 0), interface: NetworkInterface.index.eth0, source: own.address,
      gateway: gateway)
    return [fallback] + routes
  }
}
