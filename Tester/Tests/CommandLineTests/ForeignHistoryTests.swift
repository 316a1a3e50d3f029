import EddyNode
import Foundation
import TesterSupport
import Testing

/// `eddy check` on histories that other programs wrote.
@Suite(.threaded) final class ForeignHistoryTests {
  let directory = TestPath.temporary()

  init() throws { try FileManager.default.createDirectory(at: directory, withIntermediateDirectories: true) }

  deinit { try? FileManager.default.removeItem(at: directory) }

  /// Checks a history of these lines.
  private func check(_ lines: [String], _ flags: String...) throws -> (code: Int32, text: String) {
    let path = directory.appending(path: "history.edn")
    try Data((lines.joined(separator: "\n") + "\n").utf8).write(to: path)
    let result = try eddy(["check", path.path, "--output", directory.appending(path: "out").path] + flags)
    return (result.code, result.text)
  }

  // MARK: Transactions

  @Test func aReadOfARequestMayLackItsValue() throws {
    let result = try check(
      [
        "{:process 1, :type :invoke, :f :txn, :value [[:r :x] [:append :y 1]]}",
        "{:process 1, :type :ok, :f :txn, :value [[:r :x [1]] [:append :y 1]]}",
        "{:process 2, :type :invoke, :f :txn, :value [[:r :y]]}",
        "{:process 2, :type :ok, :f :txn, :value [[:r :y [1]]]}",
        "{:process 2, :type :invoke, :f :txn, :value [[:append :x 1]]}",
        "{:process 2, :type :ok, :f :txn, :value [[:append :x 1]]}",
      ], "-w", "txn-list-append")
    expectEqual(result.code, 1, "\(result.text)")
    expectContains(result.text, "G1c-realtime")
  }

  @Test(arguments: [
    #"{:process 1, :type :ok, :f :txn, :value [[:r :x]]}"#,
    #"{:process 1, :type :ok, :f :txn, :value [[:incr :x 1]]}"#,
  ])
  func aTransactionThatCannotBeReadIsNamed(completion: String) throws {
    let requested = completion.replacingOccurrences(of: ":ok", with: ":invoke")
    let result = try check(
      [
        "{:process 0, :type :invoke, :f :txn, :value [[:append :x 1]]}",
        "{:process 0, :type :ok, :f :txn, :value [[:append :x 1]]}", requested, completion,
      ], "-w", "txn-list-append")
    expectEqual(result.code, 2, "\(result.text)")
    #expect(result.text.contains(/operation [23] does not fit/), "\(result.text)")
  }

  @Test func transactionsNeedNeitherFunctionNorProcess() throws {
    let result = try check(
      [
        "{:type :invoke :value [[:append 1 1] [:append 2 2] [:append 2 3]]}",
        "{:type :ok :value [[:append 1 1] [:append 2 2] [:append 2 3]]}",
        "{:type :invoke :value [[:append 2 8] [:r 1 nil]]}", "{:type :ok :value [[:append 2 8] [:r 1 [1]]]}",
        "{:type :invoke :value [[:r 2 nil] [:append 3 4]]}",
        "{:type :ok :value [[:r 2 [2 3 8]] [:append 3 4]]}",
        "{:type :invoke :value [[:r 2 nil] [:r 3 nil]]}", "{:type :ok :value [[:r 2 [2 3]] [:r 3 [4]]]}",
      ], "-w", "txn-list-append", "--consistency-models", "serializable")
    expectEqual(result.code, 1, "\(result.text)")
    expectContains(result.text, "G-single-item")
  }

  @Test func aCompletionWithoutProcessMustFitOneOpenOperation() throws {
    let result = try check(
      [
        "{:type :invoke :value [[:append 1 1]]}", "{:type :invoke :value [[:append 1 2]]}",
        "{:type :ok}",
      ], "-w", "txn-list-append")
    expectEqual(result.code, 2, "\(result.text)")
    expectContains(result.text, "this completion matches 2 pending invocations")
  }

  // MARK: Verdicts

  @Test func aFunctionThatNeverSucceededIsRemarkedOn() throws {
    let lines = [
      "{:process 0, :type :invoke, :f :write, :value [1 5]}",
      "{:process 0, :type :ok, :f :write, :value [1 5]}",
      "{:process 0, :type :invoke, :f :cas, :value [1 [7 8]]}",
      "{:process 0, :type :fail, :f :cas, :value [1 [7 8]]}",
    ]
    let read = ["{:process 0, :type :invoke, :f :read}", "{:process 0, :type :ok, :f :read, :value [1 5]}"]
    try expectEqual(check(lines, "-w", "lin-kv").code, 2)
    let result = try check(lines + read, "-w", "lin-kv")
    expectEqual(result.code, 0, "\(result.text)")
    expectContains(result.text, "No `cas` ever succeeded.")
    let failed = try check(Array(lines[2...]), "-w", "lin-kv")
    expectEqual(failed.code, 2, "\(failed.text)")
  }
}
