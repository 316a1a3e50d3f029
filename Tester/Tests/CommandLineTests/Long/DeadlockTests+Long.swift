import Foundation
import TesterSupport
import Testing

@testable import CommandLineTests

extension DeadlockTests {
  @Suite(.long) struct Long {
    @Test(.needs("cc"), .needs("gdb")) func aDeadlockIsStoredWithItsStacks() throws {
      let project = try ProjectFolder(
        services: "client: {command: sleep infinity, volumes: ['./actor:/actor:ro']}")
      try project.shell(
        "cc -g -pthread '\(TestPath.root.path)/Tester/Tests/Scripts/Verdicts/actor.c' -o actor")
      for command in [
        "simulate --run 'client: /actor test deadlock' --no-reruns", "check store/latest", "debug --stacks",
      ] {
        let (code, text) = try project.eddy(command)
        expectEqual(code, command.hasPrefix("debug") ? 0 : 1, "\(text)")
        expectContains(text, "in take_lock")
      }
    }
  }
}
