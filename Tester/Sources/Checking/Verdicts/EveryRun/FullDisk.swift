package import EddyTiming
import EddyWire

/// A period in which a disk was full, which excuses outages.
package struct FullDisk {
  let times: Range<Instant>
  private let node: String?

  /// - Parameter node: The only node that it excuses; nil if all nodes may depend on the disk.
  package init(_ times: Range<Instant>, excusing node: String?) {
    self.times = times
    self.node = node
  }

  /// Reads `[start, end]` or `[start, end, node]`, in nanoseconds.
  init?(json: JSONValue) {
    guard case .array(let fields) = json, fields.count >= 2, case .integer(let start) = fields[0],
      case .integer(let end) = fields[1], start <= end
    else { return nil }
    times = Instant(nanoseconds: Int(start))..<Instant(nanoseconds: Int(end))
    if case .string(let name)? = fields.last { node = name } else { node = nil }
  }

  var json: JSONValue {
    var fields = [JSONValue(times.lowerBound.nanoseconds), JSONValue(times.upperBound.nanoseconds)]
    if let node { fields.append(.string(node)) }
    return .array(fields)
  }

  func excuses(_ other: String) -> Bool { node == nil || node == other }
}
