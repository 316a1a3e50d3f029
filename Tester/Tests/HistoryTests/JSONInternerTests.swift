import EddyHistory
import EddyNode
import TesterSupport
import Testing

@Suite(.threaded) struct JSONInternerTests {
  private func ids(_ arrays: String...) throws -> [[Int]?] {
    var interner = JSONInterner()
    return try arrays.map { interner.ids(ofElements: try RawJSON(parsing: $0)) }
  }

  @Test func spellingsOfAnArrayMakeNoDifference() throws {
    let spellings = try ids("[10,2,10]", "[10, 2, 10]", "[ 10 , 2 , 10 ]")
    expectEqual(spellings, Array(repeating: [0, 1, 0], count: 3))
    let others = try ids("[]", "[ ]", "[1, [2]]", "12")
    expectEqual(others, [[], [], [0, 1], nil])
  }

  /// Whatever stood in the list before, it has the ids that the array has alone.
  @Test func aListFollowsAnyArray() throws {
    let arrays = try [
      "[]", "[1]", "[1,2]", "[1,25]", "[1,25,3]", "[1,25,3]", "[1,25,3, 4 ]", "[1,25,3, 4 ,5]", "[1]",
      "[1,[2]]",
      "[1,[2],3]", #"[1,[2],3,"a"]"#, #"[1,[2],3,"a",7]"#, "[12]", "[1]", "[ ]", "[0,1]",
    ].map { try RawJSON(parsing: $0) }
    for first in arrays {
      for second in arrays {
        var (interner, list) = (JSONInterner(), ElementList())
        for array in [first, second, first] {
          expectTrue(interner.read(array, into: &list))
          expectEqual(list.ids, interner.ids(ofElements: array), "\(first), then \(second)")
        }
        expectTrue(!interner.read(RawJSON(12), into: &list))
      }
    }
  }
}
