/// A run in the list of a store's runs. Unknown members are nil.
package struct StoreIndexEntry: Sendable {
  /// The names of the directories below the store: the workload's and the run's.
  package let path: [String]
  /// The name of the workload.
  package var workload: String
  /// `valid`, `invalid`, `unknown`, `aborted` with a reason, or `no results`.
  package var verdict = "no results"
  /// The name of the first anomaly.
  package var anomaly: String?
  /// The program of the nodes; nil for Eddy's own nodes in virtual time.
  package var program: String?
  /// The number of nodes.
  package var nodes: Int?
  /// The seed, as text.
  package var seed: String?
  /// The faults of the nemesis and of the script.
  package var faults: [String] = []
  /// The number of operations that clients invoked and that completed.
  package var operations: Int?
  /// The messages between servers for each operation.
  package var messagesPerOperation: Double?
  /// Whether the run has a page.
  package var hasPage = true

  /// A run of which nothing is known but where it is.
  ///
  /// - Parameter path: Two names: the workload's directory and the run's, which is the time of its start.
  package init(path: [String]) {
    self.path = path
    workload = path.first ?? ""
  }

  /// The start of the run, such as `2026-11-23 01:15:00`, in UTC.
  var date: String {
    let name = Array(path.last ?? "")
    guard name.count >= 15 else { return String(name) }
    func part(_ range: Range<Int>) -> String { String(name[range]) }
    return "\(part(0..<4))-\(part(4..<6))-\(part(6..<8)) \(part(9..<11)):\(part(11..<13)):\(part(13..<15))"
  }

  /// The relative address of a file of the run. All but letters, digits and `-._~` is percent-encoded, so no name is
  /// an address of another kind.
  func address(of file: String) -> String {
    "./" + (path + [file]).map(\.percentEncoded).joined(separator: "/")
  }
}

extension String {
  /// The text as a part of an address.
  var percentEncoded: String {
    utf8.reduce(into: "") { text, byte in
      switch byte {
      case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"),
        UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "-"), UInt8(ascii: "."), UInt8(ascii: "_"),
        UInt8(ascii: "~"):
        text.unicodeScalars.append(Unicode.Scalar(byte))
      default: text += "%" + (byte < 16 ? "0" : "") + String(byte, radix: 16, uppercase: true)
      }
    }
  }
}
