import EddyEventLoop
import EddyProcess

/// Finds a stored run by what a person calls it.
public enum RunName {
  /// The path of the run's directory.
  ///
  /// `name` is a path of a run's directory, the name of one in the store, such as `20261123T011500.123+0000` or
  /// `broadcast/latest`, or a workload, for its latest run. `latest` is the latest run of the store. A directory
  /// counts as a run if it has options, a history or results. The path of a run's page stands for the run.
  ///
  /// - Complexity: O(number of workloads in the store).
  public static func directory(of name: String, in store: String) throws(StoredRunError) -> String {
    let page = "/index.html"
    let run = name.hasSuffix(page) ? String(name.dropLast(page.count)) : name
    let plain = run.hasSuffix("/") && run.count > 1 ? String(run.dropLast()) : run
    guard !plain.isEmpty else { throw StoredRunError("the name of a run must not be empty") }
    // A store or a workload's directory stands for its latest run.
    var candidates = [plain, "\(plain)/latest", "\(store)/\(plain)", "\(store)/\(plain)/latest"]
    if let found = candidates.first(where: isRun) { return found }
    let workloads = (try? FileSystem.entries(of: store)) ?? []
    candidates = workloads.map { "\(store)/\($0)/\(plain)" }
    if let found = candidates.first(where: isRun) { return found }
    let named: [String] = workloads.filter { isRun("\(store)/\($0)/latest") }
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

  private static func isRun(_ path: String) -> Bool {
    files.contains { StoredFile("\(path)/\($0)") != nil }
  }

  private static let files = ["options.json", "history.jsonl", "results.json", "history.edn", "results.edn"]
}
