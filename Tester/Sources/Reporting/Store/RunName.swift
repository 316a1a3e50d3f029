package import EddyEventLoop
import EddyHistory
import EddyProcess
import EddyWire

/// Finds a stored run by what a person calls it.
package enum RunName {
  /// The path of the run's directory.
  ///
  /// `name` is a path of a run's directory, the name of one in the store, such as `20261123T011500.123+0000` or
  /// `broadcast/latest`, or a workload, for its latest run. `latest` is the latest run of the store. A directory
  /// counts as a run if it has options, a history or results. The path of a run's page stands for the run.
  ///
  /// - Complexity: O(number of workloads in the store). Without the links `latest`, O(n log n) in its runs.
  package static func directory(of name: String, in store: String) throws(StoredRunError) -> String {
    let page = "/index.html"
    let run = name.hasSuffix(page) ? String(name.dropLast(page.count)) : name
    let plain = run.hasSuffix("/") && run.count > 1 ? String(run.dropLast()) : run
    guard !plain.isEmpty else { throw StoredRunError("the name of a run must not be empty") }
    // A store or a workload's directory stands for its latest run.
    var candidates: [String] = [plain, "\(plain)/latest", "\(store)/\(plain)", "\(store)/\(plain)/latest"]
    let workloads: [String] = (try? FileSystem.entries(of: store)) ?? []
    candidates += workloads.map { "\(store)/\($0)/\(plain)" }
    // The working directory may be a store too.
    if plain == "latest" { candidates.append("./latest") }
    for candidate in candidates {
      if let found = resolve(candidate) { return found }
    }
    let named: [String] = workloads.filter { resolve("\(store)/\($0)/latest") != nil }
    var advice = "Specify a run directory, or a run name such as 20261123T011500.123+0000"
    if !named.isEmpty {
      advice += ", or one of these workloads: " + named.joined(separator: ", ")
    } else if workloads.allSatisfy({ $0 == "sweeps" }) {
      advice =
        "\(store) contains no runs\(workloads.isEmpty ? "" : ", because a sweep stores none that pass"). "
        + "Start a run with 'eddy simulate' or 'eddy test', or choose another results directory with --store"
    }
    throw StoredRunError(
      "cannot find the run \(name), either as a path or in the results directory \(store). \(advice)")
  }

  /// The path of a link to the report of the last sweep. The next run removes it.
  package static func latestSweep(in store: String) -> String { "\(store)/sweeps/latest" }

  static let latestPageName: String = ".latest-page"

  /// The path of a link to the page that `eddy open` opens.
  package static func latestPage(in store: String) -> String { "\(store)/\(latestPageName)" }

  /// The link stays valid if the store is moved. Without it, `eddy open` falls back to the latest run.
  package static func setLatestPage(_ path: String, in store: String) {
    guard let root = Paths.real(store), let directory = Paths.real(Paths.folder(of: path)),
      let name = path.pathNames.last
    else { return }
    let whole: String = "\(directory)/\(name)"
    let target: String = whole.hasPrefix(root + "/") ? String(whole.dropFirst(root.count + 1)) : whole
    guard FileStatus(latestPage(in: store))?.kind ?? .symbolicLink == .symbolicLink else { return }
    try? FileSystem.link(latestPage(in: store), to: target)
  }

  /// Points a link to a run or to a sweep's report, or removes it. Leaves a file or a link of the user alone.
  package static func setLink(_ path: String, to target: String?) throws(Errno) {
    if let status = FileStatus(path) {
      // An archive may replace a link with a file that has its target.
      let bytes: [UInt8] = status.isRegular ? (try? FileSystem.bytes(of: path, limit: 4_096)) ?? [] : []
      let old: String = (try? FileSystem.targetOfLink(path)) ?? String(decoding: bytes, as: UTF8.self)
      guard let name = old.pathNames.last, CalendarTime.isName(String(name.prefix(24))), !old.contains("\n")
      else { return }
    }
    if let target { try FileSystem.link(path, to: target) } else { try? FileSystem.remove(path) }
  }

  /// The run at a path. An archive may drop or break the link `latest`, or replace it with a file or a copy, and it does not keep
  /// modification times. So without the link, the names of the runs decide.
  private static func resolve(_ path: String) -> String? {
    let own: String? = isRun(path) ? path : nil
    guard path.hasSuffix("/latest"), own == nil || FileStatus(path)?.isDirectory == true else { return own }
    let parent = String(path.dropLast("/latest".count))
    let names: [String] = ((try? FileSystem.entries(of: parent)) ?? []).filter(CalendarTime.isName)
    let runs: [[String]] = names.isEmpty ? StoreIndex.runs(in: parent) : names.reversed().map { [$0] }
    for run in runs {
      let directory: String = parent + "/" + run.joined(separator: "/")
      // The output of `eddy check` never becomes the latest run.
      let options: JSONValue? = try? StoredFile("\(directory)/options.json")?.json()
      if isRun(directory), options?["checked"]?.text == nil { return directory }
    }
    return own
  }

  private static func isRun(_ path: String) -> Bool {
    files.contains { StoredFile("\(path)/\($0)") != nil }
  }

  private static let files = ["options.json", "history.jsonl", "results.json", "history.edn", "results.edn"]
}
