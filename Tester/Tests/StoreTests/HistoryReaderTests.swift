import EddyCheckers
import EddyHistory
import EddyNode
import EddyRun
import EddyStore
import EddyTiming
import Foundation
import TesterSupport
import Testing

@Suite(.threaded) final class HistoryReaderTests {
  private let path = TestPath.temporary().path

  deinit { try? FileManager.default.removeItem(atPath: path) }

  func read(_ bytes: some Sequence<UInt8>) throws -> HistoryReader {
    try Data(bytes).write(to: URL(filePath: path))
    return try HistoryReader(paths: [path])
  }

  func read(_ text: String) throws -> HistoryReader { try read(text.utf8) }

  private func message(_ text: String) -> String {
    do {
      _ = try read(text)
      return ""
    } catch { return "\(error)".replacing(path, with: "PATH") }
  }

  static let edn = """
    {:index 0, :time 5, :type :invoke, :process 0, :f :add, :value 7}
    {:index 1, :time 6, :type :info, :process :nemesis, :f :start-partition, :value [:isolated {"n1" #{"n0"}}]}
    {:index 2, :time 7, :type :ok, :process 0, :f :add, :value 7, :final? true}

    """
  static let json = """
    {"index":0,"time":5,"process":0,"type":"invoke","f":"add","value":7}
    {"index":1,"time":6,"process":"nemesis","type":"info","f":"start-partition","value":["isolated",{"n1":["n0"]}]}
    {"index":2,"time":7,"process":0,"type":"ok","f":"add","value":7,"final?":true}

    """

  @Test func bothNotationsSayTheSame() throws {
    let (edn, json) = (try read(Self.edn), try read(Self.json))
    expectEqual(HistoryFile.encode(edn.history), HistoryFile.encode(json.history))
    expectEqual(String(decoding: HistoryFile.encode(edn.history), as: UTF8.self), Self.json)
    expectEmpty(edn.warnings)
    expectEmpty(json.warnings)
  }

