import EddyHistory
import EddyNetwork
import EddyTiming
import EddyVerdicts
import EddyWire

/// Explains wrong results of operations by the answers of the key-value services and by the nodes' use of them.
///
/// A sentence is added only if the numbers agree with it: a sum that a node has read from a service is wrong because the
/// service answered from an older state, or because the service itself lacks adds, or both.
struct ServiceCauses {
  private let trace: Trace
  private let store: ServiceCalls
  private let callsOfNode: [String: [Int]]
  private let updates: LostUpdates
  /// Adds that were acknowledged although the service had refused their compare-and-set.
  private let ignored: [IgnoredRefusal]
  private var history: History { trace.recording.history }

  /// The maximum number of sentences of a kind.
  private static let limit = 3

  /// - Complexity: O(n log n) in the events of the run.
  init(_ trace: Trace) {
    self.trace = trace
    store = ServiceCalls(trace.recording)
    callsOfNode = Dictionary(grouping: store.calls.indices) { [store] in store.calls[$0].node }
    updates = LostUpdates(trace, store)
    ignored = IgnoredRefusal.all(in: trace, store)
  }

  /// Why an operation returned an old value; empty if no service is the reason.
  func account(of operation: Int) -> AnomalyExplanation {
    guard !store.calls.isEmpty, let value = history[operation].value else {
      return AnomalyExplanation()
    }
    let stale = reads(during: operation).filter { call in
      guard isStale(call), case .value(let read?)? = call.answer else { return false }
      return value.holds(read)
    }
    return tell(stale)
  }

  /// Why the sum that an operation returned is wrong; empty if the services and their use are not the reason.
  ///
  /// - Parameter isFirst: Whether to tell what concerns all reads alike.
  func account(ofSum operation: Int, isFirst: Bool) -> AnomalyExplanation {
    guard !store.calls.isEmpty else { return AnomalyExplanation() }
    guard let reads = reads(during: operation, of: history[operation].value?.integer) else {
      var account = AnomalyExplanation()
      if isFirst { tellUpdates(to: &account) }
      return account
    }
    var account = tell(reads.filter(isStale))
    let newest = reads.reduce(0) { $0 &+ (lastVersion(for: $1)?.value.integer ?? 0) }
    let missing = acknowledgedSum.map { $0 &- newest }
    guard isFirst, missing != 0 else { return account }
    tellUpdates(to: &account)
    if missing == ignored.reduce(0, { $0 &+ $1.amount }) { tell(ignored, to: &account) }
    return account
  }

  /// The reads, one of each key, whose answers sum up to what an operation returned; nil if there are none. Others belong
  /// to operations on the same node at the same time.
  private func reads(during operation: Int, of sum: Int?) -> [ServiceCalls.Call]? {
    let byKey = Dictionary(grouping: reads(during: operation), by: \.key)
    // Any order: there is one key.
    if byKey.count == 1, let all = byKey.values.first {
      return all.last { $0.answer?.integer == sum && sum != nil }.map { [$0] }
    }
    let last = byKey.values.compactMap(\.last).sorted { $0.request < $1.request }
    let values = last.compactMap { $0.answer?.integer }
    return !last.isEmpty && values.count == last.count && values.reduce(0, &+) == sum ? last : nil
  }

  /// The reads that a node sent to services during an operation, and that were answered before it ended.
  private func reads(during operation: Int) -> [ServiceCalls.Call] {
    guard let exchange = trace.exchange(of: operation), let answer = exchange.answer else { return [] }
    return store.calls(callsOfNode[exchange.node] ?? [], during: exchange.invocation..<answer, of: trace)
      .map { store.calls[$0] }.filter { $0.type == "read" }
  }

  private func isStale(_ call: ServiceCalls.Call) -> Bool {
    call.reply.map { trace.recording.messages[$0].isFromOldState } ?? false
  }

  private func lastVersion(for call: ServiceCalls.Call) -> ServiceCalls.Version? {
    call.reply.flatMap { store.newest(call.key, at: $0) }
  }

  /// The sum of all acknowledged adds; nil if the outcome of an add is unknown.
  private var acknowledgedSum: Int? {
    var sum = 0
    for add in history.clientEntries where add.kind == .invoke && add.function == "add" {
      switch history.span(at: add.index).outcome {
      case .ok: sum &+= add.value?.integer ?? 0
      case .fail: continue
      default: return nil
      }
    }
    return sum
  }
}

// MARK: - In words

