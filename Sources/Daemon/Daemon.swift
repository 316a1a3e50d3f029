import EddyEventLoop
public import EddyNode

/// Runs a node as a process: messages on standard input and output, the log on standard error, timers on
/// the kernel's monotonic clock, all in one thread.
///
///     @main struct Main {
///       static func main() { Daemon.run(Greeter()) }
///     }
///
/// **Output.** Only the node's messages reach standard output. What a handler prints goes to standard error.
///
/// **Shutdown.** At the end of input, at SIGTERM and at SIGINT the daemon calls the handler's `stop(on:)`. After a
/// signal it waits for `isReadyToExit(on:)`. It then writes all queued output and exits with 0, or with 1 if it got a
/// signal and `wouldLoseData(on:)` is true. It gives up three seconds after a signal, or at a second signal. Without a
/// signal, it waits for a slow reader of its output as long as that takes. It also exits with 0 when its output has no
/// reader any more. It logs the reason and exits with 1 when it cannot read its input or write its output.
///
/// **The disk.** With ``Options/storesData`` or ``Options/dataDirectory`` the node has a disk (`node.storage`). If it cannot be
/// opened, because another process uses it or its contents are damaged, the node answers `init` with an error
/// and the daemon exits with 1. It also exits with 1 if a later write or sync fails. If the disk is full,
/// only the sync fails.
///
/// **Backpressure.** While more than ``Options/outputHighWaterMark`` bytes of output are queued, the daemon
/// neither reads input nor fires timers. So memory stays bounded and no message is lost. With long messages the mark
/// is 16 times the longest, up to 256 MiB: nodes that write to each other must also read. Log lines can be
/// lost: while the log's reader is slow, new lines are dropped, and a later line says how many.
public enum Daemon {
  /// The configuration of a node's process, besides the handler.
  public struct Options: Sendable {
    /// The seed of the node's random numbers; nil for one from the kernel's entropy.
    public var seed: UInt64?

    /// The minimum level of lines that are logged.
    public var logLevel: LogLevel

    /// The maximum length of an input line, in bytes. Longer lines are dropped and logged.
    public var maximumLineLength: Int

    /// The number of bytes queued for standard output at which reading pauses.
    public var outputHighWaterMark: Int

    /// The directory of the node's disk (`node.storage`), which no other process may use at the same time. It is created
    /// with its parents if it does not exist. `{node}` in it is replaced by the node's name, for whoever starts all
    /// nodes with the same arguments, as Maelstrom does.
    public var dataDirectory: String?

    /// Whether a node without a ``dataDirectory`` uses the directory of its run, as `eddy-node` does. Under Maelstrom and
    /// Eddy, a restart finds the data there, and the next run starts empty. Other runners set `EDDY_DATA_DIR`. Without a
    /// runner, `node.storage` is nil.
    public var storesData: Bool

    /// `{node}`: stands for the node's name in ``dataDirectory``.
    package static let nodeWord = "{node}"

    /// 64 MiB.
    public static let defaultMaximumLineLength = LineSplitter.defaultMaximumLength

    /// 1 MiB.
    public static let defaultOutputHighWaterMark = BufferedOutput.defaultHighWaterMark

    /// Options, each with its default.
    public init(
      seed: UInt64? = nil, logLevel: LogLevel = .info,
      maximumLineLength: Int = Self.defaultMaximumLineLength,
      outputHighWaterMark: Int = Self.defaultOutputHighWaterMark, dataDirectory: String? = nil,
      storesData: Bool = false
    ) {
      self.seed = seed
      self.logLevel = logLevel
      self.maximumLineLength = maximumLineLength
      self.outputHighWaterMark = outputHighWaterMark
      self.dataDirectory = dataDirectory
      self.storesData = storesData
    }
  }

  /// Runs `handler` until the process ends.
  public static func run(_ handler: any Handler, options: Options = Options()) -> Never {
    System.exit(serve(handler, options) ? 0 : 1)
  }

  /// Returns whether the daemon has run without failure. A function of its own: when it returns, the driver
  /// has been released and the standard streams are restored, which exiting would not do.
  private static func serve(_ handler: any Handler, _ options: Options) -> Bool {
    do throws(Errno) {
      let driver = try NodeDriver(handler, options)
      return try driver.run()
    } catch {
      System.writeToStandardError("error - - cannot run: \(error)\n")
      return false
    }
  }
}

/// One of the three streams that a process inherits.
enum StandardStream: Int32 {
  case input, output, error

  /// Opens a duplicate of the stream, so that closing it leaves the original to messages of the runtime.
  /// A stream that the parent has closed becomes the null device.
  func open() throws(Errno) -> Descriptor {
    do {
      return try Descriptor(duplicating: rawValue)
    } catch .badDescriptor {
      return try .null()
    }
  }
}
