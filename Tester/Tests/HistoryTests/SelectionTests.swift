import EddyHistory
import EddyWire
import TesterSupport
import Testing

@Suite(.threaded) struct SelectionTests {
  @Test(arguments: [1, 17, 500], [2, 1_000]) func selectionGivesWhatSortingGives(count: Int, distinct: Int) {
    var random = SeededGenerator(seed: 1)
    var values = (0..<count).map { _ in random.below(distinct) }
    let sorted = values.sorted()
    var previous = 0
    for index in stride(from: 0, to: count, by: 7) {
      expectEqual(values.select(at: index, from: previous), sorted[index])
      previous = index
    }
  }
}
