import ArgumentParser
import EddyCheckers
import EddyEventLoop
import EddyNode
import EddyProcess
import EddyReport
import EddyRun
import EddyStore
import EddySweeps
import EddyText

/// The flags for files that other tools read.
struct ReportFlags: ParsableArguments {
  /// The flags that take a value.
  static let names = ["--junit", "--sarif"]

  @Option(
    help: ArgumentHelp(
      "Write a JUnit XML report.",
      valueName: "file"), transform: FlagValue.path)
  var junit: String?

  @Option(
    help: ArgumentHelp(
      "Write a SARIF report. It locates the assertions that failed or never passed.",
      valueName: "file"),
    transform: FlagValue.path)
  var sarif: String?

  private var paths: [String] { [junit, sarif].compactMap(\.self) }

  /// The flags without the streams, such as pipes, which take only one copy of a report.
  var replaceable: ReportFlags {
    var flags: ReportFlags = self
    if let junit, !Self.isReplaceable(junit) { flags.junit = nil }
    if let sarif, !Self.isReplaceable(sarif) { flags.sarif = nil }
    return flags
  }

  /// Whether a path leads to a regular file, and not through a descriptor as `/dev/stdout` does.
  private static func isReplaceable(_ path: String) -> Bool {
    guard FileSystem.info(of: path)?.isRegular == true, let directory = Paths.real(Paths.folder(of: path)),
      directory.path(below: "/proc") == nil
    else { return false }
    guard let target = try? FileSystem.targetOfLink(path) else { return true }
    return isReplaceable(target.isAbsolute ? target : "\(directory)/\(target)")
  }

  /// Replaces the files with a report of an unfinished run, before runs that may take hours. So one that cannot be written
  /// is rejected at once, and however the command ends, CI finds neither an earlier pass nor an empty file.
  ///
  /// - Parameter others: The files that the command needs for something else.
  func prepare(sparing others: [String] = []) throws {
    func real(_ path: String) -> String { (try? FileSystem.realPath(path)) ?? path }
    if let junit, !others.contains(junit) { try OutputFormat.junit.checkReplaceable(junit, flag: "--junit") }
    if let sarif, !others.contains(sarif) { try OutputFormat.sarif.checkReplaceable(sarif, flag: "--sarif") }
    var taken = others
    for path in paths {
      do throws(Errno) {
        if let end = path.lastIndex(of: "/"), end > path.startIndex {
          try FileSystem.makeDirectories(String(path[..<end]))
        }
        // Only a file that exists has a real path to compare.
        _ = try FileSystem.open(path, for: .append)
      } catch {
        throw FileProblem("cannot write \(path): \(error)")
      }
      guard !taken.map(real).contains(real(path)) else {
        throw FileProblem("\(path) is used twice. Each report needs a separate file.")
      }
      taken.append(path)
    }
    replaceable.write(withoutVerdict: "The command was stopped before it had a verdict.", Console())
  }

  /// Writes the files of a command that has checked nothing.
  func write(withoutVerdict reason: String, _ console: Console) {
    write([Self.table(of: ThisProgram.arguments, withoutVerdict: reason)], console)
  }

  private static func table(of arguments: [String], withoutVerdict reason: String) -> CheckTable {
    var table = CheckTable()
    table.title = ThisProgram.command(arguments)
    table.arguments = arguments
    table.doubt = reason
    return table
  }

  /// Writes the files, and reports an error such as a full disk.
  func write(_ tables: [CheckTable], _ console: Console) {
    if let junit { Self.write(tables, as: .junit, to: junit, console) }
    if let sarif { Self.write(tables, as: .sarif, to: sarif, console) }
  }

  private static func write(
    _ tables: [CheckTable], as format: OutputFormat, to path: String, _ console: Console
  ) {
    var tables = tables
    for index in tables.indices { tables[index].fallbackFile = tables[index].fallbackFile ?? path }
    let log = SARIFLog(version: EddyVersion.current, quote: { $0.shellQuoted }, locate: pathInRepository)
    let text = format == .junit ? tables.junit : log.text(of: tables)
    do throws(Errno) { try FileSystem.open(path, for: .replace).writeMasked(text) } catch {
      console.print(UnwrittenFiles.error(.reportNotWritten, "cannot write \(path): \(error)"))
    }
  }

  /// The path of a file relative to the root of the Git repository, or else to the working directory. Absolute for a file
  /// outside, and nil if there is no such file.
  private static func pathInRepository(_ file: String) -> String? {
    guard FileSystem.info(of: file)?.isRegular == true, let real = try? FileSystem.realPath(file),
      let directory = try? FileSystem.workingDirectory()
    else { return nil }
    let parts = directory.split(separator: "/")
    let ancestors = parts.indices.reversed().map { "/" + parts[...$0].joined(separator: "/") }
    let root = ancestors.first { FileSystem.info(of: $0 + "/.git") != nil } ?? directory
    return String(real.trimmingPrefix(root == "/" ? root : root + "/"))
  }

  /// Replaces the reports that a failed command line names with its error, so that CI does not show an earlier pass.
  ///
  /// It reads the arguments itself, because the parser may have rejected them.
  static func replaceEarlierReports(in arguments: [String], because error: String) {
    let table: CheckTable = table(of: arguments, withoutVerdict: error)
    let words = arguments.prefix { $0 != "--" }
    for (flag, format) in [("--junit", OutputFormat.junit), ("--sarif", .sarif)] {
      let separate = zip(words, words.dropFirst()).filter { $0.0 == flag }.map(\.1)
      let joined = words.filter { $0.hasPrefix(flag + "=") }.map { String($0.dropFirst(flag.count + 1)) }
      for path in separate + joined where isReplaceable(path) {
        if format.mayReplace(path), FileSystem.info(of: path)?.size != 0 {
          write([table], as: format, to: path, Console())
        }
      }
    }
  }

  /// Writes the files of one run.
  func write(
    _ verdict: RunVerdict, causes: [FailureExplanation], warnings: [Diagnostic], notes: [Diagnostic] = [],
    seed: UInt64, command: ReplayCommandLine, _ console: Console
  ) {
    guard !paths.isEmpty else { return }
    var table: CheckTable = verdict.table(seed: seed, command: command.line, causes: causes)
    table.arguments = command.words
    table.warnings = (warnings + notes.map { Diagnostic.note(.remark, $0.text) }).map(\.line)
    write([table], console)
  }
}

/// The flag that makes a sweep fail by what it has not seen.
struct CoverageFlags: ParsableArguments {
  static let name = "--require-seen"

  @Flag(
    help:
      "Fail if an assertion or a test command passed in none of the seeds."
  )
  var requireSeen = false
}
