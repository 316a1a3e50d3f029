import Foundation
import TesterSupport

/// A real run of a program, which `Tester/Tests/Scripts/RunnerOutputs/record` has recorded.
struct RecordedOutput {
  let exitCode: Int
  let expected: String
  let command: String
  let lines: [String]

  static func all(in name: String) throws -> [RecordedOutput] {
    let file: URL = TestPath.root.appending(path: "Tester/Tests/Scripts/RunnerOutputs/\(name).txt")
    return try String(contentsOf: file, encoding: .utf8).components(separatedBy: "\n$$$ ").dropFirst().map {
      let lines: [String] = $0.split(separator: "\n").map { String($0) }
      let head: [String] = lines[0].components(separatedBy: "\t")
      return RecordedOutput(
        exitCode: Int(head[0]) ?? 0, expected: head[1], command: head[2], lines: Array(lines[1...]))
    }
  }
}
