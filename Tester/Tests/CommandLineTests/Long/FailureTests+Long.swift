import TesterSupport
import Testing

@testable import CommandLineTests

extension ArgumentTests {
  @Suite(.long) struct Long {
    @Test(arguments: [
      ["-w", "echo", "no-flag-of-the-node"],
      ["-w", "no-such-workload", "--bin", Files.node("echo")],
      ["-w", "echo", "--bin", Files.node("node")],
      echo + ["--rate", "fast"],
      echo + ["--time-limit", "-1"],
      echo + ["--nemesis", "earthquake"],
      echo + ["--availability", "2"],
      echo + ["--partitions", ","],
      echo + ["--nodes", ","],
      echo + ["--nodes", "a,b,a"],
      echo + ["--nodes", "c0"],
      echo + ["--nodes", "lin-kv"],
      echo + ["--nodes", "../a"],
      ["-w", "echo", "--bin", "/tmp"],
    ])
    func badArgumentsAreRejected(_ arguments: [String]) throws {
      try ArgumentTests().badArgumentsAreRejected(arguments)
    }
  }
}
