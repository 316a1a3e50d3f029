import EddyHistory
import EddyTiming
import EddyVirtualProcesses
import Foundation
import TesterSupport

@testable import EddyRun

/// Python on a node with a simulated disk. It carries out each line that it gets, in its directory.
final class DiskRun {
  static let interpreter = "/usr/bin/python3"

  private static let program = """
    import errno, mmap, os, sys, time
    from os import *
    os.chdir(sys.argv[1])
    def put(name, data, flags=O_APPEND, sync=False):
        file = open(name, O_WRONLY | O_CREAT | flags)
        write(file, data)
        if sync: fsync(file)
        close(file)
    def flush(name):
        file = open(name, O_RDONLY)
        fsync(file)
        close(file)
    def result(call, *arguments):
        try: return call(*arguments)
        except OSError as error: return errno.errorcode[error.errno]
    print("ready", flush=True)
    for line in sys.stdin:
        exec(bytes.fromhex(line))
        sys.stdout.flush()
    """

  let folder = TestPath.temporary("disk-").path
  let program: ProgramRun
  private(set) var events: [DiskEvent] = []
  private(set) var hasGivenUp = false
  private var outcome: CallOutcome?

  /// - Parameter setup: What it does before operations begin.
  init(_ conditions: DiskConditions = DiskConditions(), seed: UInt64 = 1, setup: String = "") throws {
    try FileManager.default.createDirectory(atPath: folder + "/n0", withIntermediateDirectories: true)
    program = ProgramRun(
      Self.interpreter, ["-I", "-S", "-c", Self.program, folder + "/n0"], seed: seed,
      disks: (conditions, folder))
    program.host.observeDisks(
      events: { [unowned self] in events.append($0) }, gaveUp: { [unowned self] _ in hasGivenUp = true })
    program.host.observeCalls { [unowned self] _, _, _, _ in outcome.take() }
    run(setup)
    program.host.beginDiskFaults()
  }

  deinit {
    program.host.end()
    try? FileManager.default.removeItem(atPath: folder)
  }

  /// Carries out statements, and lets time pass. Returns what they have printed.
  @discardableResult
  func run(_ statements: String, for time: Swift.Duration = .milliseconds(100)) -> [String] {
    let count = program.lines.count
    program.send(statements.utf8.map { String(format: "%02x", $0) }.joined())
    program.wait(time)
    return program.lines.dropFirst(count).filter { $0 != "ready" }
  }

  /// Decides the next call that makes a use of the disk.
  func inject(_ outcome: CallOutcome, at use: DiskUse) {
    self.outcome = outcome
    let lottery = CallTrap.Lottery(chance: 0, seed: 0, disk: use, deadline: .zero)
    let period: Range<Instant> = .zero..<Instant(nanoseconds: .max)
    program.host.setCallTraps([
      CallTrap(.rule(0), node: 0, period: period, .random(lottery), stopsBefore: true)
    ])
  }

  func order(_ orders: NodeOrder...) {
    for order in orders { program.host.carryOut(order, on: 0, at: program.now) }
    program.wait(.zero)
  }

  /// The changes that the last loss of power has taken.
  var lost: [LostChange] {
    for case .loss(let changes, _) in events.reversed().map(\.kind) { return changes }
    return []
  }

  func bytes(_ name: String) -> [UInt8]? {
    FileManager.default.contents(atPath: "\(folder)/n0/\(name)").map(Array.init)
  }

  /// What its directory has, such as `a=xy d/ d/b=`. A zero is `_`.
  var tree: String {
    let names = (try? FileManager.default.subpathsOfDirectory(atPath: folder + "/n0")) ?? []
    return names.sorted().map { name in
      if let target = try? FileManager.default.destinationOfSymbolicLink(atPath: "\(folder)/n0/\(name)") {
        return "\(name)>\(target)"
      }
      return bytes(name).map { "\(name)=" + String(decoding: $0.map { $0 == 0 ? 95 : $0 }, as: UTF8.self) }
        ?? name + "/"
    }.joined(separator: " ")
  }
}

extension DiskConditions {
  init(
    latency: Swift.Duration = .milliseconds(1), _ faults: DiskFault..., fails: Bool = false, isStrict: Bool
  ) {
    self.init(latency: latency, faults: faults)
    (syncsFail, self.isStrict) = (fails, isStrict)
  }
}
