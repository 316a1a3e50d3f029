import EddyEventLoop
import EddyHistory
import EddyProcess
import EddyReport
import EddyStore

/// The file of a sweep's HTML report. It is written when the seeds have run, and again with the causes and links.
struct SweepReportFile {
  private let store: String
  private let name: String
  private let summary: String
  private var links: [UInt64: String] = [:]
  /// The directories of the stored runs.
  private(set) var directories: [UInt64: String] = [:]

  init(store: String, seeds: ClosedRange<UInt64>, summary: String) {
    self.store = store
    self.summary = summary
    name = "\(CalendarTime(System.wallClockNow))-\(seeds.lowerBound)-\(seeds.upperBound).html"
  }

  /// Links a seed to the report of the run in a directory of the store.
  mutating func link(_ seed: UInt64, to directory: String) {
    let names = directory.pathNames.suffix(2).map { name in
      name.utf8.map { byte in
        let character = Character(Unicode.Scalar(byte))
        let isPlain =
          character.isASCII && (character.isLetter || character.isNumber || "+-._".contains(character))
        return isPlain ? String(character) : "%" + (byte < 16 ? "0" : "") + String(byte, radix: 16)
      }.joined()
    }
    directories[seed] = directory
    links[seed] = "../\(names.joined(separator: "/"))/index.html"
  }

  func write(_ report: SweepReport) -> ReportOutcome {
    var report = report
    report.summary = summary
    report.links = links
    let path = "\(store)/sweeps/\(name)"
    do throws(Errno) {
      try FileSystem.makeDirectories("\(store)/sweeps")
      ResultsDirectory.hideFromGit(store)
      try FileSystem.replace(path, with: report.html.masked, isSynchronized: false)
      try RunName.setLink(RunName.latestSweep(in: store), to: name)
      return .written(path)
    } catch {
      return .failed(
        UnwrittenFiles.error(.reportNotWritten, "cannot write the sweep report \(path): \(error)"))
    }
  }
}
