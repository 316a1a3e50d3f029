import EddyCheckers
import EddyHistory
import EddyRun
import EddyRunner
import EddySweeps

/// The one way to run a test. `eddy simulate`, `test` and `replay`, challenges and grades all call
/// ``run(_:observer:)``.
package enum TestEngine {
  /// Runs a test to its verdict. Throws ``UsageError`` or ``FileProblem`` if the request cannot be carried out.
  ///
  /// A sweep, a rerun and a run of built-in nodes fork this process, which must have only one thread.
  package static func run(_ request: TestRequest, observer: any TestObserver) throws -> TestResult {
    var result: TestResult =
      request.isRealTime ? try RealTimeTest(request).run(observer) : try simulate(request, observer)
    result.verdict = UnwrittenFiles.verdict(insteadOf: result.verdict)
    return result
  }

  /// Throws if the options of a request do not fit each other or its target. Runs nothing.
  package static func check(_ request: TestRequest) throws {
    if request.isRealTime { _ = try RealTimeTest(request) } else { _ = try Planner.resolve(request) }
  }

  private static func simulate(_ request: TestRequest, _ observer: any TestObserver) throws -> TestResult {
    do {
      let test: PreparedTest = try Preparation(request, observer).run()
      // The Raft lab has its own sweep, of which this request is one batch.
      if request.isJob, let list = request.sweep.seeds {
        return TestResult(try SeedBatch(test: test).run(list.seeds.bounds))
      }
      if let warning = request.sweep.seeds?.warning { observer.print(warning) }
      let session = SimulationSession(test: test, observer: observer)
      if let outcome = test.ending { return try session.concludePreparation(outcome) }
      if request.listsFaults {
        return request.project.suite == nil ? try session.listSites() : session.listFaults()
      }
      if test.request.isSweep, !request.isJob { return try SweepSession(test, observer).run() }
      return try session.runInTurn()
    } catch let fault as NothingToTest
      where request.replay != nil || request.listsFaults && request.project.crash != nil
    {
      return fault.conclude(observer)
    } catch let fault as NothingToTest {
      return SweepSession.concludeWithoutSeeds(.unknown, fault.reason, request, observer)
    } catch let problem as Runner.Problem where problem.isOutOfTime {
      return SweepSession.concludeWithoutSeeds(.unknown, "\(problem)", request, observer)
    } catch let problem as Runner.Problem where request.isJob && request.sweep.seeds != nil {
      Job.send(.aborted(reason: "\(problem)"))
      return TestResult(.aborted)
    }
  }
}
