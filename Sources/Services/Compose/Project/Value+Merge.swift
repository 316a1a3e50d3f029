extension Value {
  /// The keys that may be written as a list or as a map.
  private static let pairKeys = ["environment", "labels", "annotations", "depends_on", "networks"]

  /// This value with a later one laid over it, as `extends` and further files do it: maps are merged, lists are joined,
  /// and commands and all else are replaced.
  func merged(with later: Value, isInService: Bool = false) throws -> Value {
    if later.replaces || isNull { return later }
    if isInService {
      if ["command", "entrypoint", "test"].contains(key) { return later }
      if Self.pairKeys.contains(key) {
        let entries = try Self.merge(pairs(), later.pairs()) {
          key == "environment" ? $1 : try $0.merged(with: $1)
        }
        return later.with(.map(entries))
      }
      if ["env_file", "tmpfs", "label_file"].contains(key) {
        return later.with(.list(try oneOrMore() + later.oneOrMore()))
      }
    }
    switch (content, later.content) {
    case (_, .null): return self
    case (.list(let first), .list(let second)): return later.with(.list(first + second))
    case (.map(let first), .map(let second)):
      let entries = try Self.merge(first, second) {
        key == "services" && !isInService
          ? try $0.extended(by: $1) : try $0.merged(with: $1, isInService: isInService)
      }
      return later.with(.map(entries))
    default: return later
    }
  }

  /// This service with a later definition laid over it.
  func extended(by later: Value) throws -> Value {
    if later.replaces { return later }
    return later.with(
      .map(try Self.merge(entries(), later.entries()) { try $0.merged(with: $1, isInService: true) }))
  }

  private static func merge(
    _ first: [Value], _ second: [Value], by combine: (Value, Value) throws -> Value
  ) rethrows -> [Value] {
    var entries: [Value] = []
    var indices: [String: Int] = [:]
    for entry in first + second {
      if let index = indices[entry.key] {
        entries[index] = try combine(entries[index], entry)
      } else {
        indices[entry.key] = entries.count
        entries.append(entry)
      }
    }
    return entries
  }
}
