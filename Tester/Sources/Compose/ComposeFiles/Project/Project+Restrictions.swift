import EddyServices

extension Project.Service {
  /// The first capabilities of Linux, by their numbers. Services have none of the others but `SETFCAP`.
  private static let capabilities: [String] = [
    "CHOWN", "DAC_OVERRIDE", "DAC_READ_SEARCH", "FOWNER", "FSETID", "KILL", "SETGID", "SETUID", "SETPCAP",
    "LINUX_IMMUTABLE", "NET_BIND_SERVICE", "NET_BROADCAST", "NET_ADMIN", "NET_RAW", "IPC_LOCK", "IPC_OWNER",
    "SYS_MODULE", "SYS_RAWIO", "SYS_CHROOT",
  ]

  /// Reads `read_only`, `cap_drop` and `security_opt`.
  func restrictions() throws -> ServiceDefinition.Restrictions {
    var restrictions = ServiceDefinition.Restrictions()
    restrictions.hasReadOnlyRoot = try given("read_only")?.flag() ?? false
    let dropped: [String] = try given("cap_drop")?.capabilityNames() ?? []
    let added: [String] = try given("cap_add")?.capabilityNames() ?? []
    for (number, name) in Self.capabilities.enumerated()
    where (dropped.contains(name) || dropped.contains("ALL")) && !added.contains(name) {
      restrictions.droppedCapabilities |= 1 << UInt64(number)
    }
    restrictions.securityProfile = try given("security_opt")?.items().map { try $0.text() }.first { option in
      ["seccomp", "apparmor"].contains(where: option.hasPrefix)
        && !["unconfined", "builtin", "docker-default"].contains(where: option.hasSuffix)
    }
    return restrictions
  }
}

extension Value {
  /// The items of `cap_add` or `cap_drop`, in uppercase and without `CAP_`.
  func capabilityNames() throws -> [String] {
    try items().map { String(try $0.text().uppercased().trimmingPrefix("CAP_")) }
  }
}
