import EddyHistory
import EddyTiming
import EddyVerdicts

/// What a fault changed by giving a service a new container: its files, its address or its version.
package struct FaultChange {
  /// With the time and the number of the fault, and without a final period.
  package let clause: String
  /// Sentences with further evidence, and with what to do.
  package let advice: [String]

  /// Nil unless the fault at this index of the history's faults led to a new container.
  package init?(of index: Int, in recording: Recording, _ output: OutputHints) {
    let fault: FaultInterval = recording.history.faults[index]
    let changesVersion: Bool = fault.fault == .upgrade || fault.fault == .rollback
    guard changesVersion || fault.fault == .recreate || fault.fault == .wipe else { return nil }
    let restart: Instant = fault.end ?? fault.start
    let later: [NewContainer] = recording.testRecord.newContainers.filter { $0.time >= restart }
    let changes: [ServiceChange] = fault.record.victims.compactMap { (name: String) -> ServiceChange? in
      guard let container = later.first(where: { recording.nodes[$0.node] == name }) else { return nil }
      return ServiceChange(
        fault: fault, container: container, recording: recording, files: container.tellingPaths(output),
        versions: changesVersion ? container.versions : nil, output: output)
    }
    guard !changes.isEmpty else { return nil }
    let number: Int = recording.faultNumbers[index]
    clause = changes.map { $0.clause(number: number) }.joined(separator: ", and ")
    advice = changes.flatMap { $0.advice }
  }
}

/// The words for one victim of the fault.
private struct ServiceChange {
  let fault: FaultInterval
  let container: NewContainer
  let recording: Recording
  let files: [String]
  let versions: (from: String, to: String)?
  let output: OutputHints

  var name: String { recording.nodes[container.node] }
  var callers: [Int] { container.staleCallers.keys.sorted() }

  /// Almost every upgrade discards some files, so they are part of its cause only if the failure mentions one.
  var blamesFiles: Bool {
    files.contains { versions == nil || output.weight(of: $0) >= OutputHints.failureWeight }
  }

  var fileList: String {
    let shown: [String] = files.prefix(2).map { $0.quotedFileName }
    let all: [String] = files.count > 2 ? shown + ["other files"] : shown
    return all.enumerated(limit: 3)
  }

  func names(of nodes: [Int]) -> String { nodes.map { recording.nodes[$0] }.enumerated(limit: 3) }

  var action: String {
    if let versions {
      let verb: String = fault.fault == .upgrade ? "upgraded" : "rolled back"
      return "was \(verb) from \(versions.from) to \(versions.to)"
    }
    let volumes: [String] = container.wipedVolumes.uniqued().map { $0.quotedFileName }
    if !volumes.isEmpty {
      let noun: String = volumes.count == 1 ? "volume" : "volumes"
      return "restarted without the data in its \(noun) \(volumes.enumerated(limit: 3))"
    }
    let namesAddress: Bool = container.oldAddress != nil && (files.isEmpty || !callers.isEmpty)
    return namesAddress ? "got a new container with a new address" : "got a new container"
  }

  func clause(number: Int) -> String {
    var text: String = "\(name) \(action) at \(container.time.seconds) (fault \(number))"
    if blamesFiles { text += ", which discarded \(fileList) (outside its volumes)" }
    if versions != nil, let version = container.otherVersions.first?.version {
      let others: [Int] = container.otherVersions.filter { $0.version == version }.map { $0.node }
      text += ", while \(names(of: others)) still ran \(version)"
    }
    if let address = container.oldAddress, !callers.isEmpty {
      text += ", but \(names(of: callers)) kept connecting to the old address, \(address)"
    }
    return text
  }

  var advice: [String] {
    var sentences: [String] = []
    let restarts: [FaultInterval] = recording.history.faults.filter {
      $0.fault == .dependentRestart && $0.start >= fault.start && $0.start <= container.time
    }
    let victims: [String] = restarts.flatMap { $0.record.victims }
    let restarted: [Int] = container.followers.filter { victims.contains(recording.nodes[$0]) }
    if !restarted.isEmpty {
      sentences.append("\(names(of: restarted)) restarted with \(name) (`restart: true`).")
    }
    if let last = container.staleCallers.values.max() {
      sentences.append(
        "The old address was last tried at \(last.seconds). Resolve \(name) again for each connection, or depend on it with `restart: true`."
      )
    }
    guard !files.isEmpty, fault.fault != .wipe else { return sentences }
    if !blamesFiles { sentences.append("Replacing the container also discarded \(fileList).") }
    sentences.append("If \(name) needs the discarded files, put them on a volume.")
    if fault.fault == .recreate {
      sentences.append("To spare \(name) from random recreation, add `x-eddy: {recreate: false}`.")
    }
    return sentences
  }
}

extension NewContainer {
  private static let scratchParts: [String] = [
    "/.cache/", "/var/cache/", "/var/log/", "/hsperfdata_", "-compile-cache/",
  ]
  private static let scratchSuffixes: [String] = [".pid", ".pyc"]

  /// The discarded files that may matter, first those that the output mentions. A new directory stands for its files.
  fileprivate func tellingPaths(_ output: OutputHints) -> [String] {
    let directories: [String] = discardedPaths.filter { $0.hasSuffix("/") }
    var ranked: [(Int, Int, String)] = []
    for file in discardedPaths where !file.hasSuffix("/") {
      let weight: Int = output.weight(of: file)
      let isInFailure: Bool = weight >= OutputHints.failureWeight
      let isScratch: Bool =
        Self.scratchParts.contains { file.contains($0) }
        || Self.scratchSuffixes.contains { file.hasSuffix($0) }
      guard isInFailure || !isScratch else { continue }
      let directory: String? = isInFailure ? nil : directories.first(where: { file.hasPrefix($0) })
      let path: String = directory.map { String($0.dropLast()) } ?? file
      let isTemporary: Bool = file.hasPrefix("/tmp/") || file.hasPrefix("/run/")
      ranked.append((-weight, isTemporary ? 1 : 0, path))
    }
    return ranked.sorted(by: <).map { $0.2 }.uniqued()
  }
}
