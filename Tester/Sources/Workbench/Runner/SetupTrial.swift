import EddyEventLoop
import EddyHistory
import EddyNode
import EddyProcess
import EddyRun
import EddyServices
import EddySimulatedRuns

/// The result of the trial run that finds out whether a service reports the end of its setup.
package struct SetupTrial {
  /// A digest of what the result depends on, from before the trial run. Empty if only a replay may reuse it.
  let key: String
  package let isReported: Bool

  /// Nil if a change of the project could go unnoticed.
  static func key(of target: Target, _ plan: SimulationPlan, ignoring outputs: [String]) -> String? {
    guard case .compose(let project, let settings) = target, !project.imageDigests.values.contains("") else {
      return nil
    }
    let fingerprint = Fingerprint(
      of: target, and: project.hostDirectories, ignoring: outputs, byteLimit: 16 << 20)
    guard fingerprint.oversizedInputs.isEmpty else { return nil }
    var parts: [String] = fingerprint.digests.map { "\($0.key) \($0.value)" }
    parts.sort()
    let isRoot = FileSystem.info(of: "/proc/self")?.owner == 0
    parts.append(System.buildID ?? EddyVersion.current)
    parts.append("\(isRoot) \(plan.options.initTimeout)")
    parts.append(String(describing: project.test.until))
    parts.append(String(describing: settings.date))
    // A variable may be a secret. The salt keeps a reader of the stored run from testing guesses.
    guard let salt = try? FileSystem.bytes(of: "/proc/sys/kernel/random/boot_id", limit: 4096),
      !salt.isEmpty
    else { return nil }
    parts.append(String(decoding: salt, as: UTF8.self))
    return Fingerprint.digest(of: parts.joined(separator: "\n"))
  }
}
