/// What the model must know about Go, so that a Maelstrom node pays no virtual time per message.
///
/// With one CPU, Go has one scheduler slot. A blocking read of standard input holds it, and the goroutine for the last
/// message waits until the runtime's monitor has slept once or twice. So a Go node sees two CPUs. Setting `GOMAXPROCS`
/// instead would reach nodes in all languages, whose memory addresses change with the environment.
enum GoRuntime {
  /// The size of the mask that Go passes to sched_getaffinity(2), in bytes. It tells Go from other runtimes.
  static let affinitySize: UInt64 = 8192
  /// The nanoseconds that an idle slot sleeps before it steals a goroutine. The model yields instead, as Go itself does on
  /// systems with coarse timers.
  static let stealDelay: Int = 3_000
  /// A delayed thread keeps its slot, so other goroutines need further slots to overtake it.
  static let cpusWithDelays: Int = 4
}
