import EddyHistory
import EddyProcess
import EddyRunner

/// The shell command that builds a submission before its runs.
package struct BuildCommand {
  /// The number of lines that the feedback quotes from each end of a long output.
  private static let quotedLineCount = 25

  package let text: String
  /// In seconds.
  package let time: Double

  package init(_ text: String, time: Double) {
    self.text = text
    self.time = time
  }

  /// - Parameters:
  ///   - submission: The directory to run in, or a file in it. Empty for the working directory.
  ///   - variables: See ``Job/Bounds/variables``. They may confine the build.
  ///   - failed: Receives the feedback if the build fails.
  package func job(for submission: String, variables: [String: String?], failed: @escaping (String) -> Void)
    -> Job
  {
    let path = submission.hasPrefix("/") ? submission : "./" + submission
    let directory =
      FileSystem.info(of: path)?.isDirectory == false
      ? String(path[..<(path.lastIndex(of: "/") ?? path.endIndex)]) + "/" : path
    var bounds = Job.Bounds()
    (bounds.time, bounds.variables) = (time, variables)
    // The shell changes the directory, so that a missing one fails only this submission.
    let words: [String] = [
      "-c", #"cd "$1" && exec /bin/sh -c "$2""#, "sh", Paths.real(directory) ?? directory, text,
    ]
    let isConfined: Bool = variables[Confinement.variable].flatMap(\.self) != nil
    return Job(
      isConfined
        ? .program("/proc/self/exe", [Confinement.word, "/bin/sh"] + words) : .program("/bin/sh", words),
      bounds: bounds,
      reported: { _ in },
      ended: { end in
        if !end.wasCanceled, end.excess != nil || end.exit != .code(0) { failed(feedback(on: end)) }
      })
  }

  private func feedback(on end: Job.End) -> String {
    var reason = "failed (\(end.exit))"
    if end.excess != nil { reason = "used too much memory or disk space, or too many processes" }
    if end.isTimedOut { reason = "was stopped after \(time.shortest) s" }
    var lines: [String] = end.lines.map { $0.shortened(to: 300) }
    let count = Self.quotedLineCount
    if lines.count > 2 * count { lines.replaceSubrange(count..<lines.count - count, with: ["…"]) }
    return "The build command \(reason): \(text)".quoting(lines)
  }
}
