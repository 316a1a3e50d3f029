extension Value {
  /// The keys that may be written as a list or as a map.
  private static let pairKeys = [
    "environment", "labels", "annotations", "depends_on", "networks", "sysctls", "args",
    "additional_contexts", "ssh",
  ]

  /// This value with a later one laid over it, as `extends` and further files do it: maps are merged, lists are joined,
  /// and commands and all else are replaced.
  func merged(with later: Value, isInService: Bool = false) throws -> Value {
    if later.replaces || isNull { return later }
    if isInService {
      if ["command", "entrypoint", "test"].contains(key) { return later }
      if later.isNull { return self }
      if Self.pairKeys.contains(key) {
        let entries = try Self.merge(longPairs(), later.longPairs()) {
          ["depends_on", "networks"].contains(key) ? try $0.merged(with: $1) : $1
        }
        return later.with(.map(entries))
      }
      if key == "build", scalar != nil || later.scalar != nil {
        return try longBuild.merged(with: later.longBuild, isInService: true)
      }
      if key == "extra_hosts" { return later.with(.list(try hostEntries() + later.hostEntries())) }
      if ["env_file", "tmpfs", "label_file", "dns", "dns_search", "dns_opt"].contains(key) {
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

  /// The same value without the entries that `!reset` removes, and without the marks of `!override`. Those inside
  /// `previous` of `x-eddy` stay, because that map has yet to be laid over its service.
  var withoutResets: Value {
    var value = self
    value.replaces = false
    switch content {
    case .null, .text: break
    case .list(let items): value.content = .list(items.filter { !$0.isReset }.map(\.withoutResets))
    case .map(let entries): value.content = .map(entries.filter { !$0.isReset }.map(\.withoutResets))
    }
    guard key == "x-eddy", var previous = self["previous"] else { return value }
    previous.replaces = false
    return (try? value.setting(previous)) ?? value
  }

  /// A `build` section as a map.
  var longBuild: Value { scalar.map { with(.map([entry("context", $0)])) } ?? self }

  /// The entries of `extra_hosts`, each as a text such as `name=192.0.2.1`.
  func hostEntries() throws -> [Value] {
    guard isMap else { return try items() }
    return try entries().filter { !$0.isReset }.flatMap { host in
      try host.oneOrMore().map { host.entry(key, "\(host.key)=\(try $0.text())") }
    }
  }

  /// Like ``pairs()``. The list form of `depends_on` has default options, which replace the options of earlier files.
  private func longPairs() throws -> [Value] {
    guard key == "depends_on", isList else { return try pairs() }
    return try pairs().map {
      $0.with(.map([$0.entry("condition", "service_started"), $0.entry("required", "true")]))
    }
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
