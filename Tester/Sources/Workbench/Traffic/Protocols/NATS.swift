/// The text protocol of NATS.
enum NATS {
  private static let verbs: Set<String> = [
    "INFO", "CONNECT", "PING", "PONG", "SUB", "UNSUB", "PUB", "HPUB", "MSG", "HMSG", "RMSG", "RS+", "RS-",
    "+OK", "-ERR",
  ]

  static func label(of words: [Substring]) -> String? {
    words.first.flatMap { verbs.contains(String($0)) ? String($0) : nil }
  }
}
