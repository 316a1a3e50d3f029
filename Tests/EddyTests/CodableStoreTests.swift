import Eddy
import EddySimulation
import TestSupport
import Testing

@Suite(.threaded) struct CodableStoreTests {
  private struct Cart: Codable, Equatable { var items: Set<String> }

  private struct Both: Codable, JSONEncodable {
    func encode(into writer: inout JSONWriter) { 7.encode(into: &writer) }
  }

  private final class Script: AsyncHandler {
    let body: (KeyValueStore, Node) async throws -> Void

    init(_ body: @escaping (KeyValueStore, Node) async throws -> Void) { self.body = body }

    func handle(_ request: Message, on node: Node) async throws {
      try await body(.linearizable, node)
      node.reply(to: request, type: "run_ok")
    }
  }

  /// Runs `body` in a node, and returns the error that it throws.
  private func run(_ body: @escaping (KeyValueStore, Node) async throws -> Void) -> RPCError? {
    let cluster = Simulation(nodes: 1, seed: 1) { Script(body) }
    do throws(RPCError) {
      try cluster.request("n0", "run")
      return nil
    } catch {
      return error
    }
  }

  @Test func aStructIsWrittenComparedAndRead() {
    let (old, new) = (Cart(items: ["a", "b", "c"]), Cart(items: ["d"]))
    var reads: [Cart?] = []
    let error = run { store, node in
      reads.append(try await store.read("k", as: Cart.self, on: node))
      try await store.write("k", old, on: node)
      try await store.compareAndSet("k", from: old, to: new, on: node)
      reads.append(try await store.read("k", as: Cart.self, on: node))
      try await store.compareAndSet("k", from: old, to: new, on: node)
    }
    expectEqual(reads, [nil, new])
    expectEqual(error?.code, 22)
  }

  @Test func closuresTakeCodableValuesToo() {
    let carts = [Cart(items: ["a"])]
    var read: [Cart]?
    let error = run { store, node in
      try store.write("k", UInt8(1), on: node) { _, _ in }
      try await node.sleep(for: .seconds(1))
      try store.compareAndSet("k", from: 1, to: carts, on: node) { _, _ in }
      try await node.sleep(for: .seconds(1))
      read = try await store.read("k", as: [Cart].self, on: node)
    }
    expectEqual(error, nil)
    expectEqual(read, carts)
  }

  @Test func aValueOfAnotherTypeIsAnErrorThatNamesTheKey() {
    let error = run { store, node in
      try await store.write("k", 1, on: node)
      _ = try await store.read("k", as: Cart.self, on: node)
    }
    expectEqual(error?.code, 13)
    expectContains(error?.text, "key k in lin-kv is not of type Cart")
  }

  @Test func aTypeWithBothEncodingsKeepsItsJSONEncoding() {
    var read: Int?
    let error = run { store, node in
      try await store.write("k", Both(), on: node)
      read = try await store.read("k", as: Int.self, on: node)
    }
    expectEqual(error, nil)
    expectEqual(read, 7)
  }
}
