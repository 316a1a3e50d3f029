/// Unsynced changes that survive power losses: an entry of `--keep-writes`, written as `NODE[@NUMBER][#CHANGE|:FILE]`.
package struct KeptWrites: Hashable, Sendable {
  package static let all: KeptWrites = KeptWrites(node: "all")

  package let node: String
  /// The first power loss of the node that keeps them, counted from 1. Until then, the run is unchanged.
  package let firstLoss: Int
  /// Empty for the whole disk.
  package let file: String
  /// The number of the last change of the disk that survives; nil for all.
  package let lastChange: Int?

  package init(node: String, firstLoss: Int = 1, file: String = "", lastChange: Int? = nil) {
    self.lastChange = lastChange
    self.node = node
    self.firstLoss = firstLoss
    self.file = file
  }

  package init?(_ text: String) {
    let head: Substring = text.prefix { $0 != ":" && $0 != "#" }
    let rest: String = String(text.dropFirst(head.count + 1))
    let name: Substring = head.prefix { $0 != "@" }
    let number: Int? = name == head ? 1 : Int(head.dropFirst(name.count + 1))
    guard !name.isEmpty, let number, number > 0, text != head + ":" else { return nil }
    guard text.hasPrefix(head + "#") else {
      self.init(node: String(name), firstLoss: number, file: rest)
      return
    }
    guard let last = Int(rest), last >= 0 else { return nil }
    self.init(node: String(name), firstLoss: number, lastChange: last)
  }

  package var text: String {
    node + (firstLoss == 1 ? "" : "@\(firstLoss)") + (file.isEmpty ? "" : ":\(file)")
      + (lastChange.map { "#\($0)" } ?? "")
  }

  package func applies(to name: String) -> Bool { node == name || node == Self.all.node }
}
