/// A request that changes the accounts.
public enum Order: Equatable, Sendable {
  case deposit(amount: Int, to: Int)
  case transfer(amount: Int, from: Int, to: Int)

  var encoded: [UInt8] {
    switch self {
    case .deposit(let amount, let target): encode([amount, target])
    case .transfer(let amount, let source, let target): encode([amount, source, target])
    }
  }

  init(decoding bytes: [UInt8]) throws {
    let numbers = try decode(bytes)
    switch numbers.count {
    case 2: self = .deposit(amount: numbers[0], to: numbers[1])
    case 3: self = .transfer(amount: numbers[0], from: numbers[1], to: numbers[2])
    default: throw UnreadableData()
    }
  }
}

/// The replicated state: a balance for each account. The same orders give the same state on every node.
public struct Accounts: Equatable, Sendable {
  private var balances: [Int: Int] = [:]

  public subscript(account: Int) -> Int { balances[account] ?? 0 }

  /// Executes an order. Returns false, and changes nothing, if a balance would be negative or overflow.
  mutating func execute(_ order: Order) -> Bool {
    switch order {
    case .deposit(let amount, let target):
      guard amount > 0, self[target] <= .max - amount else { return false }
      balances[target] = self[target] + amount
    case .transfer(let amount, let source, let target):
      guard self[source] >= amount, execute(.deposit(amount: amount, to: target)) else { return false }
      balances[source] = self[source] - amount
    }
    return true
  }

  var encoded: [UInt8] { encode(balances.keys.sorted().flatMap { [$0, self[$0]] }) }
}

extension Accounts {
  init(decoding bytes: [UInt8]) throws {
    let numbers = try decode(bytes)
    guard numbers.count.isMultiple(of: 2) else { throw UnreadableData() }
    for index in stride(from: 0, to: numbers.count, by: 2) { balances[numbers[index]] = numbers[index + 1] }
  }
}

/// A command, a snapshot or a disk is not what this program writes.
public struct UnreadableData: Error {}

private func encode(_ numbers: [Int]) -> [UInt8] {
  Array(numbers.map(String.init).joined(separator: " ").utf8)
}

private func decode(_ bytes: [UInt8]) throws -> [Int] {
  try bytes.split(separator: UInt8(ascii: " ")).map {
    guard let number = Int(String(decoding: $0, as: UTF8.self)) else { throw UnreadableData() }
    return number
  }
}