  /// A line that is an operation is read at once; anything else is split first.
  @Test func operationsInAnyLayoutAreReadAlike() throws {
    let lines = (0..<300).map { number in
      #"{"index":\#(number),"time":\#(number),"process":\#(number / 2),"type":"\#(number % 2 == 0 ? "invoke" : "ok")","#
        + #""f":"echo","value":"a \#(number / 2)","node":"n\#(number % 3)","client":"c1"}"#
    }
    let plain = try read(lines.joined(separator: "\n") + "\n").history
    expectEqual(
      String(decoding: HistoryFile.encode(plain), as: UTF8.self), lines.joined(separator: "\n") + "\n")
    let split = lines.enumerated().map { $0 % 7 == 3 ? $1.replacing(",", with: ",\n") : $1 }
    for text in [
      "[" + lines.joined(separator: ",\n") + "]", split.joined(separator: "\n"), lines.joined(separator: " "),
    ] {
      expectEqual(HistoryFile.encode(try read(text).history), HistoryFile.encode(plain))
    }
    expectPrefix(message(lines[0] + "\n\n" + lines[1].dropLast() + "\n" + lines[2]), "PATH, line 3: ")
    expectEqual(
      message(lines[0] + "\n" + lines[2].replacing(#""f""#, with: #""g""#)),
      #"PATH, line 2: missing field "f""#)
  }

  @Test(arguments: [edn, json])
  func textInOtherEncodingsIsRead(text: String) throws {
    let expected = HistoryFile.encode(try read(text).history)
    let mark: [UInt8] = [0xEF, 0xBB, 0xBF]
    expectEqual(HistoryFile.encode(try read(mark + text.utf8).history), expected)
    expectEqual(HistoryFile.encode(try read(text.data(using: .utf16) ?? Data()).history), expected)
    // Two files that were joined.
    let lines = text.split(separator: "\n", maxSplits: 1)
    let joined = try read(mark + lines[0].utf8 + "\n".utf8 + mark + lines[1].utf8)
    expectEqual(HistoryFile.encode(joined.history), expected)
  }

  @Test(arguments: [edn, json], ["\n", " \n"])
  func operationsThatWereAppendedToUTF16AreAnError(text: String, end: String) {
    let bytes: [UInt8] = Array(text.data(using: .utf16) ?? Data()) + Array((text + end).utf8)
    let error = #expect(throws: StoredRunError.self) { try read(bytes) }
    expectContains(error?.description, ": the file is UTF-16, but has lines in UTF-8")
  }

  @Test func binaryBytesBetweenOperationsAreIgnored() throws {
    let line = #"web-1  | {"eddy_operation":{"process":0,"type":"invoke","f":"read"}}"# + "\n"
    let reader = try read([0x41, 0, 0xFF, 0, 10] + Array(line.utf8))
    expectEqual(reader.history.map(\.function), ["read"])
  }

  @Test func aCellThatIsNotUTF8IsNotUsed() throws {
    let table: [UInt8] = Array("process,type,f,value\n0,invoke,write,a\n0,ok,write,".utf8) + [0xE9, 10]
    try expectContains(
      String(decoding: HistoryFile.encode(read(table).history), as: UTF8.self), "is not UTF-8")
  }

  /// What a loss of power leaves.
  @Test func zerosAtTheEndAreACut() throws {
    let reader = try read(Self.json.utf8 + Array(repeating: 0, count: 5000))
    expectEqual(reader.history.count, 3)
    expectContains(reader.warnings.first, "is truncated at line 4")
    expectContains(message("\0\0" + Self.edn), "part of the file was lost")
  }

  @Test(arguments: [edn, json])
  func howOperationsAreLaidOutDoesNotMatter(text: String) throws {
    let expected = HistoryFile.encode(try read(text).history)
    let lines = text.split(separator: "\n")
    let layouts: [String] = [
      "[\(lines.joined(separator: ",\n"))]", "(\(lines.joined(separator: " ")))\n",
      lines.joined(), lines.joined(separator: "\n\n\n"),
      lines.map { $0.replacing(", ", with: ",\n  ") }.joined(separator: "\n"),
      "; a comment {\n" + lines.joined(separator: "\r\n"),
      lines.map { $0.hasPrefix("{:") ? "#jepsen.history.Op\($0)" : "\($0)" }.joined(separator: "\n"),
    ]
    for layout in layouts { expectEqual(HistoryFile.encode(try read(layout).history), expected, "\(layout)") }
  }

  @Test(arguments: [
    ("nil", "null"), ("1208925819614629174706179N", "1208925819614629174706179"), ("-3", "-3"), ("+3", "3"),
    ("1.0", "1.0"), ("1.5M", "1.5"), ("1/4", "0.25"), (#""a\"\\\n\u00e4b""#, #""a\"\\\näb""#),
    (":kw", #""kw""#),
    (#"[[:r 9 nil] [:w "k" {:a [1 (2 #{3})]}]]"#, #"[["r",9,null],["w","k",{"a":[1,[2,[3]]]}]]"#),
    (#"[[:send "6" [0 1]]]"#, #"[["send","6",[0,1]]]"#),
    (#"[[:poll {"6" [[0 1]], 7 []}]]"#, #"[["poll",{"6":[[0,1]],"7":[]}]]"#),
    ("#inst \"2026-11-23\"", "\"2026-11-23\""), (#"\a"#, #""a""#), (#"\newline"#, #""\n""#),
    ("nan", #""nan""#), ("##NaN", "\"##NaN\""),
  ])
  func valuesOfEveryKindAreKept(edn: String, json: String) throws {
    let history = try read("{:type :invoke, :process 1, :f :x, :value \(edn)}").history
    expectEqual(history[0].value?.description, json)
  }

  @Test(
    arguments: [
      (":net-timeout", "net-timeout", nil), (#"[:crash "no \"x\""]"#, "crash", #"no "x""#),
      (#""indeterminate: it broke: here""#, "indeterminate", "it broke: here"),
      (#""two words""#, "error", "two words"), ("[:abort {:a 1} 2]", "abort", #"{"a":1} 2"#),
      ("{:type :x}", "error", #"{"type":"x"}"#), ("20", "error", "20"),
    ] as [(String, String, String?)])
  func errorsOfEveryShapeAreKept(edn: String, name: String, text: String?) throws {
    let history = try read("{:type :info, :process 1, :f :x, :value nil, :error \(edn)}").history
    expectEqual(history[0].error, OperationError(name: name, text: text))
  }

  @Test func whatIsLeftOutIsFilledIn() throws {
    let history = try read("{:type :invoke, :process 1, :f :x}{:type :ok, :process 1, :f :x, :time 9}")
      .history
    expectEqual(history.map(\.index), [0, 1])
    expectEqual(history.map(\.time.nanoseconds), [0, 9])
    expectEqual(history.completion(of: history[0])?.index, 1)
  }

  @Test func entriesThatAreNumberedOtherwiseAreNumberedAnewWithAWarning() throws {
    let reader = try read("{:index 4, :type :invoke, :process 1, :f :x}")
    expectEqual(reader.history[0].index, 0)
    expectEqual(reader.warnings.count, 1)
  }

  @Test(arguments: [
    ("hello\n", "PATH, line 1: expected an operation (an EDN map or a JSON object)"),
    (
      "[[{:process 0, :type :ok, :f :x}]]",
      "PATH, line 1: expected an operation (an EDN map or a JSON object)"
    ),
    ("[[", "PATH, line 1: expected an operation (an EDN map or a JSON object)"),
    ("{:process 0, :type :ok, :f :x}]", "PATH, line 1: expected an operation (an EDN map or a JSON object)"),
    (
      "{:process 0, :type :ok, :f :x, :time 0}\n{:process 0, :type :ok, :f :x, :time 9223372036854775807}",
      #"PATH, line 2: "time" is more than 36 years after the earliest timestamp"#
    ),
    ("\n\n{:index 0}\n", #"PATH, line 3: missing field "type""#),
    ("{:process 0, :type :maybe, :f :x}", #"PATH, line 1: "type" must be invoke, ok, fail or info"#),
    ("{:process 0, :type :ok, :f :x]}", "PATH, line 1: mismatched closing bracket at byte 29"),
    (
      "{:process 0, :type :invoke, :f :x}\n{:process 0, :ty\n{:process 1, :type :ok, :f :x}\n",
      "PATH, line 2: the operation is not complete"
    ),
    (
      "{:process 0, :type :invoke, :f :x}\n{:process 0, :type :invoke, :f :x}\n",
      "PATH, line 2: the process invokes an operation before its previous operation has completed"
    ),
    (
      "{:process 0, :type :invoke, :f :x}\n{:process 0, :type :ok, :f :y}\n",
      "PATH, line 2: the process completes y, but its open operation is x"
    ),
    ("{:process 0, :ty", "PATH, line 1: the first operation is not complete"),
    (
      "{:process 0, :type :ok, :f :x, :value \(String(repeating: "[", count: 10_000))\(String(repeating: "]", count: 10_000))}",
      "PATH, line 1: the nesting is too deep at byte "
    ),
  ])
  func damageIsNamedByFileLineAndReason(text: String, expected: String) {
    expectPrefix(message(text), expected)
  }

  @Test(arguments: [edn, json])
  func aHistoryThatIsCutAnywhereIsReadAsFarAsItGoes(text: String) throws {
    let whole = try read(text).history
    let ends = text.indices.filter { text[$0] == "\n" }
    for length in ends[0].utf16Offset(in: text)..<text.utf8.count {
      let reader = try read(text.utf8.prefix(length))
      let count = ends.count { $0.utf16Offset(in: text) <= length }
      expectEqual(reader.history.count, count)
      expectEqual(reader.history.map(\.value), whole.prefix(count).map(\.value))
      let isCut = length > 0 && !ends.contains { [0, 1].contains(length - $0.utf16Offset(in: text)) }
      expectNotEqual(reader.warnings.isEmpty, isCut)
    }
  }

  /// Times at either end, whose differences are taken.
  @Test(arguments: ["9223372036854775807", "-9223372036854775808", "1152921504606846976", "-1", "0"])
  func noTimesOfAFileAreATrap(limit: String) throws {
    for (function, value) in [("broadcast", "7"), ("add", "7"), ("read", "[8]"), ("generate", "1")] {
      for other in ["0", "-9223372036854775808", "1152921504606846976"] {
        let text = [limit, other, limit, other].enumerated().map { place, time in
          let type = place % 2 == 0 ? "invoke" : "ok"
          return "{:type :\(type), :process \(place / 2), :time \(time), :f :\(function), :value \(value)}"
        }
        guard let reader = try? read(text.joined(separator: "\n")) else { continue }
        try judge(reader.history)
      }
    }
  }

  /// Has every workload's checker judge a history.
  func judge(_ history: History) throws {
    for name in WorkloadRegistry.names {
      let workload = try require(WorkloadRegistry.workload(TestOptions(workload: name, nodes: ["n0"])))
      _ = workload.checker.check(history)
    }
  }
}
