import Foundation
import TesterSupport
import Testing

@testable import CommandLineTests

extension SDKTests {
  @Suite(.long) struct Long {
    private let suite = SDKTests()

    @Test(.needs("cc"), arguments: ["./stub.so:/usr/lib/libvoidstar.so:ro]", "], user: nobody"])
    func theLibraryReportsAtOnceForAnyUserAndReplacesAStub(keys: String) throws {
      try suite.theLibraryReportsAtOnceForAnyUserAndReplacesAStub(keys: keys)
    }

    @Test(.needs("cc")) func randomNumbersFollowFromTheSeed() throws {
      let project = try suite.project("]")
      let numbers = try [1, 1, 2].map { seed in
        _ = try project.eddy("simulate --seed \(seed)")
        return try require(project.log().first)
      }
      expectEqual(numbers[0], numbers[1])
      expectNotEqual(numbers[0], numbers[2])
      expectEqual(Set(numbers[0].dropFirst().split(separator: " ")).count, 2)
    }

    @Test(
      arguments: [
        "rm $FILE", "rm -f $ANTITHESIS_OUTPUT_DIR/*; $ANTITHESIS_STOP_FAULTS 1 || exit 0",
        "mv $FILE $FILE.old", "touch $FILE.new; mv $FILE.new $FILE",
        "exec 3>> $FILE; rm $FILE; sleep 1; FILE=/dev/fd/3",
      ]) func linesArriveAfterAProgramHasTamperedWithTheFile(script: String) throws
    {
      try suite.linesArriveAfterAProgramHasTamperedWithTheFile(script: script)
    }

    @Test func anAssertionWithoutANewlineArrivesWhileItsProcessRuns() throws {
      let project = try ProjectFolder(
        services: "client: {command: /app, volumes: [./app:/app]}", commands: ["anytime_a": "true"])
      try project.writeScript(
        "app",
        "printf %s '\(SDKTests.falseAssertion)' >> $ANTITHESIS_SDK_LOCAL_OUTPUT; while :; do sleep 9; done")
      let (code, text) = try project.simulate()
      expectEqual(code, 1, "\(text)")
      expectContains(text, "assertion \"balance\" failed")
    }
  }
}

extension RealSDKTests {
  private static let python = TestPath.root.appending(path: ".build/python/bin/python").path

  @Suite(.long) struct Long {
    private let suite = RealSDKTests()

    @Test func python() throws {
      guard (try? output(of: RealSDKTests.python, ["-c", "import antithesis.catalog"]).code) == 0 else {
        return try skip("the SDK for Python is not installed in .build/python")
      }
      let project = try ProjectFolder(
        services: "client: {command: ['\(RealSDKTests.python)', /app/main.py], volumes: [./app:/app]}")
      try project.write(
        "app/main.py",
        #"""
        import sys, time
        from antithesis.assertions import always, reachable
        always([1], "odd details", {"best": float("inf"), "name": "\udcff"})
        always(None, "balance", {})
        if len(sys.argv) > 5:
            reachable("recovery", {})
        time.sleep(1000)
        """#)
      try suite.expectVerdicts(of: project)
      try expectEqual(project.eddy("simulate --sarif found.sarif").code, 1)
      #expect(try project.text(of: "found.sarif").contains(/recovery: Never seen(?s:.*)"app\/main.py"/))
    }
  }
}
