import EddyCheckers
import EddyHistory
import TesterSupport
import Testing

/// The picture of a log by offset.
@Suite(.threaded) struct KafkaFigureTests {
  private func matrix(_ name: String, _ build: (inout KafkaScript) -> Void) throws -> Matrix {
    let result = KafkaChecker().check(KafkaScript(build).history)
    let example = try require(result.anomalies.first { $0.name == name }?.examples.first)
    guard case .matrix(let matrix)? = example.figure else {
      Issue.record("no matrix")
      throw CancellationError()
    }
    return matrix
  }

  @Test func anOffsetWithTwoMessagesShowsBothAndWhoSawThem() throws {
    let matrix = try matrix("inconsistent-offsets") {
      $0.assign(1, "a")
      $0.send(0, "a", 1, at: 0)
      $0.send(0, "a", 2, at: 1)
      $0.send(2, "a", 3, at: 1)
      $0.poll(1, "a", (0, 1), (1, 2))
    }
    expectEqual(matrix.columns, ["0", "1"])
    expectEqual(matrix.rows[0].cells.map { $0?.text }, ["1", "2 | 3"])
    expectEqual(matrix.rows[0].cells.map { $0?.tone }, [.plain, .bad])
    expectEqual(matrix.rows.dropFirst().compactMap { $0.cells[1]?.text }, ["2", "3"])
  }

  @Test func whatAPollPassedOverIsMarked() throws {
    let matrix = try matrix("int-poll-skip") {
      $0.assign(1, "a")
      $0.assign(2, "a")
      for message in 1...3 { $0.send(0, "a", message, at: message - 1) }
      $0.poll(2, "a", (0, 1), (1, 2), (2, 3))
      $0.poll(1, "a", (0, 1), (2, 3))
    }
    let poll = try require(matrix.rows.first { $0.cells.contains { $0?.tone == .late } })
    expectEqual(poll.cells.map { $0?.text }, ["1", "–", "3"])
  }

  @Test func farOffsetsAreLeftOut() throws {
    let matrix = try matrix("inconsistent-offsets") {
      for message in 1...40 { $0.send(0, "a", message, at: message) }
      $0.send(2, "a", 99, at: 20)
      $0.assign(1, "a")
      $0.poll(1, "a", (20, 20))
    }
    expectEqual(matrix.columns, (17...23).map(String.init))
  }
}
