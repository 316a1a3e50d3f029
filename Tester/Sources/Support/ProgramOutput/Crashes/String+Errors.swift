extension String {
  /// How resolvers report an unknown name.
  private static let lookupErrors: [String] = [
    "Name or service not known", "failure in name resolution", "Name does not resolve", "not resolve host",
    "no such host", "bad address", "ENOTFOUND", "EAI_AGAIN", "UnknownHostException", "NameResolutionError",
  ]

  /// How C libraries, curl, database clients and the usual runtimes report a refused or broken connection. In lowercase.
  private static let connectionErrors: [String] = [
    "connection refused", "connection reset", "connection closed", "closed connection",
    "closed the connection",
    "connection was closed", "connection lost", "lost connection", "connection terminated", "bad connection",
    "invalid connection",
    "server has gone away", "communications link failure", "connectionerror", "connectionreseterror",
    "connecterror",
    "connectexception", "econnrefused", "econnreset", "::epipe", "write epipe", "socket hang up",
    "broken pipe", "no route to host",
    "failed to connect", "could not connect", "empty reply from server", "remotedisconnected",
  ]

  package var reportsConnectionError: Bool {
    let text: String = lowercased()
    return Self.connectionErrors.contains { text.contains($0) }
  }

  package var reportsUnknownHost: Bool { Self.lookupErrors.contains { contains($0) } }

  /// Whether a log line has a word for an error.
  package var mentionsError: Bool {
    prefix(400).lowercased().containsAny("error", "exception", "fail", "fatal", "panic", "corrupt")
  }
}
