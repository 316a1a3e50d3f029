import EddySimulationTesting
import EddyWorkloads
import Foundation
import Synchronization
import TestSupport
import Testing

/// The Lamport diagram of a unit test.
@Suite(.threaded) struct DrawingTests {
  /// A cluster with something to draw, and where to.
  private func withCluster(_ body: (Simulation, String) throws -> Void) throws {
    let cluster = Simulation(nodes: 2, seed: 1) { Broadcast() }
    try cluster.request("n1", "broadcast", ["message": 1])
    cluster.advance(by: .seconds(1))
    let directory = TestPath.temporary("eddy-drawing-").path
    defer { try? FileManager.default.removeItem(atPath: directory) }
    try body(cluster, directory)
  }

  @Test func failingTestLeavesADiagramWhosePathTheErrorNames() throws {
    try withCluster { cluster, directory in
      let failure = #expect(throws: DrawnFailure.self) {
        try cluster.drawingFailures("scene", in: directory) { throw RPCError.abort("as planned") }
      }
      expectEqual(failure?.diagram, "\(directory)/scene.svg")
      expectSuffix(failure?.description, "\nDiagram of the messages: \(directory)/scene.svg")
      let picture = try String(contentsOfFile: "\(directory)/scene.svg", encoding: .utf8)
      #expect(picture.hasPrefix("<svg") || picture.hasPrefix("<?xml"), "\(picture.prefix(80))")
      expectContains(picture, "gossip")
    }
  }

  @Test func aFailingExpectationIsDrawnToo() throws {
    try withCluster { cluster, directory in
      withKnownIssue { try cluster.drawingFailures("scene", in: directory) { expectEqual(1, 2) } }
      expectFile("\(directory)/scene.svg")
    }
  }

  @Test func aFailingExpectationIsFollowedByTheLastAnswer() throws {
    try withCluster { cluster, directory in
      let comments = Mutex<[String]>([])
      try withKnownIssue {
        try cluster.drawingFailures("scene", in: directory) { () throws in
          try expectEqual(cluster.request("n0", "read")["messages"], [42])
        }
      } matching: { issue in
        comments.withLock { $0 += issue.comments.map(\.rawValue) }
        return true
      }
      let texts = comments.withLock { $0 }
      expectAny(texts) { $0.hasPrefix("n0 answered read with [1]. Diagram") }
    }
  }

  @Test func aTestThatHoldsDrawsNothing() throws {
    try withCluster { cluster, directory in
      let value = try cluster.drawingFailures("scene", in: directory) { 7 }
      expectEqual(value, 7)
      expectNoFile(directory)
    }
  }

  @Test func requestsOfATestAreDrawnAsTheClients() throws {
    try withCluster { cluster, directory in
      let picture = try String(contentsOfFile: cluster.draw("scene", in: directory), encoding: .utf8)
      expectContains(picture, ">c0<")
      expectContains(picture, "broadcast 1")
      expectLacks(picture, ">setup<")
    }
  }

  private func picture(of cluster: Simulation, in directory: String) throws -> String {
    try String(contentsOfFile: cluster.draw("scene", in: directory), encoding: .utf8)
  }

  @Test func faultsLostMessagesAndTimeoutsAreDrawn() throws {
    try withCluster { cluster, directory in
      cluster.partition([[0]])
      try cluster.request("n1", "broadcast", ["message": 2])
      cluster.kill(0)
      #expect(throws: RPCError.self) { try cluster.request("n0", "read") }
      let picture = try picture(of: cluster, in: directory)
      for text in ["cut off by a partition", ">killed<", ">indeterminate<", "net-timeout"] {
        expectContains(picture, text)
      }
    }
  }

  @Test func aLongTestIsCutAndSaysWhatItOmits() throws {
    try withCluster { cluster, directory in
      for _ in 0..<600 {
        try cluster.request("n0", "read")
        cluster.advance(by: .milliseconds(1))
      }
      let picture = try picture(of: cluster, in: directory)
      expectEqual(picture.components(separatedBy: "<path class=\"hit\"").count - 1, 1000)
      expectContains(picture, "messages sent from 1.49")
    }
  }
}
