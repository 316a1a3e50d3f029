import ArgumentParser
import EddyProcess
import EddyRun
import EddyServices
import EddySimulation

// The plans of tests of one's own: of a Compose file, or of programs that are their own clients.

extension PlanFlags {
  /// The Compose file or its folder; nil if the command has none.
  var composePath: String? {
    guard programs.bin == nil, let path = nodeArguments.first, !path.hasPrefix("-") else { return nil }
    // The arguments of a workload of one's own are anything.
    let isFolder = ThisProgram.workloads.isEmpty && (try? FileSystem.entries(of: path)) != nil
    return Self.isYAML(path) || isFolder || !project.words.isEmpty ? path : nil
  }

  static func isYAML(_ path: String) -> Bool {
    [".yaml", ".yml"].contains { path.lowercased().hasSuffix($0) }
  }

  /// Whether the nodes are programs, and not Eddy's own.
  var hasPrograms: Bool { programs.bin != nil || composePath != nil }

  /// The project of the Compose file; nil if the command has none.
  func readProject() throws -> Project? { try composePath.map { try Project.read($0, self) } }

  /// Makes the texts of options those of a test of one's own, if the flags ask for one.
  func adaptToSelfDriven(_ texts: inout [String: String]) throws {
    guard composePath != nil || texts[PlanOption.judge.name] != nil else { return }
    guard hasPrograms else {
      throw ValidationError(
        "--check judges what programs write: name them with --bin, or give a Compose file")
    }
    guard texts[PlanOption.workload.name] == nil else {
      throw ValidationError(
        "--workload brings Eddy's clients, and \(composePath ?? "--check") is for programs that are their own: "
          + "leave --workload out; --check names the judge of their operations")
    }
    texts[PlanOption.workload.name] = TestOptions.selfDriven
    if let option = PlanOption.ofClients.first(where: { texts[$0.name] != nil }) {
      throw ValidationError("--\(option.name) is for Eddy's clients, and a test of one's own has none")
    }
    guard let project = try readProject() else { return }
    if texts[PlanOption.nodes.name] != nil || texts[PlanOption.nodeCount.name] != nil {
      throw ValidationError(
        "the nodes are the services of the Compose file: leave out the flags that name nodes")
    }
    if nodeArguments.count > 1 {
      throw ValidationError("\(nodeArguments[1]) is one argument too many: a test has one Compose file")
    }
    texts[PlanOption.nodes.name] = project.test.composition.services.map(\.name).joined(separator: ",")
  }

  /// Draws what a swarm draws for a test of one's own.
  func drawSelfDriven(from asked: SimulationPlan, seed: UInt64) -> SimulationPlan {
    var plan = SimulationPlan(asked.options)
    plan.options.seed = seed
    let losesPower = haveDirectories && run.nemesis == nil && !simulation.noDisk
    plan.drawSelfDriven(kills: composePath != nil || haveDirectories, losesPower: losesPower)
    if asked.disks?.isStrict == true, !asked.losesPower, losesPower { plan.drawPowerLoss(isCertain: true) }
    return plan
  }

  /// Whether the nodes are programs with places for files that a disk can lie below.
  var haveDirectories: Bool { (try? readProject())?.hasVolumes ?? programs.haveDirectories(nodeArguments) }
}

extension PlanOption {
  /// The options that only Eddy's clients heed.
  fileprivate static let ofClients: [PlanOption] = [
    topology, availability, kafkaStart, keyCount, valueSize, uniqueValues, maxTxnLength, maxWritesPerKey,
    finalReads, noHeal, idle, readOnlyNodes, staleSeqKV,
  ]
}
