import ArgumentParser
import EddyCheckers
import EddyEngine
import EddyEventLoop
import EddyHistory
import EddyImages
import EddyProcess
import EddyRunner
import EddyVirtualProcesses

struct DoctorCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "doctor",
    abstract: "Check whether this machine can run programs and Compose tests.",
    discussion: """
      Lists the requirements, with a remedy for each that is not met. The exit code is 0 if Compose tests \
      can run, and 1 if they cannot. With --bin, it answers for programs instead.

        eddy doctor
      """)

  @Flag(help: "Check only whether programs (--bin) can run in virtual time, as 'eddy grade' requires.")
  var bin = false

  func run() throws {
    let console = Console()
    let obstacleToPrograms: String? =
      ProgramLaunch.isSupported ? ProgramLaunch.findObstacle()?.description : "the CPU is not x86-64"
    let answer: String =
      obstacleToPrograms.map { "This machine cannot run programs (--bin) in virtual time: \($0)." }
      ?? "This machine can run programs (--bin) in virtual time."
    if bin {
      console.report(answer)
      if obstacleToPrograms != nil { throw ExitCode(1) }
      return
    }
    var checks = MachineCheck.all(of: .ofThisMachine)
    if !checks.contains(where: { $0.status == .failed }) {
      let obstacle = Runner.obstacleToServices()
      checks.append(
        MachineCheck("trial run", obstacle == nil ? .ok : .failed, obstacle?.onOneLine ?? "a service ran"))
    }
    do {
      let engine = try ContainerEngine(searchPath: System.environment["PATH"] ?? "")
      checks.append(MachineCheck("image engine", .ok, engine.name))
    } catch {
      checks.append(MachineCheck("image engine", .warning, "\(error). Only 'eddy image sync' needs one."))
    }
    for check in checks { console.report(check.line) }
    console.report(answer)
    let failures = checks.count { $0.status == .failed }
    guard failures > 0 else { return console.report("This machine can run Compose tests.") }
    console.report("This machine cannot run Compose tests: \(failures.counted("check")) failed.")
    throw ExitCode(1)
  }
}
