import EddyHistory
package import EddyWire

/// The values at fixed points of a distribution: minimum, median, 95th and 99th percentile, maximum.
///
/// There is no interpolation: the value at the point p of n sorted values is the one of rank ⌊n·p⌋, or
/// the last. Jepsen's `frequency-distribution` does the same, so figures are comparable.
package struct Quantiles<Value: Comparable & Sendable>: Equatable, Sendable {
  /// The least value.
  package let minimum: Value
  /// The value of rank ⌊n/2⌋.
  package let median: Value
  /// The value of rank ⌊0.95·n⌋.
  package let p95: Value
  /// The value of rank ⌊0.99·n⌋.
  package let p99: Value
  /// The greatest value.
  package let maximum: Value

  /// The quantiles of the values; nil if there are none. O(n).
  @inlinable
  package init?(_ values: some Sequence<Value>) { self.init(selectingFrom: Array(values)) }

  @usableFromInline
  @_specialize(where Value == Int) @_specialize(where Value == Double)
  init?(selectingFrom unordered: [Value]) {
    var values = unordered
    guard let least = values.min(), let greatest = values.max() else { return nil }
    let indices = [0.5, 0.95, 0.99].map { min(values.count - 1, Int(Double(values.count) * $0)) }
    minimum = least
    median = values.select(at: indices[0])
    p95 = values.select(at: indices[1], from: indices[0])
    p99 = values.select(at: indices[2], from: indices[1])
    maximum = greatest
  }

  /// An object from points to values, such as `{"0": 1, "0.5": 3, …}`.
  package func json(_ number: (Value) -> JSONValue) -> JSONValue {
    .object([
      "0": number(minimum), "0.5": number(median), "0.95": number(p95), "0.99": number(p99),
      "1": number(maximum),
    ])
  }
}
