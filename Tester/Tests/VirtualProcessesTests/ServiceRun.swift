import EddyEventLoop
import EddyHistory
import EddyNetwork
import EddyProcess
import EddyRun
import EddyServices
import EddyTiming
import EddyVirtualProcesses
import Foundation
import TesterSupport

/// Services in virtual time, on a network without delays.
final class ServiceRun {
  static let isRoot = geteuid() == 0

  static func status(of command: [String]) throws -> Int32 {
    let process = try Process.run(URL(fileURLWithPath: command[0]), arguments: Array(command.dropFirst()))
    process.waitUntilExit()
    return process.terminationStatus
  }

  let folder = TestPath.temporary("services-").path
  let host: TracedNodes
  private(set) var lines: [[String]]
  private(set) var failure: RunFailure.Cause?
  private(set) var events: [DiskEvent] = []
  private var now = Instant.zero

  /// Starts all services.
  init(_ services: [ServiceDefinition], disks: DiskConditions? = nil) {
    lines = services.map { _ in [] }
    host = TracedNodes(
      ProgramLaunch(path: "", environment: []) { _ in [] }, names: services.map(\.name), seed: 1)
    host.giveServices(services, folder: folder)
    if let disks { host.giveDisks(disks, folder: folder) }
    host.printed = { [unowned self] in lines[$1].append(String(decoding: $0, as: UTF8.self)) }
    host.logged = host.printed
    host.observeFailures { [unowned self] cause, _, _ in failure = cause }
    host.transmitted = { [unowned self] in host.deliver(segment: $0.line, to: $0.destination, at: now) }
    host.observeDisks(events: { [unowned self] in events.append($0) }, gaveUp: { _ in })
    for node in services.indices {
      host.setEndpoint(.attached, of: node)
      host.carryOut(.start, on: node, at: now)
    }
    wait(.zero)
  }

  deinit {
    host.end()
    try? FileSystem.removeTree(folder)
  }

  func wait(_ time: Swift.Duration) {
    let end = now + time
    while failure == nil, let next = host.nextDeadline, next <= end {
      now = max(now, next)
      host.advance(to: now)
    }
    now = end
  }

  /// Gives a line to a service that is a shell. Returns what it has printed a second later, joined by `|`.
  @discardableResult
  func run(_ line: String, on node: Int = 0) -> String {
    let count = lines[node].count
    host.deliver(Array(line.utf8), to: node, at: now)
    wait(.seconds(1))
    return (lines[node].dropFirst(count) + [failure].compactMap { $0.map { "\($0)" } }).joined(separator: "|")
  }

  func restart(_ node: Int = 0, by order: NodeOrder = .kill) {
    for order in [order, .start] { host.carryOut(order, on: node, at: now) }
    wait(.zero)
  }
}

extension ServiceDefinition {
  /// A shell that carries out the lines that it gets.
  static func shell(_ name: String = "a", user: String? = nil, _ mounts: ServiceFiles.Mount...) -> Self {
    var service = Self(name: name, program: ServiceProgram(["sh"]))
    (service.program.user, service.program.keepsInputOpen, service.files.mounts) = (user, true, mounts)
    return service
  }
}

/// A folder of the machine that a script has filled.
final class FilledFolder {
  let path = TestPath.temporary("filled, ").path

  init(by script: String) throws {
    try FileSystem.makeDirectories(path)
    let status = try ServiceRun.status(of: ["/bin/sh", "-ec", "cd \"$0\"; umask 022; " + script, path])
    precondition(status == 0, script)
  }

  deinit { try? FileSystem.removeTree(path) }

  func text(_ name: String) -> String? { try? String(contentsOfFile: "\(path)/\(name)", encoding: .utf8) }
}
