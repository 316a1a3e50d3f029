import EddyHistory

// What the bytes of a lost change show.

extension LostChange {
  /// Whether it changes a directory.
  var isOfName: Bool { kind == .creation || kind == .renaming || kind == .removal }

  /// Whether its bytes look like lines for people: text with a time of day, or with words in a file that is named as a log.
  var isLogLine: Bool {
    guard bytes.isText else { return false }
    let start = bytes.prefix(400)
    if start.map({ $0.isDigit ? UInt8(ascii: "0") : $0 }).contains("00:00:00".utf8) { return true }
    let words = start.split(separator: UInt8(ascii: " ")).count { $0.count > 1 && $0.allSatisfy(\.isLetter) }
    return words >= 3 && [".log", ".out", ".err", "LOG"].contains(where: file.hasSuffix)
  }

  /// Whether the bytes have a text as a whole token, in a way that is no accident. O(bytes).
  ///
  /// Any block of binary data has each digit somewhere. So there a token counts only if random bytes of that length would have
  /// it, between such neighbours, in fewer than one case of twenty.
  func has(_ token: [UInt8]) -> Bool {
    guard let first = token.first, token.count <= bytes.count else { return false }
    let chance = token.prefix(8).reduce(Double(bytes.count)) { chance, _ in chance / 256 }
    let isText = bytes.isText
    return bytes.withUnsafeBufferPointer { bytes in
      (0...bytes.count - token.count).contains { start in
        let end = start + token.count
        guard bytes[start] == first, bytes[start..<end].elementsEqual(token) else { return false }
        let space = UInt8(ascii: " ")
        let around = [start - 2, start - 1, end, end + 1].map {
          bytes.indices.contains($0) ? bytes[$0] : space
        }
        guard !around[1].joins(around[0]), !around[2].joins(around[3]) else { return false }
        return isText || chance * (around[1].isPrintable && around[2].isPrintable ? 0.02 : 0.6) < 0.05
      }
    }
  }
}

extension [UInt8] {
  /// Whether there are bytes, and the first ones are printable ASCII.
  var isText: Bool { !isEmpty && prefix(4096).allSatisfy(\.isPrintable) }
}

extension UInt8 {
  fileprivate var isDigit: Bool { (UInt8(ascii: "0")...UInt8(ascii: "9")).contains(self) }
  fileprivate var isLetter: Bool { (UInt8(ascii: "a")...UInt8(ascii: "z")).contains(self | 0x20) }
  fileprivate var isPrintable: Bool { (0x20..<0x7F).contains(self) || self == 9 || self == 10 || self == 13 }

  /// Whether it makes a token beside it part of a longer one, such as `17` in `n17`, `3.17` or `08:17`.
  ///
  /// - Parameter next: The byte on its other side.
  fileprivate func joins(_ next: UInt8) -> Bool {
    isDigit || isLetter || next.isDigit && (self == UInt8(ascii: ".") || self == UInt8(ascii: ":"))
  }
}
