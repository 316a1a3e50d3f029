import Foundation
import TesterSupport
import Testing

@testable import CommandLineTests

extension FidelityTests {
  @Suite(.long) struct Long {
    private let test: FidelityTests

    init() throws { test = try FidelityTests() }

    /// A web server, and a suite whose test of the date fails in the simulation.
    private func suite(callsServerIn name: String) throws -> ProjectFolder {
      let project = try ProjectFolder(
        services: "web: {command: /usr/bin/python3 -m http.server 8000, ports: ['8000:8000']}")
      try project.write(
        "test_page.py",
        """
        import time, unittest, urllib.request
        class Page(unittest.TestCase):
            def visit(self, name):
                if name == "\(name)": urllib.request.urlopen("http://localhost:8000").read()
            def test_page(self): self.visit("page")
            def test_date(self):
                self.visit("date")
                self.assertGreater(time.time(), 1_780_000_000)
        """)
      return project
    }

    @Test func aSuiteGoesOnWithoutATestThatAlwaysFails() throws {
      let project = try suite(callsServerIn: "page")
      let command: String = "simulate --suite '/usr/bin/python3 -m unittest'"
      let (code, text) = try project.eddy(command)
      expectEqual(code, 1, "\(text)")
      for part in [
        "seed 0: ", "test_date", "may be the cause", "start the services, and then run: /usr/bin/", "Tried ",
      ] {
        expectContains(text, part)
      }
      expectContains(text, "--known-failure 'command python3 in host: ")
      try expectContains(
        project.eddy("\(command) --jobs 1 --until-failure").text, " seeds, 1 failing (stopped")
      try expectEqual(project.eddy("\(command) --seed 1").code, 2)
      let (knownCode, known) = try project.eddy(
        "\(command) --known-failure 'command python3 in host: test_date'")
      expectEqual(knownCode, 0, "\(known)")
      expectContains(known, "Tried ")
    }

    @Test func aTestThatAlwaysFailsIsNoEvidence() throws {
      let (code, text) = try suite(callsServerIn: "date").eddy(
        "simulate --suite '/usr/bin/python3 -m unittest' --known-failure 'command python3 in host: test_date'"
      )
      expectEqual(code, 2, "\(text)")
      expectContains(text, "no further test fails")
    }

    @Test func aFailureThatNeedsAFaultGetsNoHint() throws {
      let (code, text) = try suite(callsServerIn: "page").eddy(
        "simulate --run '/usr/bin/python3 -m unittest -k test_page' --fault 'kill web 0..5'")
      expectEqual(code, 1, "\(text)")
      expectLacks(text, "may be the cause")
    }

    @Test func aSweepCompilesOnceAndItsSeedsAreTheSameAlone() throws {
      try test.folder.write("big.py", String(repeating: "value = 'a long module'\n", count: 10_000))
      let code = """
        is_cold = not os.path.exists("__pycache__")
        import big
        raise SystemExit("cold" if is_cold else f"at {id(object()):x} {id(big):x}")
        """
      let sweep: String = try test.python(code, "--seeds 2..3").text
      expectLacks(sweep, "cold")
      let address = try require(sweep.firstMatch(of: /at [0-9a-f]+ [0-9a-f]+/), "\(sweep)")
      try expectContains(test.python(code, "--seed 2").text, String(address.0))
      try expectEqual(test.folder.shell("ls -d __pycache__").code, 2)
    }

    @Test func aLongWriteToATerminalIsReproducible() throws {
      let code = """
        ours, theirs = os.openpty()
        if os.fork() == 0: os._exit(os.write(theirs, b"x\\n" * 30_000) != 60_000)
        sizes = []
        while sum(sizes) < 90_000: sizes.append(len(os.read(ours, 4096)))
        print(sizes)
        """
      let (exit, text) = try test.python(code, "--seeds 1..5 --verify")
      expectEqual(exit, 0, "\(text)")
      expectLacks(text, "reproducible")
    }
  }
}
