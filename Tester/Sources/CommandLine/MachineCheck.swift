import EddyEventLoop
import EddyText
import EddyVirtualProcesses

/// A line of `eddy doctor`: a requirement, whether the machine meets it, and the remedy if it does not.
struct MachineCheck {
  enum Status: String {
    case ok, warning
    case failed = "FAILED"
  }

  let name: String
  let status: Status
  let detail: String

  init(_ name: String, _ status: Status, _ detail: String) {
    (self.name, self.status, self.detail) = (name, status, detail)
  }

  var line: String {
    status.rawValue.padded(to: 9) + "\(name) ".padded(to: 17) + detail
  }

  static func all(of machine: MachineAbilities) -> [MachineCheck] {
    let privileged = "Start the container with --privileged."
    /// The check of a kernel feature without which Compose tests cannot run.
    func feature(_ name: String, _ error: Errno?, remedy: String) -> MachineCheck {
      guard let error else { return MachineCheck(name, .ok, "allowed") }
      return MachineCheck(name, .failed, "\(error). \(machine.isInContainer ? privileged : remedy)")
    }
    let sandbox = "Run Eddy outside of the sandbox that blocks it."
    let hasNamespaces = machine.isPrivileged || machine.userNamespaces == nil
    let restriction = "sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0"
    // ENOTSUP
    let overlayfs: MachineCheck =
      machine.overlayfs?.code == 95
      ? MachineCheck(
        "overlayfs", .failed,
        "/tmp and /var/tmp lack user.* attributes. Set TMPDIR to a directory on ext4, XFS or Btrfs.")
      : feature(
        "overlayfs", machine.overlayfs,
        remedy: "Run 'sudo modprobe overlay'. Without root, you need Linux 5.11.")
    let others = [
      feature(
        "ptrace", machine.ptrace,
        remedy: machine.ptraceScope > 1 ? "Set kernel.yama.ptrace_scope to 1." : sandbox),
      feature("seccomp", machine.seccomp, remedy: sandbox),
      machine.isPrivileged && machine.userNamespaces != nil
        ? MachineCheck("user namespaces", .ok, "not allowed, but root does not need them")
        : feature(
          "user namespaces", machine.userNamespaces,
          remedy: "Run Eddy as root, or run: "
            + (machine.appArmorRestrictsNamespaces
              ? restriction : "sudo sysctl user.max_user_namespaces=15000 kernel.unprivileged_userns_clone=1")
        ),
      hasNamespaces
        ? overlayfs
        : MachineCheck(
          "overlayfs", .warning, "not tested, because that needs namespaces. Fix the line above first."),
      appArmor(of: machine, hasNamespaces: hasNamespaces, remedy: restriction),
      machine.fixesAddresses
        ? MachineCheck("personality", .ok, "allowed")
        : MachineCheck(
          "personality", .warning,
          "ASLR cannot be turned off, so runs may not be reproducible. \(machine.isInContainer ? privileged : sandbox)"
        ),
    ]
    let isBlocked = others.contains { $0.status == .failed }
    let container =
      !machine.isInContainer
      ? MachineCheck("container", .ok, "not in a container")
      : isBlocked
        ? MachineCheck(
          "container", .warning,
          "Eddy runs in a container with too few privileges for Compose tests. \(privileged)")
        : MachineCheck("container", .ok, "in a container with enough privileges")
    let processor =
      machine.isX86
      ? MachineCheck("CPU", .ok, "x86-64")
      : MachineCheck(
        "CPU", .failed, "not x86-64. Use an x86-64 machine, or run programs in real time with 'eddy test'.")
    return [processor, kernel(of: machine), container] + others
  }

  private static func kernel(of machine: MachineAbilities) -> MachineCheck {
    let version = machine.kernelRelease.split { !$0.isNumber }.prefix(2).compactMap { Int($0) }
    let needed = machine.isPrivileged ? [5, 10] : [5, 11]
    guard version.count == 2, version.lexicographicallyPrecedes(needed) else {
      return MachineCheck("kernel", .ok, "Linux \(machine.kernelRelease)")
    }
    return MachineCheck(
      "kernel", .failed, "Linux \(machine.kernelRelease) is too old. Upgrade to Linux 5.11 or later.")
  }

  private static func appArmor(of machine: MachineAbilities, hasNamespaces: Bool, remedy: String)
    -> MachineCheck
  {
    if let profile = machine.appArmorProfile,
      !hasNamespaces || machine.ptrace != nil || machine.overlayfs != nil
    {
      let advice =
        machine.isInContainer ? "Start the container with --privileged." : "Run Eddy outside of that profile."
      return MachineCheck("AppArmor", .failed, "Eddy runs under the profile \(profile). \(advice)")
    }
    guard machine.appArmorRestrictsNamespaces, !hasNamespaces else {
      return MachineCheck("AppArmor", .ok, "does not block Eddy")
    }
    return MachineCheck("AppArmor", .failed, "restricts user namespaces. Run: \(remedy)")
  }
}
