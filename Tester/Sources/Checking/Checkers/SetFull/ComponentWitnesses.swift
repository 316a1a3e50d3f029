import EddyHistory

/// For each connected component of a run with lasting faults: the first proof that one of its nodes had an element.
///
/// A node only has to return the elements that reached its own component.
struct ComponentWitnesses {
  private let components: [String: Int]
  /// By component, then by element: the completion of an add or of a read on one of the component's nodes.
  private var witnesses: [[Int: Int]]

  init(_ faults: LastingFaults) {
    components = faults.componentIndices
    witnesses = faults.components.map { _ in [:] }
  }

  /// The component of an operation's node; nil if the node stayed down.
  func component(of operation: Operation) -> Int? { operation.node.flatMap { components[$0] } }

  /// Notes that the node of a completion had these elements.
  mutating func note(_ ids: some Sequence<Int>, by completion: Operation) {
    guard let component = component(of: completion) else { return }
    for id in ids where witnesses[component][id] == nil { witnesses[component][id] = completion.index }
  }

  /// The first completion that shows an element in the component of a read; nil if there is none.
  func witness(of id: Int, for read: Operation) -> Int? { component(of: read).flatMap { witnesses[$0][id] } }
}
