import EddyWire
import TestSupport
import Testing

/// Which JSON values are equal, whatever their bytes.
@Suite(.threaded) struct CanonicalJSONTests {
  @Test(arguments: [
    [#""a""#, #""\u0061""#], [#""é""#, #""\u00e9""#, #""\u00E9""#], [#""/""#, #""\/""#],
    [#""😀""#, #""\ud83d\ude00""#, #""\uD83D\uDE00""#], [#""\n""#, #""\u000a""#, #""\u000A""#],
    [#""\"\\""#, #""\u0022\u005c""#], [#""\ud800""#, #""\uD800""#],
    ["[1,2]", "[ 1 , 2 ]", "\t[1,\n2]\r"], ["[]", "[ ]"], ["{}", "{ }"],
    [#"{"a":1,"b":[2]}"#, #"{"b":[2],"a":1}"#, #"{ "b" : [ 2 ], "\u0061" : 1 }"#, #"{"a":0,"b":[2],"a":1}"#],
    [#"[{"x":{"c":1,"d":2}}]"#, #"[{"x":{"d":2, "c":1}}]"#],
    ["1.0", "1.00", "10e-1", "0.1E+1"], ["0", "-0"], ["0.0", "-0.0", "0e5"], ["[0]", "[-0]"],
    ["[0.0]", "[-0.0]"],
    ["1e400", "10e399", "1e999"], ["0.1", "0.1000000000000000000001"], ["true", " true "],
  ])
  func spellingMakesNoDifference(spellings: [String]) throws {
    let values = try spellings.map { CanonicalJSON(try RawJSON(parsing: $0)) }
    expectEqual(Set(values).count, 1, "\(values.map(\.json))")
    #expect(!(values[0] < values[1]), "\(values)")
    #expect(!(values[1] < values[0]), "\(values)")
  }

  @Test(arguments: [
    ["\"\u{E9}\"", "\"e\u{301}\""], [#""\u00e9""#, #""e\u0301""#], [#"{"é":1}"#, "{\"e\u{301}\":1}"],
    ["1", "1.0", #""1""#, "[1]", "true"], ["null", #""null""#, "[]", "{}", "[null]"],
    ["9223372036854775808", "9223372036854775809", "9223372036854775808.0"], ["-1", "1"], ["-1.5", "1.5"],
    [#""\ud800""#, #""\ud801""#, #""\ufffd""#, #""\\ud800""#], [#""a""#, #""a ""#, #""A""#],
    ["[1,2]", "[2,1]"],
    [#"{"a":1}"#, #"{"a":1.0}"#, #"{"a":1,"b":null}"#], [#""\u212a""#, #""K""#],
  ])
  func otherValuesDiffer(texts: [String]) throws {
    let values = try texts.map { CanonicalJSON(try RawJSON(parsing: $0)) }
    expectEqual(Set(values).count, texts.count)
    let sorted = values.sorted()
    for (index, value) in sorted.enumerated() {
      for later in sorted[(index + 1)...] {
        expectLess(value, later)
        expectAtLeast(later, value)
      }
    }
  }

  @Test func mostValuesKeepTheirText() throws {
    for text in ["17", "-5", #""abc""#, #"[1,"a b",[true,false,null]]"#, "true", "12345678901234567890123"] {
      expectEqual(CanonicalJSON(try RawJSON(parsing: text)).json.description, text)
    }
  }

  /// The canonical form of a canonical form is itself, whatever the value.
  @Test func canonicalFormsAreFixedPoints() throws {
    var generator = JSONGenerator(seed: 5)
    for _ in 0..<3_000 {
      let text = String(decoding: generator.text(depth: 4), as: UTF8.self)
      let value = CanonicalJSON(try RawJSON(parsing: text))
      expectEqual(CanonicalJSON(value.json), value, "\(text)")
      try expectEqual(RawJSON(parsing: value.json.description), value.json, "\(text)")
    }
  }
}
