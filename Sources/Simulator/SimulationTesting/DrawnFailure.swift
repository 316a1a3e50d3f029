import EddyDiagram
import EddyNetwork
import EddyRecords
public import EddySimulation
import EddyTiming
import FoundationEssentials
import Synchronization
import Testing

/// An error thrown by a test, with a diagram of the cluster at that time.
public struct DrawnFailure: Error, CustomStringConvertible {
  /// The error that the test threw.
  public let reason: any Error
  /// The path of the Lamport diagram, an SVG file; nil if it could not be written.
  public let diagram: String?

  public var description: String {
    "\(reason)\n" + (diagram.map { "Diagram of the messages: \($0)" } ?? "The diagram could not be written.")
  }
}

extension Simulation {
  /// Runs a test's expectations on this cluster. If one fails, writes the cluster's Lamport diagram to a file
  /// and reports its path.
  ///
  ///     try cluster.drawingFailures("values-survive-a-partition") {
  ///       let read = try cluster.request("n4", "read")
  ///       #expect(read["messages"] == [42])
  ///     }
  ///
  /// A test fails if `body` throws or records an issue, as `#expect` does. A thrown error is replaced by a
  /// ``DrawnFailure``; an issue is followed by a warning with the path and the
  /// last answer: `#expect` does not show the value of an expression with `try`.
  ///
  /// - Parameters:
  ///   - name: The file's name, without `.svg`.
  ///   - directory: The directory of the file; it is created if it does not exist.
  ///   - body: The expectations.
  public func drawingFailures<Result>(
    _ name: String, in directory: String = "/tmp/eddy-diagrams", _ body: () throws -> Result
  ) throws -> Result {
    let issues = Atomic(0)
    var result: Result?
    do {
      // The matcher accepts no issue as known; it only counts them.
      try withKnownIssue(isIntermittent: true) {
        result = try body()
      } matching: { _ in
        issues.add(1, ordering: .relaxed)
        return false
      }
    } catch {
      throw DrawnFailure(reason: error, diagram: try? draw(name, in: directory))
    }
    if issues.load(ordering: .relaxed) > 0 {
      let diagram = try draw(name, in: directory)
      let answer = lastAnswer.map { "\($0). " } ?? ""
      Issue.record("\(answer)Diagram of the messages: \(diagram)", severity: .warning)
    }
    return result!
  }

  /// Such as `n4 answered read with [7]`.
  private var lastAnswer: String? {
    guard let last = history.clientEntries.reversed().first(where: { $0.kind != .invoke }) else {
      return nil
    }
    guard last.kind != .info else { return "\(last.node ?? "A node") did not answer \(last.function)" }
    let answer = last.error.map { "error \($0.text ?? $0.name)" } ?? last.value?.description ?? "nothing"
    return "\(last.node ?? "A node") answered \(last.function) with \(answer)"
  }

  /// Writes the cluster's Lamport diagram. Returns its path.
  @discardableResult
  public func draw(_ name: String, in directory: String = "/tmp/eddy-diagrams") throws -> String {
    let timeline = Timeline(
      nodes: nodes, history: history, messages: Array(journal.records(since: .zero)), log: log)
    let picture: DiagramPicture = DiagramDrawing(DiagramContent(allOf: timeline)).picture
    let svg: String = picture.svg(stylesheet: Stylesheet.diagramFile) + "\n"
    let path: String = "\(directory)/\(name).svg"
    try FileManager.default.createDirectory(atPath: directory, withIntermediateDirectories: true)
    try svg.write(toFile: path, atomically: false, encoding: .utf8)
    return path
  }
}
