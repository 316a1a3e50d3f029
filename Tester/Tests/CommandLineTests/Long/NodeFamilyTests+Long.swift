import EddyHistory
import Foundation
import TesterSupport
import Testing

@testable import CommandLineTests

extension NodeFamilyTests {
  @Suite(.long) struct Long {
    private let suite: NodeFamilyTests

    init() throws { suite = try NodeFamilyTests() }

    @Test(arguments: hostFlags.dropFirst())
    func aNodeStartsAgainWhenAllOfItHasEndedAndNothingOutlivesTheRun(flags: [String]) throws {
      try suite.aNodeStartsAgainWhenAllOfItHasEndedAndNothingOutlivesTheRun(flags: flags)
    }

    @Test(
      .enabled(if: hasHosts, withoutHosts),
      arguments: [["test", "--hosts"], ["simulate"]])
    func eachHostHasSharedMemoryOfItsOwn(command: [String]) throws {
      // A directory there stays visible: this one has the program.
      let folder = "/dev/shm/\(suite.directory.lastPathComponent)"
      let file = "\(folder).memory"
      defer { for path in [folder, file] { try? FileManager.default.removeItem(atPath: path) } }
      try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: false)
      for name in ["node", "sharing"] {
        try FileManager.default.copyItem(atPath: Files.node(name), toPath: "\(folder)/\(name).py")
      }
      let flags = ["-w", "echo", "--node-count", "2", "--rate", "50", "--time-limit", "0.3", "--seed", "1"]
      let run = try eddy(
        command + flags + ["--store", suite.directory.path, "--bin", "\(folder)/sharing.py", file])
      expectEqual(run.code, 0, "\(run.text)")
      expectNoFile(file)
    }
  }
}
