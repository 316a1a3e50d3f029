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

    package init(name: String, aliases: [String], qualifiedNames: [String] = [], address: UInt32?) {
      self.qualifiedNames = qualifiedNames
      (self.name, self.aliases, self.address) = (name, aliases, address)
    }
  }

  package let names: [String]
  /// One for each node, or none.
  private var services: [Service] = []
  /// The IPv4 address of each node; empty if they follow from the nodes' numbers.
  private var addresses: [UInt32] = []
  /// The addresses of removed containers, with their nodes. They are not given out again.
  private var retired: [UInt32: Int] = [:]
  /// Whether the /etc/hosts of a service lists the other services. Otherwise only the DNS server knows them, as in Docker.
  package var listsPeers = true

  package init(names: [String]) { self.names = names }

  /// Services without an address get the free ones from the second of the /24 in which the first given one is.
  package init(names: [String], services: [Service]) {
    (self.names, self.services) = (names, services)
    let given = services.compactMap(\.address)
    guard var last = given.first.map({ $0 & ~0xFF | 1 }) else { return }
    addresses = services.map { service in
      if let address = service.address { return address }
      repeat { last &+= 1 } while given.contains(last) || [0, 0xFF].contains(last & 0xFF)
      return last
    }
  }

  var areServices: Bool { !services.isEmpty }

  /// The default IPv4 address of a node: 10.0.0.1 for the first.
  static func address(of node: Int) -> InternetAddress { InternetAddress(number(of: node)) }

  /// The default IPv4 address of a node, as a number.
  package static func number(of node: Int) -> UInt32 { 10 << 24 | UInt32(node + 1) }

  func address(of node: Int) -> InternetAddress { InternetAddress(number(of: node)) }

  /// The node's IPv4 address as a number.
  package func number(of node: Int) -> UInt32 { addresses.isEmpty ? Self.number(of: node) : addresses[node] }

  /// The mask of the node's network: that of its address's class, which the real interface has too.
  func mask(of node: Int) -> UInt32 {
    let first = number(of: node) >> 24
    return first < 128 ? 0xFF00_0000 : first < 192 ? 0xFFFF_0000 : 0xFFFF_FF00
  }

  /// The node's IPv6 address: fd00::1 for the first.
  static func addressV6(of node: Int) -> InternetAddress {
    InternetAddress(high: 0xFD00 << 48, low: UInt64(node + 1))
  }

  /// Gives a service the next unused IPv4 address, unless its address is static.
  package mutating func renewAddress(of node: Int) {
    guard services[node].address == nil else { return }
    if addresses.isEmpty { addresses = names.indices.map { Self.number(of: $0) } }
    var next: UInt32 = addresses[node]
    retired[next] = node
    let reserved: [UInt32] = [0, 0xFF]
    while addresses.contains(next) || retired[next] != nil || reserved.contains(next & 0xFF) { next &+= 1 }
    addresses[node] = next
  }

  /// Whether an address is that of a removed container.
  func isRetired(_ address: InternetAddress) -> Bool {
    guard !retired.isEmpty, let v4 = address.v4 else { return false }
    return retired[v4] != nil
  }

  /// The node that has an address, or had it: its last packets may still be in flight. Nil for other addresses.
  func node(at address: InternetAddress) -> Int? {
    let number: Int
    if let v4 = address.v4 {
      guard addresses.isEmpty else { return addresses.firstIndex(of: v4) ?? retired[v4] }
      guard v4 >> 24 == 10 else { return nil }
      number = Int(v4 & 0xFF_FFFF)
    } else {
      guard address.high == 0xFD00 << 48, address.low <= names.count else { return nil }
      number = Int(address.low)
    }
    return (1...names.count).contains(number) ? number - 1 : nil
  }

  /// What `hostname` prints on a node.
  package func hostName(of node: Int) -> String { areServices ? services[node].name : names[node] }

  /// The file /etc/hosts of each node. Names lead to IPv4, which every server listens on.
  package var file: String { file(of: Array(names.indices)) }

  /// The file /etc/hosts of a service. Its own line is the first: of a name that several have, programs take that one.
  package func file(of node: Int) -> String {
    let peers: [Int] = names.indices.filter { listsPeers && $0 != node }
    return file(of: [node] + peers)
  }

  /// A node's line in /etc/hosts. Without the peers, an alias there would hide the other replicas.
  package func line(of node: Int) -> String {
    let listed: [String] = listsPeers ? allNames(of: node) : [hostName(of: node)]
    return "\(address(of: node)) " + listed.joined(separator: " ")
  }

  private func file(of nodes: [Int]) -> String {
    let lines: [String] = nodes.map { line(of: $0) }
    return (["127.0.0.1 localhost", "::1 localhost"] + lines).joined(separator: "\n") + "\n"
  }

  /// The names of a node that the DNS server resolves.
  func dnsNames(of node: Int) -> [String] {
    allNames(of: node) + (areServices ? services[node].qualifiedNames : [])
  }

  /// The names by which a node is reached, each once.
  func allNames(of node: Int) -> [String] {
    var seen: Set<String> = []
    let all = [hostName(of: node), names[node]] + (areServices ? services[node].aliases : [])
    return all.filter { seen.insert($0).inserted }
  }
}
