import ArgumentParser
import EddyEngine

/// The flags of the commands that run a stored run again.
struct ReplayFlags: ParsableArguments {
  @OptionGroup var source: StoredRunFlags

  @Option(
    name: [.customShort("C"), .long],
    help: ArgumentHelp(
      """
      The project's directory, in which the run was started. By default, Eddy tries the run's original working \
      directory, the directories above the run, and the current directory. If the run has moved, those above it come first.
      """, valueName: "directory"),
    transform: FlagValue.path)
  var directory: String?

  @Flag(name: [.short, .long], help: "Do not show progress.")
  var quiet = false

  func load() throws -> Replay {
    let (path, stored) = try source.load()
    return try Replay(stored, in: path, store: source.store)
  }

  /// Changes to the project's directory, and returns the request that runs the stored plan there.
  ///
  /// - Parameter extra: Further flags of `eddy simulate`.
  func request(for replay: Replay, adding extra: [String], _ console: Console) throws -> TestRequest {
    let (stored, isElsewhere) = try replay.enterProject(
      directory, isVerbose: extra.contains("--verbose"), console)
    let own: [String] = ["--store", isElsewhere ? replay.store : source.store] + (quiet ? ["--quiet"] : [])
    var request: TestRequest
    do {
      request = try SimulateCommand.parse(own + extra + stored).request(arguments: typedArguments)
    } catch {
      throw replay.rejection(because: SimulateCommand.message(for: error))
    }
    request.replay = replay
    return request
  }
}
