import EddyNode
import EddyRun
import EddySimulatedRuns
import Foundation
import TesterSupport
import Testing

@testable import PropertyTests

extension SearchFigures {
  @Suite(.long) struct Long {
    private let suite = SearchFigures()

    /// A sample: bugs that a swarm does not find at once.
    @Test func aSearchFindsBugsInFewerRuns() {
      let sample = ["retries blindly", "deltas get lost", "deltas come twice", "half visible", "asks n0"]
      let designs = PlantedBugTests.bugs.filter { sample.contains($0.name) }
      let seeds: [UInt64] = Array(stride(from: 1, to: 8000, by: 1000))
      let totals = [false, true].map { isSearched in
        let counts: [Int] = designs.flatMap { design in
          seeds.map { suite.count(design, from: $0, isSearched: isSearched) }
        }
        return counts.reduce(0, +)
      }
      expectLess(3 * totals[1], 2 * totals[0], "\(totals)")
    }
  }
}
