import EddyRecords

/// Limits on the memory and disk that the nodes of a run use. A run that exceeds one fails with an
/// explanation.
///
/// They are far above what nodes need that keep up with their messages. Without them, nodes that send or log
/// without end would fill the machine before the run is over.
package struct ResourceLimits: Sendable {
  /// The number of messages that nodes may send at one instant. With zero latency, nodes that answer each
  /// other for ever would otherwise keep a simulation's clock from advancing.
  package var messagesPerInstant = 200_000
  /// The messages in flight at a time. For comparison: a cluster of 25 nodes that gossips with 100 ms of
  /// latency has a few hundred.
  package var inFlight = NetworkLoad(messages: 500_000, bytes: 256 << 20)
  /// The total unread input of all nodes, in bytes. A paused node reads it when it resumes.
  package var unreadInput = 128 << 20
  /// The memory of a node's program, in bytes. Without a limit, one that grows without end takes the machine's.
  /// It is also the size of the simulated machine.
  package var nodeMemory = 8 << 30
  /// The CPU time for which a simulated thread may run without a system call. Beyond it, the run is not reproducible.
  package var computation: Duration = .seconds(15)
  /// The disk space that all log files together may take, in bytes. Of a node that logs more than its share, the
  /// beginning and the end are kept.
  package var logFiles = 512 << 20
  /// The same for the logs of a simulated run, which are in memory. At one instant a program
  /// may log a quarter of it.
  package var logsInMemory = 64 << 20
  /// The memory that the nodes' recorded states may take, in bytes. States beyond the limit are not recorded.
  package var statesInMemory = StateChain.defaultLimit
  /// The bytes of states that nodes may write for the recording before it must be earned: about 20 ms of work.
  package var statesWritten = 2 << 20
  /// The bytes of states that each step of a node adds to ``statesWritten``: less than a fifth of the time of a step.
  package var statesWrittenPerStep = 128

  /// The default limits; tests set lower ones.
  package init() {}
}
