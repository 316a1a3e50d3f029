/// Values by the ID of a process or a thread.
///
/// Every stop of a thread looks up several IDs. They are almost consecutive, so their low bits replace the hash function of
/// `Dictionary`, which takes longer than the rest of a lookup.
struct IDTable<Value> {
  private var buckets = [[(id: Int32, value: Value)]](repeating: [], count: 256)

  var values: [Value] { buckets.joined().map(\.value) }

  subscript(id: Int32) -> Value? {
    get { buckets[Self.bucket(of: id)].first { $0.id == id }?.value }
    set {
      _ = removeValue(forKey: id)
      if let newValue { buckets[Self.bucket(of: id)].append((id, newValue)) }
    }
  }

  mutating func removeValue(forKey id: Int32) -> Value? {
    let bucket = Self.bucket(of: id)
    guard let index = buckets[bucket].firstIndex(where: { $0.id == id }) else { return nil }
    return buckets[bucket].remove(at: index).value
  }

  private static func bucket(of id: Int32) -> Int { Int(UInt8(truncatingIfNeeded: id)) }
}
