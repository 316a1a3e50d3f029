import Foundation
import TesterSupport
import Testing

/// Tables as spreadsheets and programming languages write them. A slash between spaces separates rows.
@Suite(.threaded) struct TableFormatTests {
  private func check(_ table: String, _ flags: String = "--check lin-kv") throws -> (
    code: Int32, text: String
  ) {
    let folder = try ProjectFolder(services: "")
    try folder.write("history.csv", table.replacing(" / ", with: "\n") + "\n")
    return try folder.eddy("check history.csv \(flags)")
  }

  /// A write and then a read, which is stale if its value is empty.
  private func table(_ times: [String], _ delimiter: String, read: String) -> String {
    let rows = [
      ["client", "op", "key", "value", "start", "end"], ["a", "put", "x", "1", times[0], times[1]],
      ["b", "get", "x", read, times[2], times[3]],
    ]
    return rows.map { $0.joined(separator: delimiter) }.joined(separator: " / ")
  }

  @Test(arguments: [
    (",", "3/14/2026 11:59:58 AM|3/14/2026 11:59:59 AM|3/14/2026 12:00:01 PM|3/14/2026 1:00:00 PM"),
    (",", "31/1/26 23:58|31/1/26 23:59|1/2/26 0:01|1/2/26 0:02"),
    (";", "31.01.2026 09:00:01,5|31.01.2026 09:00:02|01.02.2026 09:00:01|01.02.2026 09:00:02"),
    (",", "9:59:58.1|9:59:59.1|10:00:00.1|10:00:01.1"),
    (
      ",",
      "2026-03-14 9:00:01 +0000 UTC|2026-03-14 10:00:02 +0100 CET m=+1.5|2026/03/14 9:00:03Z|2026-03-14 9:00:04Z"
    ),
    ("\t", "1,25|1,5|2,125|10"), (";", "800|900,5|1.100|1.200"), (",", #"800|900|"1,100"|"1,200""#),
  ])
  func timesKeepTheirOrder(delimiter: String, times: String) throws {
    for (read, expected) in [("1", 0), ("", 1)] as [(String, Int32)] {
      let (code, text) = try check(table(times.split(separator: "|").map(String.init), delimiter, read: read))
      expectEqual(code, expected, "\(text)")
    }
  }

  @Test(arguments: [
    (";", "800|900|1.100|1.200", "\"start\" is 1.100, which may have a separator of thousands"),
    (",", "1/2/2026 9:00|1/2/2026 9:01|2/1/2026 9:00|2/1/2026 9:01", "with the day or with the month"),
    (",", "23:59:58|23:59:59|00:00:01|00:00:02", "has no date"),
    (",", "1.76726e+09|1.76726e+09|1.76726e+09|1.76726e+09", "the clock is too coarse"),
  ])
  func timesThatLeaveTheOrderOpenAreUnknown(delimiter: String, times: String, message: String) throws {
    let (code, text) = try check(table(times.split(separator: "|").map(String.init), delimiter, read: "1"))
    expectEqual(code, 2, "\(text)")
    expectContains(text, message)
  }

  @Test(arguments: [
    ("op,key,value,start,end,error / get,x,NA,1,2,NA / put,x,2.00,3,4,NA / get,x,2,5,6,#N/A", 0),
    ("op;key;value;start;end / put;x;1,50;1;2 / get;x;1,5;3;4", 0),
    ("op,key,value,start,end / get,x,-,1,2 / put,x,1,3,4 / get,x,1,5,6", 0),
    ("op,key,value,start,end / put,x,open,1,2 / put,x,none,3,4 / get,x,none,5,6", 0),
    ("op,key,value,start,end / put,x,open,1,2 / put,x,none,3,4 / get,x,NULL,5,6", 1),
    ("op,key,value,start,end / put,NA,EU,1,2 / put,y,NA,3,4 / get,y,,5,6", 1),
    ("op,key,value,start,end / get,y,NA,1,2 / put,y,EU,3,4 / get,y,EU,5,6", 0),
    ("op;key;input;output;start;end / put;x;1,5;OK;1;2 / get;x;;1,5;3;4", 0),
    ("op;key;value;start;end / put;x;1;1.100;1.250 / put;x;2;1.500;-1 / get;x;1;1.600;1.700", 0),
    (#"op,key,value,start,end / put,x,"1,2",1,2 / get,x,"1,20",3,4"#, 1),
  ])
  func aCellIsReadWithItsColumn(table: String, expected: Int32) throws {
    let (code, text) = try check(table)
    expectEqual(code, expected, "\(text)")
  }

  @Test func theDatesOfAllFilesHaveOneFormat() throws {
    let folder = try ProjectFolder(services: "")
    let header = "op,value,start,end\n"
    try folder.write("a.csv", header + "put,1,12/3/26 23:50,12/3/26 23:51\nput,2,13/3/26 0:10,13/3/26 0:11\n")
    try folder.write("b.csv", header + "get,1,12/3/26 23:52,12/3/26 23:53\n")
    try expectEqual(folder.eddy("check a.csv b.csv --check register").code, 0)
    try expectEqual(folder.eddy("check b.csv a.csv --check register").code, 2)
  }

  @Test func aTransactionMayDeleteAKeyOrRestoreItsInitialValue() throws {
    let steps = [#""w","x",null"#, #""r","x",null"#, #""w","x",0"#, #""r","x",0"#]
    let rows = steps.enumerated().map { "txn;[[\($1)]];\(2 * $0);\(2 * $0 + 1)" }
    let (code, text) = try check(
      (["f;value;start;end"] + rows).joined(separator: " / "), "--check txn-rw-register --initial-value 0")
    expectEqual(code, 0, "\(text)")
  }

  @Test func theReportIsNamedAfterTheFile() throws {
    let folder = try ProjectFolder(services: "")
    try folder.write("calls.csv", "client,op,value,start,end\nada,put,1,1,2\nbo,get,,3,4\n")
    _ = try folder.eddy("check calls.csv --check register")
    let page = try folder.shell("cat store/*/*/index.html").text
    expectContains(page, "<h1>calls.csv</h1>")
    expectLacks(page, "0 nodes")
  }

  @Test func aCoarseClockMattersOnlyToModelsWithRealTime() throws {
    let tied = #"client;f;value;start;end / a;txn;[["w","x",1]];5;5 / b;txn;[["r","x",1]];5;5"#
    try expectEqual(check(tied, "--check txn-rw-register").code, 2)
    try expectEqual(check(tied, "--check txn-rw-register --consistency-models serializable").code, 0)
    let (code, text) = try check(tied + #" / c;txn;[["r","x",1]];6;6"#, "--check txn-rw-register")
    expectEqual(code, 0, "\(text)")
    expectContains(text, "2 of 3 operations began at the timestamp at which another client's ended")
  }
}