extension ServiceCauses {
  private func tell(_ stale: [ServiceCalls.Call]) -> AnomalyExplanation {
    var account = AnomalyExplanation(causes: stale.isEmpty ? [] : [.oldAnswer])
    for call in stale.prefix(Self.limit) {
      guard let reply = call.reply, case .value(let value)? = call.answer else { continue }
      let message = trace.recording.messages[reply]
      let answer = value.map { "with \($0.excerpt)" } ?? "with \"key does not exist\""
      var sentence =
        """
        \(call.key.service) answered \(call.node)'s read of \(call.key.name) at \(message.sent.seconds) \
        (message \(message.id)) \(answer). That is a stale read, which \
        \(Self.kind(of: call.key.service)) allows
        """
      account.messages.append(message.id)
      if let newest = lastVersion(for: call) {
        let write = trace.recording.messages[store.calls[newest.call].request]
        sentence +=
          """
          . The latest value was \(newest.value.excerpt), written by \(write.source) at \
          \(write.sent.seconds) (message \(write.id))
          """
        account.messages.append(write.id)
      }
      account.sentences.append(sentence + ".")
      account.headline =
        account.headline
          ?? """
          \(call.node) answered after \(call.key.service) had given it a stale value of \
          \(call.key.name) (message \(message.id)). \(call.key.service) is \
          \(Self.kind(of: call.key.service)), so it can return stale values.
          """
    }
    if let call = stale.first, call.key.service == "seq-kv" {
      let advice: String = "To read the latest value, have \(call.node) write a new value before the read."
      // A sweep prints only the headline.
      account.sentences.append(advice)
      account.headline = account.headline.map { "\($0) \(advice)" }
    }
    return account
  }

  /// Adds that a service refused a compare-and-set of the node during an operation, if the node then tried again.
  func tellRetries(during operation: Int, to account: inout AnomalyExplanation) {
    guard let exchange = trace.exchange(of: operation), let answer = exchange.answer,
      !["read", "poll"].contains(history[operation].function)
    else { return }
    let swaps = store.calls(callsOfNode[exchange.node] ?? [], during: exchange.invocation..<answer, of: trace)
      .map { store.calls[$0] }.filter { $0.type == "cas" }
    guard let last = swaps.last, case .done? = last.answer,
      let refused = swaps.first(where: { if case .refused? = $0.answer { $0.key == last.key } else { false } }
      )
    else { return }
    let (first, second) = (
      trace.recording.messages[refused.request].id, trace.recording.messages[last.request].id
    )
    account.sentences.append(
      """
      During operation \(operation), \(last.key.service) rejected \(last.node)'s compare-and-set of \
      \(last.key.name) (message \(first)) and accepted a retry (message \(second)).
      """
    )
    account.messages += [first, second]
  }

  private static func kind(of service: String) -> String {
    service == "seq-kv" ? "a sequentially consistent store" : "an eventually consistent store"
  }

  private func tellUpdates(to account: inout AnomalyExplanation) {
    if let first = updates.sentences.first {
      account.causes.append(.lostUpdate)
      account.headline =
        "Nodes read a key and write it back without a compare-and-set, so updates are lost. \(first)"
    }
    account.sentences += updates.sentences
    account.messages += updates.messages
  }

  private func tell(_ ignored: [IgnoredRefusal], to account: inout AnomalyExplanation) {
    if !ignored.isEmpty { account.causes.append(.ignoredRefusal) }
    for refusal in ignored.prefix(Self.limit) {
      let call = store.calls[refusal.call]
      let message = trace.recording.messages[call.request]
      account.sentences.append(
        """
        \(call.key.service) rejected \(call.node)'s compare-and-set of \(call.key.name) from \
        \(call.from?.excerpt ?? "nothing") to \(call.value?.excerpt ?? "nothing") at \
        \(message.sent.seconds) (message \(message.id)). \(call.node) still acknowledged the add \
        (operation \(refusal.add)).
        """
      )
      account.messages.append(message.id)
      account.headline =
        account.headline
        ?? account.sentences.last.map {
          "An add was acknowledged after its compare-and-set had failed. \($0)"
        }
    }
    let rest = ignored.count - Self.limit
    if rest > 0 {
      account.sentences.append(
        "\(rest.counted("more add")) \(rest == 1 ? "was" : "were") lost in the same way.")
    }
  }
}

extension ServiceCalls.Answer {
  /// The integer that was read, 0 for a key that did not exist; nil for other answers.
  fileprivate var integer: Int? {
    guard case .value(let value) = self else { return nil }
    return value.map(\.integer) ?? 0
  }
}

extension RawJSON {
  /// Whether this is the value, or an array with it at any depth.
  fileprivate func holds(_ value: RawJSON) -> Bool {
    let value = value.decoded()
    func isIn(_ json: JSONValue) -> Bool {
      if json == value { return true }
      guard case .array(let elements) = json else { return false }
      return elements.contains(where: isIn)
    }
    return isIn(decoded())
  }
}
