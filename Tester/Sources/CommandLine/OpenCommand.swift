import ArgumentParser
import EddyEngine
import EddyEventLoop
import EddyProcess
import EddySimulatedRuns
import EddyStore

/// Opens the HTML report of a stored run or of a sweep.
struct OpenCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "open",
    abstract: "Open the HTML report of a run or sweep in a browser.",
    discussion: """
      Uses $BROWSER, or xdg-open if there is a display. Without either, prints the report's path.

        eddy open                   the page that the last command printed
        eddy open broadcast         the latest run of a workload
        eddy open store/latest      the run in a directory
      """)

  @Argument(
    help: ArgumentHelp("The path or name of a stored run, or the path of a page.", valueName: "run"))
  var name: String?

  @Option(
    help: ArgumentHelp("The results directory. (default: store)", valueName: "directory"),
    transform: FlagValue.path)
  var store: String = ResultsDirectory.standard

  /// The absolute path of the page to open; nil if a run is meant.
  private var page: String? {
    guard let path = Paths.real(name ?? RunName.latestPage(in: store)) else { return nil }
    return path.hasSuffix(".html") ? path : nil
  }

  /// The page of the latest `eddy check` of a workload that has no runs.
  private var checkPage: String? {
    guard let name, !name.isEmpty, (try? RunName.directory(of: name, in: store)) == nil,
      let latest = try? FileSystem.entries(of: "\(store)/\(name)").max()
    else { return nil }
    return Paths.real("\(store)/\(name)/\(latest)/index.html")
  }

  private func runPage() throws -> String {
    let directory = try RunName.directory(of: name ?? "latest", in: store)
    do throws(Errno) {
      return try FileSystem.realPath("\(directory)/index.html")
    } catch {
      let hasHistory =
        StoredFile.history(in: directory).flatMap { try? FileSystem.length(of: $0.path) } ?? 0 > 0
      throw FileProblem(
        "\(directory) has no HTML report: \(error). "
          + (hasHistory
            ? "Run 'eddy check \(directory.shellQuoted)' to generate the report"
            : "The run has no history to generate a report from. Run the test again"))
    }
  }

  func run() throws {
    let page: String = try page ?? checkPage ?? runPage()
    let console = Console()
    console.report("Page: \(page)")
    guard let command = Self.browser(System.environment) else { return console.report(Self.advice(page)) }
    do throws(Errno) {
      try System.execute("/usr/bin/env", command + [page])
    } catch {
      throw FileProblem("cannot start the browser: \(error)")
    }
  }

  /// The words of the command that opens a page; nil if there is none.
  static func browser(_ environment: [String: String]) -> [String]? {
    // By convention several commands, separated by colons, are in order of preference.
    if let browser = environment["BROWSER"]?.split(separator: ":").first {
      let words = browser.split(separator: " ").map(String.init).filter { $0 != "%s" }
      if !words.isEmpty { return words }
    }
    let hasDisplay = ["DISPLAY", "WAYLAND_DISPLAY"].contains { environment[$0]?.isEmpty == false }
    let directories = environment["PATH"]?.split(separator: ":") ?? []
    let isInstalled = directories.contains { (try? FileSystem.checkExecutable("\($0)/xdg-open")) != nil }
    return hasDisplay && isInstalled ? ["xdg-open"] : nil
  }

  private static func advice(_ page: String) -> String {
    // The report of a sweep links to runs elsewhere in the store.
    let isRun: Bool = page.hasSuffix("/index.html")
    let directory: String = "/" + page.pathNames.dropLast(isRun ? 1 : 2).joined(separator: "/")
    let address: String = isRun ? "" : page.pathNames.suffix(2).joined(separator: "/")
    return """
      No browser is available. To view the report from another machine, run this command here:
        python3 -m http.server 8080 --bind 127.0.0.1 -d \(directory.shellQuoted)
      Then run this command on the other machine, replacing HOST with this machine's name:
        ssh -N -L 8080:127.0.0.1:8080 HOST
      Open http://localhost:8080/\(address) on the other machine.
      """
  }
}
