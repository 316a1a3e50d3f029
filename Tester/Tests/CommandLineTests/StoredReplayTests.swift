import EddyNode
import Foundation
import TesterSupport
import Testing

/// Replayable runs, findings and disks that 5eb697b wrote. Every later version must open them. Do not regenerate them.
@Suite(.threaded) struct StoredReplayTests {
  private let project: ProjectFolder

  init() throws {
    let samples = URL(filePath: #filePath).deletingLastPathComponent().appending(path: "Stored-5eb697b")
    project = try ProjectFolder(services: "")
    try FileManager.default.copyItem(at: samples, to: project.url.appending(path: "old"))
  }

  @Test(arguments: [
    ("broadcast-no-heal", 0, "Valid: ", "n1 follows parent=n2"), ("raft-lab", 0, "Valid: ", "role=leader"),
    ("compose", 1, "Invalid: .*eventually_compare", "4 changes lost"),
  ])
  func `a run keeps its verdict and its log`(name: String, code: Int32, verdict: String, line: String) throws
  {
    let check = try project.eddy("check old/runs/\(name)")
    expectEqual(check.code, code, "\(check.text)")
    #expect(try check.text.contains(Regex(verdict)), "\(check.text)")
    let logs = try project.eddy("logs old/runs/\(name)")
    expectEqual(logs.code, 0, "\(logs.text)")
    expectContains(logs.text, line)
  }

  @Test(arguments: ["broadcast-no-heal", "raft-lab"])
  func `a run is drawn, and its replay names both versions`(name: String) throws {
    let diagram = try project.eddy("diagram old/runs/\(name)")
    expectEqual(diagram.code, 0, "\(diagram.text)")
    #expect(diagram.text.contains(/messages.svg: [1-9]\d* messages/), "\(diagram.text)")
    let (code, text) = try project.eddy("replay --directory . old/runs/\(name)")
    expectEqual(code, 0, "\(text)")
    expectContains(text, "version is \(EddyVersion.current), and was 0.2.0")
  }

  @Test func `a replay tells two builds of one version apart`() throws {
    try project.shell("eddy replay --directory . old/runs/broadcast-no-heal")
    let same = try project.eddy("replay").text
    expectContains(same, "The replay matches")
    expectLacks(same, "differs:")
    let other = try project.shell(#"sed -i 's/"build": "/&1/' store/latest/replay.json; eddy replay"#).text
    expectContains(other, "differs: another build of Eddy")
  }

  @Test func `the findings are summarized`() throws {
    let (code, text) = try project.eddy("summary old/findings.jsonl")
    expectEqual(code, 1, "\(text)")
    expectContains(text, "8 seeds, 3 failing")
  }

  /// The body of the last reply of a node that starts on the workload's disk.
  private func ask(_ workload: String, _ requests: String...) throws -> JSONValue? {
    let node = try DaemonProcess([workload, "--data-dir", "\(project.url.path)/old/disks/\(workload)"])
    try expectEqual(node.ask(Line.initialize), Line.initializeReply)
    let replies = try requests.map { try node.ask(Line.request(#""msg_id":2,\#($0)"#)) }
    _ = try node.finish()
    expectEach(replies, "\(replies)") { $0.contains(#"_ok""#) }
    return try JSONValue(parsing: replies[replies.count - 1])["body"]
  }

  @Test(arguments: [("broadcast", "messages"), ("g-set", "value")])
  func `a set keeps its elements`(workload: String, field: String) throws {
    let value = try ask(workload, #""type":"read""#)?[field]
    let elements: [JSONValue] = if case .array(let elements)? = value { elements } else { [] }
    expectEqual(Set(elements), Set((0..<40).map(JSONValue.integer)))
  }

  private let readKey = #""type":"txn","txn":[["r",3,null]]"#

  @Test func `registers keep their values`() throws {
    try expectEqual(ask("lin-kv", #""type":"read","key":3"#)?["value"], 38)
    try expectEqual(ask("txn-rw-register", readKey)?["txn"], [["r", 3, 38]])
  }

  @Test func `a stored session recognizes a retried append`() throws {
    let retry = #""type":"txn","client":"a","seq":39,"txn":[["append",3,38]]"#
    let expected: JSONValue = [["r", 3, [3, 8, 13, 18, 23, 28, 33, 38]]]
    try expectEqual(ask("txn-list-append", retry, readKey)?["txn"], expected)
  }
}
