import EddyProcess
import EddyServices
import EddyText

extension Value {
  /// A list of arguments, or a text that is split as Docker Compose splits it.
  func words(_ notes: Notes) throws -> [String] {
    guard let scalar else { return try items().map { try $0.text() } }
    guard let line = CommandWords(scalar) else { throw problem("\(key) has an unclosed quote") }
    if let sign = line.shellOperator {
      notes.warn(
        """
        \(place): \(key) ends at its unquoted \(sign), as in Docker Compose, because no shell runs it. To run all of it, \
        wrap it in sh -c '…'.
        """)
    }
    return line.words
  }

  /// A number of bytes, such as `1024`, `64m` or `1.5GB`.
  func byteCount() throws -> Int {
    let text = try text().lowercased()
    let number = text.prefix { $0.isNumber || $0 == "." }
    let unit = text[number.endIndex...].drop { $0 == " " }
    let power = ["", "k", "m", "g", "t"].firstIndex { [$0, $0 + "b", $0 + "ib"].contains(String(unit)) }
    guard let power, let count = Double(number), count < 1e15 / Double(1 << (10 * power)) else {
      throw mismatch("a size, such as 64m")
    }
    return Int(count * Double(1 << (10 * power)))
  }

  /// Numbers with units, such as `1m30s` and `0.5s`.
  func duration() throws -> Duration {
    if scalar == "0" { return .zero }
    guard let total = TimeText.nanoseconds(Substring(scalar ?? "")) else {
      throw mismatch("a duration with a unit, such as 500ms, 10s or 1m30s")
    }
    guard total <= 365 * 86400e9 else { throw mismatch("at most a year") }
    return .nanoseconds(Int64(total.rounded()))
  }

  /// An address of IPv4 that a host can have.
  func address() throws -> UInt32 {
    let parts = try text().split(separator: ".", omittingEmptySubsequences: false)
    let bytes = parts.compactMap { part in UInt8(part).flatMap { String($0) == part ? $0 : nil } }
    guard parts.count == 4, bytes.count == 4, (1..<224).contains(bytes[0]), bytes[0] != 127 else {
      throw mismatch("an IPv4 host address, such as 10.20.20.1")
    }
    return bytes.reduce(0) { $0 << 8 | UInt32($1) }
  }

  func hostName() throws -> String {
    guard try text().isPlainName else {
      throw mismatch("a name made of letters, digits, underscores, periods and hyphens")
    }
    return try text()
  }

  /// A path among a service's files.
  func absolutePath() throws -> String {
    guard try text().isAbsolute else { throw mismatch("an absolute path") }
    return Paths.join("/", try text())
  }

  /// A path of the machine, which begins at the folder of its file or at `~`.
  func path(_ variables: Variables) throws -> String {
    let (first, rest) = try text().cut(at: "/")
    guard first == "~" else { return Paths.join(place.folder, try text()) }
    guard let home = variables.values["HOME"], !home.isEmpty else {
      throw problem("cannot expand ~: the environment variable HOME is not set")
    }
    return Paths.join(home, "./" + (rest ?? ""))
  }
}
