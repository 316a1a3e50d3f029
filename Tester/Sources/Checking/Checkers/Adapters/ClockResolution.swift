import EddyHistory
import EddyText
import EddyTiming

/// How much of the order of different clients' operations a recorded history shows. A call that begins at the timestamp at
/// which another ends counts as concurrent with it, so a coarse clock hides stale reads.
struct ClockResolution {
  private var invocationCount: Int = 0
  /// The calls that began after another client's call had succeeded.
  private var orderedCount: Int = 0
  /// The calls that began at the timestamp at which another client's call succeeded.
  private var tiedCount: Int = 0
  /// Whether the history knows the order of some such calls, as a log with one writer does.
  private var isFinerThanClock: Bool = false

  init(of history: History) {
    guard !history.source.files.isEmpty else { return }
    let guessed: Set<Instant> = Set(LineAmbiguity.sameTime.entries(in: history).map(\.time))
    // Without timestamps, the order of the lines is exact, unless a call is one line.
    let first: Int? = history.indices.first { history.outline(of: $0).kind == .ok }
    let hasCalls: Bool =
      first.map { history.place(of: $0) == history.place(of: history.invocationIndex(of: $0)) } ?? false
    guard history.hasTimes || hasCalls || !guessed.isEmpty else { return }
    var earlier = Clients()
    var start: Int = 0
    while start < history.count {
      let time: Instant = history.outline(of: start).time
      let end: Int = history.indices[start...].first { history.outline(of: $0).time != time } ?? history.count
      var (all, before): (Clients, Clients) = (Clients(), Clients())
      for index in start..<end where history.outline(of: index).kind == .ok {
        all.add(history.process(of: index))
      }
      for index in start..<end where history.outline(of: index).isClient {
        let client: Operation.Process = history.process(of: index)
        if history.outline(of: index).kind == .ok, !guessed.contains(time) { before.add(client) }
        guard history.outline(of: index).kind == .invoke else { continue }
        invocationCount += 1
        if earlier.hasOther(than: client) || before.hasOther(than: client) { orderedCount += 1 }
        if all.hasOther(than: client) { tiedCount += 1 }
        if before.hasOther(than: client) { isFinerThanClock = true }
      }
      for client in [all.first, all.second] { if let client { earlier.add(client) } }
      start = end
    }
  }

  /// Why no stale read could have shown; nil if one could.
  var reasonForDoubt: String? {
    guard orderedCount == 0, tiedCount > 0 else { return nil }
    return "the clock is too coarse: by the timestamps, no operation began after another client's had ended, "
      + "so no stale read could show. Record times with more digits."
  }

  var note: Diagnostic? {
    guard !isFinerThanClock, 2 * tiedCount > invocationCount else { return nil }
    return Diagnostic.note(
      .coarseClock,
      "\(tiedCount.grouped) of \(invocationCount.counted("operation")) began at the timestamp at which another client's ended. "
        + "A stale read among those cannot show, so record times with more digits.", about: "clock")
  }
}

/// Up to two different clients.
private struct Clients {
  var first, second: Operation.Process?

  mutating func add(_ client: Operation.Process) {
    if first == nil { first = client } else if client != first { second = client }
  }

  func hasOther(than client: Operation.Process) -> Bool { second != nil || first != nil && first != client }
}
