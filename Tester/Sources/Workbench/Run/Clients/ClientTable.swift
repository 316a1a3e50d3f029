import EddyTiming

/// The network clients by the numbers in their names: c0, c1, c2, ….
///
/// Numbers are not reused, so that a late reply to a closed client reaches no other.
struct ClientTable {
  /// The purpose of a client.
  enum Role {
    /// It has sent a node `init`; `timer` is the request's timeout.
    case initializing(node: Int, timer: TimerID)
    /// It has sent a node the workload's setup request; `timer` is the request's timeout.
    case settingUp(node: Int, timer: TimerID)
    /// It invokes the operations of this worker.
    case worker(Int)
  }

  /// Roles by client number; nil for a closed client.
  private var roles: [Role?] = []

  /// The number of the next client to be opened.
  var nextNumber: Int { roles.count }

  /// Opens a client and returns its number.
  @discardableResult
  mutating func open(_ role: Role) -> Int {
    roles.append(role)
    return roles.count - 1
  }

  mutating func close(_ client: Int) { roles[client] = nil }

  /// Replaces the role of a client, for example to change its timer.
  mutating func assign(_ role: Role, to client: Int) { roles[client] = role }

  func role(of client: Int) -> Role? { roles[client] }

  static func name(of client: Int) -> String { "c" + String(client) }

  /// The client with this name, open or closed; nil if there was none.
  func client(named name: String) -> Int? {
    name.utf8.withContiguousStorageIfAvailable { name in
      // "c5" is client 5. "c05" has the same number but is no client's name.
      guard name.count > 1, name[0] == UInt8(ascii: "c"), name.count == 2 || name[1] != UInt8(ascii: "0")
      else { return nil }
      var number = 0
      for byte in name[1...] {
        // A number beyond those in use is no client's either.
        guard UInt8(ascii: "0")...UInt8(ascii: "9") ~= byte, number < roles.count else { return nil }
        number = 10 * number + Int(byte - UInt8(ascii: "0"))
      }
      return number < roles.count ? number : nil
    } ?? nil
  }
}
