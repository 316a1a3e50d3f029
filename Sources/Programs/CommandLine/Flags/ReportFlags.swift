import ArgumentParser
import EddyCheckers
import EddyEventLoop
import EddyNode
import EddyProcess
import EddyReport
import EddyRun
import EddySimulation

/// The flags for files that other tools read.
struct ReportFlags: ParsableArguments {
  /// The flags that take a value.
  static let names = ["--junit", "--sarif"]

  @Option(
    help: ArgumentHelp(
      "Write the verdict in JUnit's form: a case for each assertion, test command and service, and for the judge.",
      valueName: "file"), transform: FlagValue.path)
  var junit: String?

  @Option(
    help: ArgumentHelp(
      "Write what has failed or was never seen as SARIF, with its place in the code.", valueName: "file"),
    transform: FlagValue.path)
  var sarif: String?

  private var paths: [String] { [junit, sarif].compactMap(\.self) }

  /// Empties the files before runs that may take hours: one that cannot be written is refused, and none of an earlier
  /// day is taken for today's.
  ///
  /// - Parameter others: The files that the command needs for something else.
  func prepare(sparing others: [String] = []) throws {
    func real(_ path: String) -> String { (try? FileSystem.realPath(path)) ?? path }
    var taken = others
    for path in paths {
      guard !taken.map(real).contains(real(path)) else {
        throw FileProblem("\(path) is named twice; a report needs a file of its own")
      }
      do throws(Errno) {
        if let end = path.lastIndex(of: "/"), end > path.startIndex {
          try FileSystem.makeDirectories(String(path[..<end]))
        }
        _ = try FileSystem.open(path, for: .replace)
      } catch {
        throw FileProblem("\(path) cannot be written: \(error)")
      }
      taken.append(path)
    }
  }

  /// Writes the files. An error, such as a full disk, is reported and changes no exit code.
  func write(_ tables: [CheckTable], _ console: Console) {
    func write(_ text: @autoclosure () -> String, to path: String?) {
      guard let path else { return }
      do throws(Errno) { try FileSystem.open(path, for: .replace).writeAll(text()) } catch {
        console.print("\(path) is not complete: \(error)")
      }
    }
    write(tables.junit, to: junit)
    write(
      tables.sarif(version: EddyVersion.current, folder: (try? FileSystem.workingDirectory()) ?? ""),
      to: sarif)
  }

  /// Writes the files of one run.
  ///
  /// - Parameter failure: Why the run was aborted, and the node to blame; nil if it was not aborted.
  func write(
    _ results: Results?, failure: (reason: String, node: String?)? = nil, notes: [String] = [], seed: UInt64,
    command: String, _ console: Console
  ) {
    guard !paths.isEmpty else { return }
    var table = CheckTable()
    table.add(CheckTally.all(of: results, failure: failure), seed: seed, command: command)
    table.title = command
    table.doubt = failure == nil ? results?.reason : nil
    table.warnings = (results?.warnings ?? []).map { "Warning: \($0)" } + notes.map { "Note: \($0)" }
    write([table], console)
  }

  func write(_ outcome: SimulationOutcome, notes: [String], _ console: Console) {
    guard !paths.isEmpty else { return }
    write(
      outcome.results, failure: outcome.failure.map { ("\($0)", $0.node) }, notes: notes,
      seed: outcome.plan.options.seed,
      command: outcome.plan.command, console)
  }
}

/// The flag that makes a sweep fail by what it has not seen.
struct CoverageFlags: ParsableArguments {
  static let name = "--require-seen"

  @Flag(
    help:
      "Fail a range of seeds if an `always`, a `sometimes`, a `reachable` or a test command passed in none of them."
  )
  var requireSeen = false
}
