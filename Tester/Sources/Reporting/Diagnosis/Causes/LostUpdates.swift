import EddyHistory
import EddyNetwork
import EddyTiming
import EddyVerdicts
import EddyWire

/// Writes to a key of a storage service that replaced a value which their writer did not know: lost updates.
///
/// A node knows a version of a key when it has the reply to a read of it or to its own write of it. A write without
/// a comparison that it sends then replaces all later versions unseen (Berenson et al., "A Critique of ANSI SQL
/// Isolation Levels", 1995, P4).
struct LostUpdates {
  private struct NodeKey: Hashable {
    var node: String
    var key: ServiceCalls.Key
  }

  private let store: ServiceCalls
  /// By call: the number of the version that its node knew of the key when it sent the request; -1 for none.
  private var base: [Int]
  private var known: [NodeKey: Int] = [:]
  /// The requests that a node sent after it had read that their key does not exist.
  private var afterMissingKey: Set<Int> = []
  private(set) var sentences: [String] = []
  /// The `id`s of the writes in the sentences.
  private(set) var messages: [Int] = []

  /// The maximum number of lost updates in words.
  private static let limit = 3

  /// - Complexity: O(n) in the events of the run.
  init(_ trace: Trace, _ store: ServiceCalls) {
    self.store = store
    base = Array(repeating: -1, count: store.calls.count)
    // The version that each call read or made.
    var version: [Int: Int] = [:]
    // Any order: each call has its own entry.
    for versions in store.versions.values {
      for (number, made) in versions.enumerated() { version[made.call] = number }
    }
    var missing: Set<NodeKey> = []
    for event in trace.events where event.kind == .send || event.kind == .receive {
      guard let index = store.callOfMessage[event.subject] else { continue }
      let call = store.calls[index]
      let place = NodeKey(node: call.node, key: call.key)
      if event.kind == .receive, event.subject == call.reply, case .value(let value)? = call.answer,
        value == nil
      {
        missing.insert(place)
      }
      if event.kind == .send, event.subject == call.request {
        base[index] = known[place] ?? -1
        if missing.contains(place) { afterMissingKey.insert(call.request) }
      } else if event.kind == .receive, event.subject == call.reply,
        let version = version[index] ?? versionRead(by: call)
      {
        known[place] = max(known[place] ?? -1, version)
      }
    }
    tell()
  }

  /// A read returns the last version with its value: a sequential store may lag.
  private func versionRead(by call: ServiceCalls.Call) -> Int? {
    guard case .value(let value?)? = call.answer, let reply = call.reply else { return nil }
    return store.versions[call.key]?.lastIndex {
      $0.value == value && store.calls[$0.call].reply ?? .max < reply
    }
  }

  private mutating func tell() {
    let keysRead = Set(store.calls.lazy.filter { $0.type == "read" }.map(\.key))
    var lost: [(call: Int, version: Int)] = []
    // Any order: they are sorted below.
    for (key, versions) in store.versions where keysRead.contains(key) {
      for (number, version) in versions.enumerated()
      where store.calls[version.call].type == "write" && base[version.call] + 1 < number {
        // To replace the value that the writer knew loses nothing. A key that does not exist counts as 0.
        let known = base[version.call] >= 0 ? versions[base[version.call]].value : RawJSON(0)
        if versions[number - 1].value != known { lost.append((version.call, number)) }
      }
    }
    lost.sort { store.calls[$0.call].reply ?? 0 < store.calls[$1.call].reply ?? 0 }
    for (call, version) in lost.prefix(Self.limit) { add(store.calls[call], version, knew: base[call]) }
    let rest = lost.count - Self.limit
    if rest > 0 {
      sentences.append("\(rest.counted("more update")) \(rest == 1 ? "was" : "were") lost in the same way.")
    }
  }

  private mutating func add(_ call: ServiceCalls.Call, _ version: Int, knew known: Int) {
    let versions = store.versions[call.key] ?? []
    let message = store.recording.messages[call.request]
    let last = versions[version - 1]
    let other = store.recording.messages[store.calls[last.call].request]
    let unseen =
      afterMissingKey.contains(call.request)
      ? "its last read had not found the key" : "it had not read the key"
    let base = known >= 0 ? "the last value it had seen was \(versions[known].value.excerpt)" : unseen
    sentences.append(
      """
      \(call.node) wrote \(call.value?.excerpt ?? "") to \(call.key.name) in \(call.key.service) at \
      \(message.sent.seconds) (message \(message.id)), but \(base). The write overwrote \
      \(last.value.excerpt), written by \(other.source) at \(other.sent.seconds) (message \
      \(other.id)).
      """)
    messages += [other.id, message.id]
  }
}
