import ArgumentParser
import EddyEventLoop
import EddyProcess
import EddySimulation
import EddyStore

/// Opens the page of a stored run.
struct OpenCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "open",
    abstract: "Opens the page of a run in a browser.",
    discussion: """
      The browser is the command in the variable BROWSER, or else xdg-open if there is a display. Without either, prints \
      the path and how to see the page from another machine.

        eddy open                   the latest run
        eddy open broadcast         the latest run of a workload
        eddy open store/latest
      """)

  @Argument(
    help: ArgumentHelp("The run: its directory, its name in the store, or a workload.", valueName: "run"))
  var name = "latest"

  @Option(
    help: ArgumentHelp("The store that the run is in (default: store).", valueName: "directory"),
    transform: FlagValue.path)
  var store = "store"

  func run() throws {
    let directory = try RunName.directory(of: name, in: store)
    let page: String
    do throws(Errno) {
      page = try FileSystem.realPath("\(directory)/index.html")
    } catch {
      let hasHistory =
        StoredFile.history(in: directory).flatMap { try? FileSystem.length(of: $0.path) } ?? 0 > 0
      throw FileProblem(
        "\(directory) has no page: \(error). "
          + (hasHistory
            ? "'eddy check \(directory.shellQuoted)' writes one"
            : "It has no history either, from which one could be made: repeat the run"))
    }
    let console = Console()
    console.report("Page: \(page)")
    guard let command = Self.browser(System.environment) else { return console.report(Self.advice(page)) }
    do throws(Errno) {
      try System.execute("/usr/bin/env", command + [page])
    } catch {
      throw FileProblem("the browser could not be started: \(error)")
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
    let directory = page.split(separator: "/", omittingEmptySubsequences: false).dropLast().joined(
      separator: "/")
    return """
      There is no display here. To see the page from another machine, run on this one
        python3 -m http.server 8080 --bind 127.0.0.1 -d \(directory.shellQuoted)
      and on the other one, with this one's name in place of HOST,
        ssh -N -L 8080:127.0.0.1:8080 HOST
      and open http://localhost:8080/ there.
      """
  }
}
