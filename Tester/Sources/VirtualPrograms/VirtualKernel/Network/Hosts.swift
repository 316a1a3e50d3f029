/// The hosts of a run. Each node is one, whose name is the node's.
package struct Hosts: Sendable {
  /// The host of a service.
  package struct Service: Sendable {
    /// What `hostname` prints, and other names beside that and the node's.
    package var name: String
    package var aliases: [String]
    /// Further names for the DNS server.
    package var qualifiedNames: [String]
    /// Its IPv4 address; nil for a free one.
    package var address: UInt32?
    /// Its TCP ports, by the ports at which it publishes them.
    package var publishedPorts: [UInt16: UInt16]
    /// If set, its `localhost` leads to all published ports, and at other ports to this node.
    package var localhost: Int?

    package init(
      name: String, aliases: [String], qualifiedNames: [String] = [], address: UInt32?,
      publishedPorts: [UInt16: UInt16] = [:], localhost: Int? = nil
    ) {
      (self.publishedPorts, self.localhost) = (publishedPorts, localhost)
      self.qualifiedNames = qualifiedNames
      (self.name, self.aliases, self.address) = (name, aliases, address)
    }
  }

  private enum Endpoint { case neverAttached, attached, detached, removed }

  package let names: [String]
  /// One for each node, or none.
  private var services: [Service] = []
  private var endpoints: [Endpoint] = []
  /// The IPv4 address that each service has, or had last.
  private var addresses: [UInt32] = []
  /// The service that has each address, or had it last.
  private var holders: [UInt32: Int] = [:]
  /// The addresses that can be given out again, in the order in which they were first attached.
  private var pool: [UInt32] = []
  /// The services that have each DNS name, which is in lowercase.
  private var nodesByName: [String: [Int]] = [:]

  package init(names: [String]) { self.names = names }

  /// Services without an address get the free ones from the second of the /24 in which the first given one is.
  package init(names: [String], services: [Service]) {
    (self.names, self.services) = (names, services)
    let given = services.compactMap(\.address)
    var last: UInt32 = (given.first ?? 0) & ~0xFF | 1
    for (node, service) in services.enumerated() {
      if service.address == nil {
        repeat { last &+= 1 } while given.contains(last) || Self.isReserved(last)
      }
      let address: UInt32 = service.address ?? (given.isEmpty ? Self.number(of: node) : last)
      addresses.append(address)
      holders[address] = node
      endpoints.append(.neverAttached)
      let own: [String] = [service.name, names[node]] + service.aliases + service.qualifiedNames
      for name in own.map({ $0.lowercased() }) where nodesByName[name]?.last != node {
        nodesByName[name, default: []].append(node)
      }
    }
  }

  private static func isReserved(_ address: UInt32) -> Bool { [0, 0xFF].contains(address & 0xFF) }

  var areServices: Bool { !services.isEmpty }

  /// The default IPv4 address of a node: 10.0.0.1 for the first.
  static func address(of node: Int) -> InternetAddress { InternetAddress(number(of: node)) }

  /// The default IPv4 address of a node, as a number.
  package static func number(of node: Int) -> UInt32 { 10 << 24 | UInt32(node + 1) }

  package func address(of node: Int) -> InternetAddress { InternetAddress(number(of: node)) }

  /// The node's IPv4 address as a number.
  package func number(of node: Int) -> UInt32 { addresses.isEmpty ? Self.number(of: node) : addresses[node] }

  /// The node's IPv6 address: fd00::1 for the first.
  static func addressV6(of node: Int) -> InternetAddress {
    InternetAddress(high: 0xFD00 << 48, low: UInt64(node + 1))
  }

  /// Whether an address was that of a removed container, and no other has taken it.
  func isVacant(_ address: InternetAddress) -> Bool {
    guard let v4 = address.v4, let node = holders[v4] else { return false }
    return addresses[node] != v4 || endpoints[node] == .removed
  }

  /// Whether an address is vacant, or belongs to another service than this one.
  func isForeign(_ address: InternetAddress, to node: Int) -> Bool {
    guard let v4 = address.v4, let holder = holders[v4] else { return false }
    return holder != node || isVacant(address)
  }

  /// The node that has an address, or had it: its last packets may still be in flight. Nil for other addresses.
  func node(at address: InternetAddress) -> Int? {
    let number: Int
    if let v4 = address.v4 {
      guard addresses.isEmpty else { return holders[v4] }
      guard v4 >> 24 == 10 else { return nil }
      number = Int(v4 & 0xFF_FFFF)
    } else {
      guard address.high == 0xFD00 << 48, address.low <= names.count else { return nil }
      number = Int(address.low)
    }
    return (1...names.count).contains(number) ? number - 1 : nil
  }

  /// Where a port of a node's `localhost` leads; nil if it stays on that node.
  func forwarding(of port: UInt16, on node: Int) -> SocketAddress? {
    guard areServices, let owner = services[node].localhost else { return nil }
    for (other, service) in services.enumerated() {
      if let inner = service.publishedPorts[port] {
        return SocketAddress(host: address(of: other), port: inner)
      }
    }
    return owner == node ? nil : SocketAddress(host: address(of: owner), port: port)
  }

  /// Whether a node stands for programs in another node's container.
  func isGuest(_ node: Int, of owner: Int) -> Bool {
    areServices && node != owner && services[node].localhost == owner
  }

  /// What `hostname` prints on a node.
  package func hostName(of node: Int) -> String { areServices ? services[node].name : names[node] }

  /// The file /etc/hosts of each node. Names lead to IPv4, which every server listens on.
  package var file: String { file(of: Array(names.indices)) }

  /// The file /etc/hosts of a service. As in Docker, only the DNS server knows its aliases and its peers.
  package func file(of node: Int) -> String { file(of: [node]) }

  private func file(of nodes: [Int]) -> String {
    let lines: [String] = nodes.map { "\(address(of: $0)) \(hostName(of: $0))" }
    return (["127.0.0.1 localhost", "::1 localhost"] + lines).joined(separator: "\n") + "\n"
  }
}

// MARK: - The endpoints of services

extension Hosts {
  /// Adds a service to DNS. After ``remove(_:)``, it gets the first free address. A static address never changes.
  ///
  /// - Parameter atNewAddress: Gives it an address that was never used, and retires the old one.
  package mutating func attach(_ node: Int, atNewAddress: Bool) {
    defer { endpoints[node] = .attached }
    guard services[node].address == nil else { return }
    var address: UInt32 = addresses[node]
    if atNewAddress {
      if holders[address] == node, let index = pool.firstIndex(of: address) { pool.remove(at: index) }
      while holders[address] != nil || Self.isReserved(address) { address &+= 1 }
    } else if endpoints[node] == .removed {
      // The pool has a free address for each removed service.
      address = pool.first(where: { isVacant(InternetAddress($0)) }) ?? address
    }
    if !pool.contains(address) { pool.append(address) }
    addresses[node] = address
    holders[address] = node
  }

  /// Takes a service out of DNS. It keeps its address.
  package mutating func detach(_ node: Int) {
    if endpoints[node] == .attached { endpoints[node] = .detached }
  }

  /// Takes a service out of DNS, and frees its address. One that was never attached keeps its first address.
  package mutating func remove(_ node: Int) {
    if endpoints[node] != .neverAttached { endpoints[node] = .removed }
  }

  /// The attached services that have a name, in ascending order.
  package func resolve(_ name: String) -> [Int] {
    nodesByName[name.lowercased(), default: []].filter { isAttached($0) }
  }

  func isAttached(_ node: Int) -> Bool { endpoints[node] == .attached }
}
