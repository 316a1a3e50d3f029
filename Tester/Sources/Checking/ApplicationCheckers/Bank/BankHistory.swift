import EddyHistory
import EddyVerdicts
import EddyWire

/// The transfers and the successful reads of a bank, each in the order of their invocations.
struct BankHistory {
  struct Transfer {
    /// The operation, and ``Call/end``.
    let start, end: Int
    let outcome: Operation.Kind
    let from, to, amount: Int

    /// What it adds to an account.
    func change(of account: Int) -> Int { (account == to ? amount : 0) - (account == from ? amount : 0) }
  }

  /// Accounts with their balances; nil for null.
  typealias Balances = [(account: Int, balance: Int?)]

  struct Read {
    let start, end: Int
    let balances: Balances

    var total: Int128 { balances.reduce(0) { $0 + Int128($1.balance ?? 0) } }
  }

  let calls: Calls
  private(set) var accounts = Names()
  private(set) var transfers: [Transfer] = []
  private(set) var reads: [Read] = []
  /// Whether it is known which account each element of a plain array of balances belongs to.
  private(set) var knowsAccounts = true
  /// The account of the first element of such an array.
  private var firstAccount = 0

  static let balancesForm =
    #"an integer balance for each account, such as {"a": 40, "b": 60}, [["a", 40], ["b", 60]] or [40, 60]"#
  private static let transferForm =
    #"{"from": ACCOUNT, "to": ACCOUNT, "amount": INTEGER} or [FROM, TO, AMOUNT]. An account is a string or an integer"#

  init(_ history: History) throws(MalformedHistory) {
    calls = Calls(history, .bank)
    var found: [Int] = []
    try calls.each { (call) throws(MalformedHistory) in
      if call.function == "transfer" {
        try add(transfer: call)
      } else if call.outcome == .ok {
        found.append(call.start)
      }
    }
    let named = accounts
    var isNumbered = false
    for start in found {
      let (call, value) = (calls[start], calls[start].result.decoded())
      if !isNumbered, value[0]?.wholeNumber != nil {
        numberAccounts(value.elements.count, named: named)
        isNumbered = true
      }
      guard let balances = balances(value) else {
        throw MalformedHistory(call, has: call.result, expected: Self.balancesForm)
      }
      reads.append(Read(start: start, end: call.end, balances: balances))
    }
  }

  /// Arrays begin with account 0, or with account 1 if transfers name the last one so.
  private mutating func numberAccounts(_ count: Int, named: Names) {
    let (hasZero, hasCount) = (named.find("0") != nil, named.find(String(count)) != nil)
    firstAccount = hasCount && !hasZero ? 1 : 0
    let range = firstAccount..<firstAccount + count
    knowsAccounts =
      named.count == 0 || hasZero != hasCount && named.all.allSatisfy { Int($0).map(range.contains) ?? false }
  }

  private mutating func add(transfer call: Call) throws(MalformedHistory) {
    // The completion knows best what was moved.
    guard let (from, to, amount) = Self.parts(call.result.decoded()) ?? Self.parts(call.argument.decoded())
    else { throw MalformedHistory(call, has: call.argument, expected: Self.transferForm) }
    transfers.append(
      Transfer(
        start: call.start, end: call.end, outcome: call.outcome, from: accounts.number(of: from),
        to: accounts.number(of: to), amount: amount))
  }

  private static func parts(_ value: JSONValue) -> (String, String, Int)? {
    guard let from = (value["from"] ?? value[0])?.label, let to = (value["to"] ?? value[1])?.label,
      let amount = (value["amount"] ?? value[2])?.wholeNumber, amount != .min, value[3] == nil
    else { return nil }
    return (from, to, amount)
  }

  /// The balances in a value; nil if it has another form.
  mutating func balances(_ value: JSONValue) -> Balances? {
    var balances: Balances = []
    func add(_ name: String?, _ balance: JSONValue?) -> Bool {
      guard let name, let balance, balance == .null || balance.wholeNumber != nil else { return false }
      balances.append((accounts.number(of: name), balance.wholeNumber))
      return true
    }
    let fits =
      switch value {
      case .object(let members): members.allSatisfy { add($0.key, $0.value) }
      case .array(let rows):
        rows.enumerated().allSatisfy { place, row in
          switch row {
          case .array(let pair): pair.count == 2 && add(pair[0].label, pair[1])
          case .object: add(row.member("account", "id")?.label, row["balance"])
          default: add(String(place + firstAccount), row)
          }
        }
      default: false
      }
    return fits ? balances : nil
  }
}
