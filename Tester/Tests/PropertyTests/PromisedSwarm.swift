import EddyCheckers
import EddyHistory
import EddyRegistry
import EddyRun
import EddySimulatedRuns
import TesterSupport
import Testing

extension SimulationPlan {
  /// A run of a swarm that asks for no more than Eddy's nodes for a workload promise.
  ///
  /// - Parameter faults: The faults to draw from; all if nil.
  static func promised(_ workload: String, faults: [Fault]? = nil, seed: UInt64) throws -> SimulationPlan {
    let promise = try require(try HandlerRegistry.flags(workload, arguments: [])).promise
    let model = promise.consistencyModel.flatMap { ConsistencyModel(rawValue: $0) }
    return swarm(
      workload: workload, faults: faults ?? Fault.allCases, models: [model ?? .strictSerializable],
      isDurable: promise.isDurable, isSafeWithoutDisk: promise.isSafeWithoutDisk, seed: seed)
  }

  /// The plan of `eddy simulate --swarm` for the built-in nodes.
  static func drawn(_ workload: String, _ flags: [String: String] = [:], seed: UInt64) throws
    -> SimulationPlan
  {
    let promise = try require(try HandlerRegistry.flags(workload, arguments: [])).promise
    var target = SwarmTarget()
    target.nodes.survivesKills = promise.lossWhenKilled == nil
    target.nodes.isDurable = promise.isDurable
    (target.nodes.isSafeWithoutDisk, target.nodes.isHardened) = (promise.isSafeWithoutDisk, true)
    var given = flags.merging(["workload": workload, "seed": "\(seed)"]) { $1 }
    given["consistency-models"] = promise.consistencyModel
    return try Swarm(.swarm, target: target, asked: SimulationPlan(given), given: given).plan()
  }
}
