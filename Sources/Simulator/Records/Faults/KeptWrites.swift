/// Unsynced changes that survive power losses: an entry of `--keep-writes`, written as `NODE[@NUMBER][:FILE]`.
package struct KeptWrites: Hashable, Sendable {
  package static let all: KeptWrites = KeptWrites(node: "all")

  package let node: String
  /// The first power loss of the node that keeps them, counted from 1. Until then, the run is unchanged.
  package let firstLoss: Int
  /// Empty for the whole disk.
  package let file: String

  package init(node: String, firstLoss: Int = 1, file: String = "") {
    self.node = node
    self.firstLoss = firstLoss
    self.file = file
  }

  package init?(_ text: String) {
    let head: Substring = text.prefix { $0 != ":" }
    let name: Substring = head.prefix { $0 != "@" }
    let number: Int? = name == head ? 1 : Int(head.dropFirst(name.count + 1))
    guard !name.isEmpty, let number, number > 0, text != head + ":" else { return nil }
    self.init(node: String(name), firstLoss: number, file: String(text.dropFirst(head.count + 1)))
  }

  package var text: String {
    node + (firstLoss == 1 ? "" : "@\(firstLoss)") + (file.isEmpty ? "" : ":\(file)")
  }

  package func applies(to name: String) -> Bool { node == name || node == Self.all.node }
}
