import EddyCheckers
import EddyCommandLine
import EddyHistory
import EddyRun
import EddySimulation
import EddyStore

/// What programs for earlier releases are written with. The test is that it compiles.
@available(*, deprecated)
private func useEarlierNames(_ cluster: SimulatedCluster, _ directory: RunDirectory, _ fault: ScriptedFault)
  throws
{
  let _: (MessageFile, HistoryStream) = (directory.makeMessageFile(), directory.makeHistoryStream())
  _ = try StoredResults.read("")
  _ = cluster.run.history.clientOperations
  let _: [any EddyCheckers.Checker] = [
    EddyCheckers.ListAppendChecker([]), LinearizabilityChecker(), EchoChecker(),
  ]
  switch fault.effect {
  case .partition, .oneWay, .kill, .pause, .loss, .duplicate: break
  }
  switch cluster.run.takeActions()[0] {
  case .start, .deliver, .kill, .pause, .resume: Workbench.main()
  }
}
