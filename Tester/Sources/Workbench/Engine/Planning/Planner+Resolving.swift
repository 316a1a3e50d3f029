import EddyHistory
import EddyProcessCluster
import EddyRun
import EddyRunner
import EddyServices
import EddySimulatedRuns
import EddyVirtualProcesses

extension Planner {
  /// Finds the target of a request, and rejects options that do not fit it.
  static func resolve(_ request: TestRequest) throws -> Planner {
    let planner = try Planner(request)
    do { try planner.checkRequest() } catch {
      // A flag may name a service of an inactive profile, or rely on its volume.
      guard let other = planner.addingInactiveServices() else { throw error }
      return other
    }
    return planner
  }

  /// Nil if there are none, or if the options do not fit them.
  func addingInactiveServices() -> Planner? {
    guard target.project?.test.composition.inactiveGroups.isEmpty == false else { return nil }
    var extended: TestRequest = request
    extended.add("profiles", to: .controlNeeds)
    guard let planner = try? Planner(extended), (try? planner.checkRequest()) != nil else { return nil }
    return planner
  }

  private func checkRequest() throws {
    try rejectFlagsBesideSuite()
    // No program runs yet, so the flags that need its data are checked later.
    var hopeful: Planner = self
    hopeful.writesData = needsDataTrial
    let nodes = try hopeful.plan().options.nodes
    // A swarm chooses the nodes, and a shrunk run has fewer than were named.
    if let program = target.program, !request.isDrawn, let problem = program.problem(for: nodes),
      nodes.contains(where: { program.program(of: $0) == nil })
    {
      throw UsageError("--bin: \(problem)")
    }
    if !request.isDrawn || target.kind.hasServices,
      let exec = target.settings?.execs.first(where: { !nodes.contains($0.node) })
    {
      throw UsageError("--exec: \(exec.node) is not one of \(nodes.enumerated(limit: 30, conjunction: "or"))")
    }
  }
}
