import EddyTiming

/// Changes to the delivery of single messages: `--drop`, `--delay` and `--deliver`.
///
/// A message is identified by its number, which is the same in every run of a plan until the first change. A
/// change takes effect when the message would be delivered or lost, and draws no random numbers before. So until then
/// the run is the same as without it.
package struct MessageChanges: Sendable, Hashable {
  /// The numbers of messages that are not delivered.
  package var drops: Set<Int>
  /// The additional delay of each message, by its number.
  package var delays: [Int: Duration]
  /// The numbers of messages that neither a partition nor a random loss takes.
  package var deliveries: Set<Int> = []

  /// Creates changes; none by default.
  package init(drops: Set<Int> = [], delays: [Int: Duration] = [:]) {
    self.drops = drops
    self.delays = delays
  }
}
