import TesterSupport
import Testing

/// Runs of the built-in nodes that must not exit with 0, although no check has failed.
@Suite(.threaded) struct MissingResultTests {
  @Test(arguments: [("--no-disk", 2), ("--no-disk --fault 'pause n2 40..41'", 2), ("", 0)])
  func `a cluster must answer again after its faults`(flags: String, code: Int32) throws {
    let result = try ProjectFolder(services: "").eddy(
      "simulate -w lin-kv --node-count 3 --rate 5 --time-limit 45 --fault 'kill n0,n1 20..21' \(flags)")
    expectEqual(result.code, code, "\(result.text)")
    expectEqual(result.text.contains("no request succeeded from"), code == 2)
    expectEqual(result.text.contains("Faults: kill n0,n1 20..21."), code == 0)
  }

  @Test(arguments: ["--junit /dev/full", "--sarif /dev/full --seeds 1..2", "--store /dev/null/store"])
  func `a report that cannot be written fails the command`(flags: String) throws {
    let result = try ProjectFolder(services: "").eddy("simulate -w echo --time-limit 1 \(flags)")
    expectEqual(result.code, 255, "\(result.text)")
    expectContains(result.text, "Valid")
  }
}
