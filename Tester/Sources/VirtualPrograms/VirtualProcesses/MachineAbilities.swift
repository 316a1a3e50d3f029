import CEddyVirtualProcess
package import EddyEventLoop
import EddyProcess

/// What this machine allows of the kernel features that programs in virtual time need.
package struct MachineAbilities {
  /// Why a feature is not available; nil if it is.
  package var ptrace, seccomp, userNamespaces, overlayfs: Errno?
  /// Whether this process can create namespaces without a user namespace.
  package var isPrivileged = false
  /// Whether address space layout randomization can be turned off.
  package var fixesAddresses = true
  package var isX86 = true
  /// Such as `6.8.0-45-generic`.
  package var kernelRelease = ""
  /// Whether AppArmor takes all rights from the user namespaces of unprivileged users, as on Ubuntu 24.04.
  package var appArmorRestrictsNamespaces = false
  /// The AppArmor profile that confines this process; nil if there is none.
  package var appArmorProfile: String?
  package var isInContainer = false
  /// The value of `kernel.yama.ptrace_scope`.
  package var ptraceScope = 0

  /// A machine that allows everything.
  package init() {}

  /// Programs get no more of a resource than this, whatever the machine allows.
  package static func highestLimit(of resource: Int) -> UInt64 { eddy_fixed_hard_limit(Int32(resource)) }

  package static var ofThisMachine: MachineAbilities {
    func error(_ result: Int32) -> Errno? { result < 0 ? Errno(code: -result) : nil }
    func line(of path: String) -> String {
      String(
        decoding: ((try? FileSystem.bytes(of: path, limit: 1 << 16)) ?? []).prefix { $0 >= 32 }, as: UTF8.self
      )
    }
    var machine = MachineAbilities()
    (machine.ptrace, machine.seccomp) = (error(eddy_probe_ptrace()), error(eddy_probe_seccomp()))
    (machine.userNamespaces, machine.overlayfs) = (
      error(eddy_probe_user_namespace()), error(eddy_probe_overlayfs())
    )
    machine.isPrivileged = eddy_probe_namespaces() == 0
    (machine.fixesAddresses, machine.isX86) = (eddy_trace_fixes_addresses(), ProgramLaunch.isSupported)
    machine.kernelRelease = line(of: "/proc/sys/kernel/osrelease")
    machine.appArmorRestrictsNamespaces =
      line(of: "/proc/sys/kernel/apparmor_restrict_unprivileged_userns") == "1"
    let profile = line(of: "/proc/self/attr/apparmor/current")
    machine.appArmorProfile = profile.hasSuffix("(enforce)") ? profile : nil
    machine.isInContainer =
      ["/.dockerenv", "/run/.containerenv"].contains { FileSystem.info(of: $0) != nil }
      || ["container", "KUBERNETES_SERVICE_HOST"].contains { System.environment[$0] != nil }
    machine.ptraceScope = Int(line(of: "/proc/sys/kernel/yama/ptrace_scope")) ?? 0
    return machine
  }
}
