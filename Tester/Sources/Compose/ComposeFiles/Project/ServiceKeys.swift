/// What becomes of each key that the Compose specification has for a service.
enum ServiceKeys {
  private static let read = [
    "annotations", "build", "command", "configs", "container_name", "depends_on", "domainname", "entrypoint",
    "env_file",
    "environment", "extends", "extra_hosts", "group_add", "healthcheck", "hostname", "image", "label_file",
    "labels",
    "links", "networks", "profiles", "pull_policy", "restart", "scale", "secrets", "stdin_open", "tmpfs",
    "tty", "user",
    "volumes", "volumes_from", "working_dir", "init", "stop_grace_period", "stop_signal", "mem_limit",
    "cap_drop", "read_only", "security_opt",
  ]

  /// Settings of the container engine, resource limits, and settings for a network outside of the project.
  private static let ignored = [
    "attach", "blkio_config", "cgroup", "cgroup_parent", "cpu_count", "cpu_percent", "cpu_period",
    "cpu_quota",
    "cpu_rt_period", "cpu_rt_runtime", "cpu_shares", "cpus", "cpuset", "deploy", "develop", "dns", "dns_opt",
    "dns_search", "expose", "external_links", "isolation", "logging", "mac_address",
    "mem_reservation", "mem_swappiness", "memswap_limit", "oom_kill_disable", "oom_score_adj", "pids_limit",
    "platform",
    "ports", "pull_refresh_after", "shm_size", "storage_opt", "sysctls",
    "ulimits",
    "userns_mode",
  ]

  /// The capabilities that root has in a service anyway, or that make no difference in a simulation.
  private static let harmlessCapabilities = [
    "AUDIT_WRITE", "CHOWN", "DAC_OVERRIDE", "DAC_READ_SEARCH", "FOWNER", "FSETID", "IPC_LOCK", "KILL",
    "MKNOD",
    "NET_BIND_SERVICE", "NET_RAW", "SETFCAP", "SETGID", "SETPCAP", "SETUID", "SYS_CHROOT", "SYS_NICE",
    "SYS_RESOURCE",
  ]

  private static let rejected: [(keys: [String], reason: String)] = [
    (["cap_add", "privileged", "credential_spec"], "services have only Docker's default privileges"),
    (["devices", "device_cgroup_rules", "gpus"], "services cannot access host devices"),
    (["network_mode"], "each service is a separate host on a single simulated network"),
    (["ipc", "pid", "uts"], "services cannot share namespaces"),
    (
      ["pre_start", "post_start", "pre_stop"],
      "move the hook into the service's command or into a first_ test command"
    ),
    (["models", "provider", "runtime", "use_api_socket"], "Eddy does not use a container engine"),
  ]

  /// Records a problem for each key that is unknown or would change the outcome, and notes the ignored keys.
  static func check(_ service: Value, notes: Notes) throws {
    let known = read + ignored + rejected.flatMap(\.keys)
    try notes.problems.attempt { try service.named("the service \(service.key)").allow(known) }
    for entry in (try? service.entries()) ?? [] where !isDefault(entry) {
      try notes.problems.attempt { try check(entry: entry, notes: notes) }
    }
  }

  private static func check(entry: Value, notes: Notes) throws {
    let reason = rejected.first { $0.keys.contains(entry.key) }?.reason
    switch entry.key {
    case "deploy":
      for path in try unreadPaths(in: entry, at: "deploy") { notes.ignore(path, at: entry.keyPlace) }
    case "cap_add":
      let others = try entry.capabilityNames().filter { !harmlessCapabilities.contains($0) }
      guard others.isEmpty else {
        throw entry.keyPlace.problem("cap_add is not supported: services cannot have \(others.listed)")
      }
    // Programs ask for the host's IPC namespace to get a larger /dev/shm.
    case "ipc" where ["host", "shareable", "none"].contains(entry.scalar):
      notes.ignore(entry.key, at: entry.keyPlace)
    case _ where ignored.contains(entry.key): notes.ignore(entry.key, at: entry.keyPlace)
    default: if let reason { throw entry.unsupported(reason) }
    }
  }

  /// The parts of `deploy` that have no effect.
  private static func unreadPaths(in entry: Value, at path: String) throws -> [String] {
    let paths = ["deploy.replicas", "deploy.restart_policy", "deploy.resources.limits.memory"]
    if paths.contains(path) || entry.isNull { return [] }
    guard paths.contains(where: { $0.hasPrefix(path + ".") }) else { return [path] }
    var unread: [String] = []
    for inner in try entry.entries() { unread += try unreadPaths(in: inner, at: "\(path).\(inner.key)") }
    return unread
  }

  /// Whether an entry says what holds without it.
  private static func isDefault(_ entry: Value) -> Bool {
    switch entry.content {
    case .null: true
    case .list(let values), .map(let values): values.isEmpty
    case .text(let text):
      ["", "false", "private"].contains(text.lowercased())
        || ["network_mode=bridge", "network_mode=default", "runtime=runc"].contains("\(entry.key)=\(text)")
    }
  }
}
