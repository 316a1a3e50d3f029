import EddyText
import EddyTraffic

/// A call that has hashes instead of its bytes, and only the headers that equal answers share.
typealias SuiteCall = TCPCall

extension SuiteCall {
  /// The endings of the names of headers that differ between equal answers.
  private static let varying: [String] = [
    "date", "etag", "expires", "-modified", "-length", "-id", "time", "timing", "connection", "keep-alive",
  ]

  /// The beginning of the name of a server that the suite has started.
  static let localPrefix: String = "local-"

  var link: String { "\(caller)>\(callee)" }
  var kind: String { "\(link) \(label)" }
  /// The kind, with the main call of its transaction.
  var action: String {
    let label: String = statement?.label ?? label
    return "\(link) \(label)" + (mainCall == label ? "" : " of \(mainCall)")
  }
  /// The label of the main call of its transaction.
  var mainCall: String { statement?.subject ?? subject }
  /// The kind, with the error if there is one.
  var result: String { "\(kind) \(error ?? "")" }

  var isRejected: Bool { error != nil || status.hasPrefix("HTTP 4") }
  /// Whether a healthy database has rejected its data, as for a broken constraint. That reports no fault.
  var hasInvalidData: Bool {
    error.map {
      ["-ERR", "-WRONGTYPE", "SQLSTATE 22", "SQLSTATE 23", "SQLSTATE P0"].contains(where: $0.hasPrefix)
    }
      ?? false
  }
  var isToDatabase: Bool { wire == .postgreSQL || wire == .redis }

  /// The action with all commands of a pipeline. Each script of Redis is a command of its own.
  var command: String {
    "\(action) \(commands.uniqued()) \(label.hasPrefix("EVAL") || label.hasPrefix("FCALL") ? resource : "")"
  }

  /// What the idle rounds of a poll share, and so do the attempts at one job.
  var work: String { "\(kind) \(pattern)" }

  func isOpen(at time: Int) -> Bool { start <= time && time <= end }

  /// - Parameter context: The pattern of the previous call of the transaction, or 0.
  mutating func replaceBytesWithHashes(context: inout Int) {
    defer { (requestBytes, answerBytes) = ([], []) }
    guard !requestBytes.isEmpty else { return }
    headers = headers.split(separator: 0x0A).flatMap { (line: ArraySlice<UInt8>) -> [UInt8] in
      let name = String(decoding: line.prefix { $0 != UInt8(ascii: ":") }, as: UTF8.self)
      return Self.varying.contains(where: name.hasSuffix) ? [] : Array(line) + [0x0A]
    }
    let content: [UInt8] = headers + body
    request = requestBytes.stableHash
    requestShape = requestBytes.withoutIDs.stableHash
    answer = answerBytes.stableHash
    shape = (Array(status.utf8) + content).withoutIDs.stableHash
    switch wire {
    case .http: if let code { (answer, pattern) = (content.stableHash ^ code, content.maskedHash ^ code) }
    case .redis: pattern = answerBytes.maskedHash ^ requestBytes.maskedHash
    case .postgreSQL:
      pattern = "\(context) \(label) \(status)".utf8.stableHash
      context = isInTransaction ? pattern : 0
    case .opaque:
      (request, shape) = (requestBytes.count, answerBytes.count)
      if answerBytes.allSatisfy({ (0x20..<0x7F).contains($0) || (0x09...0x0D).contains($0) }) {
        body = answerBytes
      }
      pattern = "\(request) \(shape)".utf8.stableHash
    }
  }
}

extension Sequence<UInt8> {
  fileprivate var stableHash: Int { Int(fnv1a() & 0xFFFF_FFFF_FFFF) }

  /// Replaces IDs and times, which are eight or more hexadecimal digits or `-T:.` in a row, with `*`.
  var withoutIDs: [UInt8] {
    var masked: [UInt8] = []
    var length: Int = 0
    for byte in self {
      switch Unicode.Scalar(byte) {
      case "0"..."9", "a"..."f", "A"..."F", "-", "T", ":", ".": length += 1
      default: length = 0
      }
      if length == 8 { masked.removeLast(7) }
      if length <= 8 { masked.append(length == 8 ? UInt8(ascii: "*") : byte) }
    }
    return masked
  }

  /// A hash to which all numbers and hexadecimal IDs are equal.
  var maskedHash: Int {
    var masked: [UInt8] = []
    var wordStart = 0
    var isInNumber = false
    for byte in self {
      let isDigit: Bool = byte >= 0x30 && byte <= 0x39
      let isHexLetter: Bool = byte >= 0x61 && byte <= 0x66
      if isInNumber, isDigit || isHexLetter { continue }
      if isDigit { masked.removeLast(masked.count - wordStart) }
      masked.append(isDigit ? 0x30 : byte)
      isInNumber = isDigit
      if !isHexLetter { wordStart = masked.count }
    }
    return masked.stableHash
  }
}
