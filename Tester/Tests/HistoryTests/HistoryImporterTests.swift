import EddyHistory
import TesterSupport
import Testing

/// Entries from files of other programs.
@Suite(.threaded) struct HistoryImporterTests {
  private func history(_ lines: String...) throws -> (history: History, report: InputReport) {
    var parser = HistoryParser(name: "h", unit: nil, isStored: false)
    try Array("[\(lines.joined(separator: ","))]".utf8).withUnsafeBytes { try parser.feed($0) }
    return try parser.finish(isWhole: true)
  }

  /// Some tests name transactions by what they do.
  @Test(arguments: ["read", "write", "txn", "update"])
  func aTransactionIsKnownByItsValue(name: String) throws {
    let imported = try history(
      #"{"process":0,"type":"invoke","f":"\#(name)","value":[["w",1,1]]}"#,
      #"{"process":0,"type":"ok","f":"\#(name)","value":[["w",1,1]]}"#,
      #"{"process":0,"type":"invoke","f":"\#(name)","value":[["r",1,null]]}"#,
      #"{"process":0,"type":"info","f":"\#(name)","value":null}"#)
    expectEqual(imported.history.clientFunctions, ["txn"])
  }

  @Test(arguments: [
    ("write", "[]"), ("write", #"["r",1]"#), ("read", "[[1,2]]"), ("echo", #"[["r",1,null]]"#),
  ])
  func otherOperationsKeepTheirNames(name: String, value: String) throws {
    let imported = try history(#"{"process":0,"type":"invoke","f":"\#(name)","value":\#(value)}"#)
    expectEqual(imported.history.clientFunctions, [name])
  }

  @Test func timesAgainstTheIndicesAreCounted() throws {
    let imported = try history(
      #"{"index":0,"time":1,"process":1,"type":"invoke","f":"write","value":1}"#,
      #"{"index":1,"time":5,"process":1,"type":"ok","f":"write","value":1}"#,
      #"{"index":2,"time":0,"process":0,"type":"invoke","f":"read","value":null}"#,
      #"{"index":3,"time":9,"process":0,"type":"ok","f":"read","value":null}"#)
    expectContains(imported.report.warnings.joined(), "out of order in 1 place")
  }
}
