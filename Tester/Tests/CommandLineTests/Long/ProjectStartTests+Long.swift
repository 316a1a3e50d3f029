import TesterSupport
import Testing

@testable import CommandLineTests

extension ProjectStartTests {
  @Suite(.long) struct Long {
    private let suite = ProjectStartTests()

    @Test func `a sweep names the service that a slow seed waits for`() throws {
      let project = try suite.neverHealthyProject()
      try project.shell(
        """
        : > out
        '\(Files.executable("eddy"))' simulate compose.yaml --awaits-setup false --seeds 4..5 --jobs 1 > out 2>&1 &
        for _ in $(seq 300); do grep -q sweeping out && break; sleep 0.1; done
        kill $!; wait $!
        """)
      let text = try project.text(of: "out")
      expectContains(text, "sweeping: 0/2 seeds done, 0 failing; seed 4: waiting for db")
    }

    /// The variable causes a trial run.
    @Test(arguments: ["--env SIGN=antithesis_setup"])
    func `an interrupted start keeps its logs`(flags: String) throws {
      try suite.`an interrupted start keeps its logs`(flags: flags)
    }
  }
}
