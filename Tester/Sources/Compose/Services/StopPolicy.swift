/// How `docker stop` ends a service.
package struct StopPolicy: Sendable, Equatable {
  package var signal: Int32 = 15
  /// The time between the signal and SIGKILL.
  package var gracePeriod = Duration.seconds(10)
  /// Whether an init process forwards the signal. Otherwise the program is PID 1, which gets only the signals that it handles.
  package var hasInit = false

  package init() {}

  /// In the order of their numbers on Linux.
  private static let names: [String] = [
    "HUP", "INT", "QUIT", "ILL", "TRAP", "ABRT", "BUS", "FPE", "KILL", "USR1", "SEGV", "USR2", "PIPE", "ALRM",
    "TERM", "STKFLT", "CHLD", "CONT", "STOP", "TSTP", "TTIN", "TTOU", "URG", "XCPU", "XFSZ", "VTALRM", "PROF",
    "WINCH", "IO", "PWR", "SYS",
  ]
  private static let otherNames: [String: Int32] = [
    "IOT": 6, "CLD": 17, "POLL": 29, "RTMIN": 34, "RTMAX": 64,
  ]

  /// Such as `SIGINT` or `signal 40`.
  package static func signalName(_ number: Int32) -> String {
    let index = Int(number) - 1
    return names.indices.contains(index) ? "SIG\(names[index])" : "signal \(number)"
  }

  /// The number of a signal such as `SIGINT`, `quit`, `SIGRTMIN+3` or `15`; nil if there is no such signal.
  package static func signalNumber(_ text: String) -> Int32? {
    if let number = Int32(text) { return (1...64).contains(number) ? number : nil }
    var name = text.uppercased()
    if name.hasPrefix("SIG") { name.removeFirst(3) }
    if let index = names.firstIndex(of: name) { return Int32(index + 1) }
    if let offset = Int32(name.dropFirst(6)), (1...15).contains(offset) {
      if name.hasPrefix("RTMIN+") { return 34 + offset }
      if name.hasPrefix("RTMAX-") { return 64 - offset }
    }
    return otherNames[name]
  }
}
