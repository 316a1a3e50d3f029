extension String {
  /// How resolvers report an unknown name.
  private static let lookupErrors: [String] = [
    "Name or service not known", "failure in name resolution", "Name does not resolve", "not resolve host",
    "no such host", "bad address", "ENOTFOUND", "EAI_AGAIN", "UnknownHostException", "NameResolutionError",
  ]

  package var reportsUnknownHost: Bool { Self.lookupErrors.contains { contains($0) } }

  /// Whether a log line has a word for an error.
  package var mentionsError: Bool {
    prefix(400).lowercased().containsAny("error", "exception", "fail", "fatal", "panic", "corrupt")
  }
}
