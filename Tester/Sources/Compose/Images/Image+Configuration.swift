import EddyServices
import EddyText
import EddyWire

extension Image {
  /// - Parameter configuration: The member `config` of an image's configuration, as Docker and OCI write it.
  init(root: String, digest: String, configuration: JSONValue) {
    func text(_ key: String) -> String? { configuration[key]?.text.flatMap { $0.isEmpty ? nil : $0 } }
    func words(_ key: String) -> [String] { configuration[key]?.strings ?? text(key).map { [$0] } ?? [] }
    self.init(root: root)
    self.digest = digest
    (entrypoint, command) = (words("Entrypoint"), words("Cmd"))
    environment = words("Env").filter { $0.contains("=") }
    (workingDirectory, user) = (text("WorkingDir"), text("User"))
    stopSignal = text("StopSignal")
    if case .object(let folders)? = configuration["Volumes"] {
      let paths = folders.keys.compactMap(\.bytes.namesBelowRoot).map { $0.map { "/" + $0.text }.joined() }
      volumes = Set(paths).filter { !$0.isEmpty }.sorted()
    }
    let shell = words("Shell")
    healthCheck = configuration["Healthcheck"].flatMap {
      HealthCheck($0, shell: shell.isEmpty ? ["/bin/sh", "-c"] : shell)
    }
  }
}

extension HealthCheck {
  /// Nil if the check is switched off. Times are in nanoseconds, and 0 means the usual value.
  fileprivate init?(_ check: JSONValue, shell: [String]) {
    func number(_ key: String) -> Int? { check[key]?.integer.flatMap { $0 > 0 ? $0 : nil } }
    func duration(_ key: String) -> Duration? { number(key).map { .nanoseconds($0) } }
    guard let test = check["Test"]?.strings, test.count > 1, ["CMD", "CMD-SHELL"].contains(test[0]) else {
      return nil
    }
    self.init((test[0] == "CMD" ? [] : shell) + test.dropFirst())
    interval = duration("Interval") ?? interval
    timeout = duration("Timeout") ?? timeout
    retries = number("Retries") ?? retries
    startPeriod = duration("StartPeriod") ?? startPeriod
    startInterval = duration("StartInterval") ?? startInterval
  }
}
