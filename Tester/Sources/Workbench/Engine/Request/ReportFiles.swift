package import EddyCheckers
import EddyEventLoop
import EddyNode
import EddyProcess
package import EddyReport
import EddyRun
import EddyStore
import EddySweeps
package import EddyText

/// The reports that other tools read.
package struct ReportFiles {
  /// The flags that name them.
  static let flags: [String] = ["--junit", "--sarif"]

  private(set) var junit: String?
  private(set) var sarif: String?

  package init(junit: String? = nil, sarif: String? = nil) {
    self.junit = junit
    self.sarif = sarif
  }

  private var paths: [String] { [junit, sarif].compactMap(\.self) }

  /// The files without the streams, such as pipes, which take only one copy of a report.
  var replaceable: ReportFiles {
    var files: ReportFiles = self
    if let junit, !Self.isReplaceable(junit) { files.junit = nil }
    if let sarif, !Self.isReplaceable(sarif) { files.sarif = nil }
    return files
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
  /// - Parameters:
  ///   - arguments: Those of `eddy`.
  ///   - others: The files that the command needs for something else.
  package func prepare(for arguments: [String], sparing others: [String] = [], _ observer: any TestObserver)
    throws
  {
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
    replaceable.write(
      withoutVerdict: "The command was stopped before it had a verdict.", of: arguments, observer)
  }

  /// Writes the files of a command that has checked nothing.
  package func write(withoutVerdict reason: String, of arguments: [String], _ observer: any TestObserver) {
    write([Self.table(of: arguments, withoutVerdict: reason)], observer)
  }

  private static func table(of arguments: [String], withoutVerdict reason: String) -> CheckTable {
    var table = CheckTable()
    table.title = ThisProgram.command(arguments)
    table.arguments = arguments
    table.doubt = reason
    return table
  }

  /// Writes the files, and reports an error such as a full disk.
  package func write(_ tables: [CheckTable], _ observer: any TestObserver) {
    if let junit { Self.write(tables, as: .junit, to: junit, observer) }
    if let sarif { Self.write(tables, as: .sarif, to: sarif, observer) }
  }

  private static func write(
    _ tables: [CheckTable], as format: OutputFormat, to path: String, _ observer: any TestObserver
  ) {
    var tables = tables
    for index in tables.indices { tables[index].fallbackFile = tables[index].fallbackFile ?? path }
    let log = SARIFLog(version: EddyVersion.current, quote: { $0.shellQuoted }, locate: pathInRepository)
    let text = format == .junit ? tables.junit : log.text(of: tables)
    do throws(Errno) { try FileSystem.open(path, for: .replace).writeMasked(text) } catch {
      observer.print(UnwrittenFiles.error(.reportNotWritten, "cannot write \(path): \(error)"))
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
  package static func replaceEarlierReports(
    in arguments: [String], because error: String, _ observer: any TestObserver
  ) {
    let table: CheckTable = table(of: arguments, withoutVerdict: error)
    let words = arguments.prefix { $0 != "--" }
    for (flag, format) in [("--junit", OutputFormat.junit), ("--sarif", .sarif)] {
      let separate = zip(words, words.dropFirst()).filter { $0.0 == flag }.map(\.1)
      let joined = words.filter { $0.hasPrefix(flag + "=") }.map { String($0.dropFirst(flag.count + 1)) }
      for path in separate + joined where isReplaceable(path) {
        if format.mayReplace(path), FileSystem.info(of: path)?.size != 0 {
          write([table], as: format, to: path, observer)
        }
      }
    }
  }

  /// Writes the files of one run.
  package func write(
    _ verdict: RunVerdict, causes: [FailureExplanation], warnings: [Diagnostic], notes: [Diagnostic] = [],
    seed: UInt64, command: ReplayCommandLine, _ observer: any TestObserver
  ) {
    guard !paths.isEmpty else { return }
    var table: CheckTable = verdict.table(seed: seed, command: command.line, causes: causes)
    table.arguments = command.words
    table.warnings = (warnings + notes.map { Diagnostic.note(.remark, $0.text) }).map(\.line)
    write([table], observer)
  }
}
