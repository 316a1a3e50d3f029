import EddyHistory
import EddyRun
import EddyTiming

/// The signal with which a crash began, as the tracer has seen it.
struct FatalSignal {
  let site: CrashSite
  let time: Instant
  let log: OutputCollector.Position
}

/// Tells the run of a crash. The run has the node's log, so the report only says which lines came before the signal.
struct CrashReport {
  let site: CrashSite
  /// The time from the signal to the exit.
  let age: Duration
  /// What stands before the program's lines in the log.
  let label: String
  /// The numbers of the node's lines between the program's start and the signal, and since then.
  let lineCounts: (before: Int, after: Int)
  /// The lines that were written before the signal, but logged after it.
  let lateLines: [String]

  /// The site with its quote from the log of all nodes.
  func site(quoting log: [LogLine], of node: Int, at now: Instant) -> CrashSite {
    let time: Instant = now - age
    let own = log.reversed().lazy.filter { $0.node == node }.dropFirst(lineCounts.after).prefix(
      lineCounts.before)
    let lines: [LogLine] = Array(own).reversed() + lateLines.map { LogLine(time: time, node: node, text: $0) }
    let printed: [LogLine] = lines.compactMap {
      $0.text.hasPrefix(SideProgram.execLabel) ? nil : $0.removing(label: label)
    }
    var site: CrashSite = site
    site.output = CrashSite.excerpt(of: printed, beforeSignalAt: time)
    return site
  }
}

extension IPCMessage {
  init(_ report: CrashReport) {
    put(list: report.site.frames) { for text in [$1.function, $1.place] { $0.put(bytes: Array(text.utf8)) } }
    for text in [report.site.kind, report.label] { put(bytes: Array(text.utf8)) }
    put(report.age)
    put(report.lineCounts)
    put(list: report.lateLines) { $0.put(bytes: Array($1.utf8)) }
  }

  mutating func takeCrashReport() -> CrashReport? {
    let frames: [CrashSite.Frame] = takeList {
      CrashSite.Frame(function: $0.takeText(), place: $0.takeText())
    }
    guard let site = CrashSite(kind: takeText(), frames: frames) else { return nil }
    let label: String = takeText()
    return CrashReport(
      site: site, age: take(), label: label, lineCounts: take(), lateLines: takeList { $0.takeText() })
  }
}
