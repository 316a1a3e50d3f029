import EddyRun
import EddyServices
import EddySimulatedRuns
import EddyVirtualProcesses
import TesterSupport
import Testing

/// What the programs of a run have asked for.
private final class ControlLog {
  var ids: [Int] = []
  var arguments: [[String]] = []
  var ignoredSignals: [Int32] = []

  init(_ run: ServiceRun) {
    run.host.hostReported = { [self] event, _ in
      if case .ignoredSignal(let signal) = event { ignoredSignals.append(signal) }
      if case .control(let id, let words) = event {
        ids.append(id)
        arguments.append(words)
      }
    }
  }
}

extension ProgramTests {
  @Suite(.needsNamespaces) struct ServiceControlTests {
    @Test func theProgramPassesItsArgumentsAndWaitsForTheReply() throws {
      let run = ServiceRun([.shell()])
      let log = ControlLog(run)
      expectEqual(run.run("eddy-ctl fault 'a b' '' é >/dev/shm/out 2>/dev/shm/err; code=$?; echo done"), "")
      expectEqual(log.arguments, [["fault", "a b", "", "é"]])
      let id = try require(log.ids.first)
      let long = String(repeating: "x", count: 10_000)
      run.host.reply(ControlReply(code: 7, stdout: long, stderr: "no\n"), to: id, on: 0)
      expectEqual(run.run("echo $code $(wc -c </dev/shm/out) $(cat /dev/shm/err)"), "done|7 10000 no")
      expectEqual(run.host.reproducibility?.isCertain, true)
    }

    @Test func theReplyToAKilledCallerReachesNoOtherCaller() throws {
      let run = ServiceRun([.shell()])
      let log = ControlLog(run)
      run.run("eddy-ctl stop & sleep 0.1; kill $!; wait; eddy-ctl; echo $?")
      try requireEqual(log.arguments, [["stop"], []])
      run.host.reply(ControlReply(code: 1), to: log.ids[0], on: 0)
      expectEqual(run.run(""), "")
      run.host.reply(ControlReply(code: 2), to: log.ids[1], on: 0)
      expectEqual(run.run(""), "2")
    }

    @Test func aTestCommandFindsTheProgramWithAnyPath() {
      var service = ServiceDefinition.shell()
      service.program.arguments = ["/bin/sh"]
      service.program.environment = ["PATH=/nowhere"]
      let run = ServiceRun([service])
      let log = ControlLog(run)
      run.host.start(SideProgram(.command(0), ["eddy-ctl", "ps"]), on: 0)
      expectEqual(run.run("echo $PATH"), "/nowhere")
      expectEqual(log.arguments, [["ps"]])
    }

    @Test func theMainProgramGetsSignalsAsPID1() {
      let (hangUp, user, resume, stop): (Int32, Int32, Int32, Int32) = (1, 10, 18, 19)
      let run = ServiceRun([.shell()])
      let log = ControlLog(run)
      run.run("trap 'echo reloaded' HUP")
      run.host.send(signal: user, to: 0)
      run.host.send(signal: hangUp, to: 0)
      expectEqual(run.run(":"), "reloaded")
      run.host.send(signal: stop, to: 0)
      expectEqual(run.run("echo late"), "")
      run.host.send(signal: resume, to: 0)
      expectEqual(run.run(""), "late")
      expectEqual(log.ignoredSignals, [user])
    }

    @Test func aSleepKeepsItsDeadlineWhileItsProcessIsStopped() {
      let run = ServiceRun([.shell()])
      expectEqual(run.run("sleep 1.9 & sleep 0.4; kill -STOP $!; grep -c stopped /proc/$!/status"), "1")
      expectEqual(run.run("kill -CONT $!; wait $!; echo $?"), "0")
      expectEqual(run.host.reproducibility?.isCertain, true)
    }
  }
}
