import EddyHistory
package import EddyTiming
package import EddyVirtualKernel

/// A line that a node has printed, and what its thread did before.
package struct PrintedLine: Sendable {
  package var time: Instant
  package var node: Int
  package var text: [UInt8]
  /// The last calls of its thread.
  package var calls: [SyscallNumber]

  private func isSame(as other: PrintedLine) -> Bool {
    (time, node) == (other.time, other.node) && text == other.text
  }

  /// - Parameter difference: The first byte that the line of the other run does not have. A long line is cut around it.
  private func description(_ nodes: [String], around difference: Int) -> String {
    let start = difference < 160 ? 0 : difference - 80
    let part = (start > 0 ? "…" : "") + String(decoding: text.dropFirst(start).prefix(200), as: UTF8.self)
    let calls = calls.isEmpty ? "" : " after " + calls.map { "\($0)" }.joined(separator: ", ")
    return "\(time.nanoseconds.grouped) ns, \(nodes[node])\(calls): \(part)"
  }

  /// Says where two runs part; nil if they print the same.
  package static func firstDifference(
    _ a: [PrintedLine], _ b: [PrintedLine], nodes: [String], in source: String = "output"
  ) -> String? {
    let isLonger = a.count != b.count
    guard
      let index = (0..<min(a.count, b.count)).first(where: { !a[$0].isSame(as: b[$0]) })
        ?? (isLonger ? min(a.count, b.count) : nil)
    else { return nil }
    let isInBoth = index < min(a.count, b.count)
    let isSameText = isInBoth && a[index].text == b[index].text
    let difference =
      isInBoth && !isSameText ? zip(a[index].text, b[index].text).prefix { $0 == $1 }.count { _ in true } : 0
    let what =
      !isSameText
      ? "different output"
      : a[index].node == b[index].node
        ? "the same output at a different time" : "the same output on a different node"
    func text(_ lines: [PrintedLine]) -> String {
      index < lines.count ? lines[index].description(nodes, around: difference) : "nothing"
    }
    return """
      a second run with the same seed printed \(what), at line \(index + 1) of the combined \(source):
        first run:  \(text(a))
        second run: \(text(b))
      """
  }
}
