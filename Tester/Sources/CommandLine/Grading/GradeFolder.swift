import EddyEngine
import EddyEventLoop
import EddyHistory
import EddyProcess
import EddyReport
import EddyStore
import EddySweeps
import EddyWire

/// The folder with the results of `eddy grade`. Its tables have the latest grade of each submission that was ever graded
/// into it.
struct GradeFolder {
  /// The files beside the folders of the submissions.
  static let files = ["index.html", "grades.json", "grades.csv", "junit.xml", "summary.md"]

  let path: String

  /// Rejects a directory that cannot be written to or has other files of these names, before the runs that take hours.
  func checkWritable(for submissions: [Submission]) throws {
    var formats: [(String, OutputFormat)] = [
      ("index.html", .page), ("junit.xml", .junit), ("summary.md", .gradeSummary),
      ("grades.csv", .gradeTable),
    ]
    for name in submissions.map(\.name) {
      if FileSystem.info(of: "\(path)/\(name)")?.isDirectory == false {
        throw FileProblem(
          "--output: \(path)/\(name) is not a directory. Choose another path, or remove the file.")
      }
      formats += [("\(name)/grade.html", .page), ("\(name)/results.json", .gradescope)]
    }
    for (name, format) in formats {
      try format.checkReplaceable("\(path)/\(name)", flag: "--output")
    }
    let probe = "\(path)/.writable"
    do throws(Errno) {
      try FileSystem.makeDirectories(path)
      try FileSystem.replace(probe, with: "")
      try FileSystem.remove(probe)
    } catch {
      throw FileProblem("--output: cannot write to \(path): \(error)")
    }
  }

  /// The grades that the folder has.
  func read() throws -> [Grade] {
    let file = "\(path)/grades.json"
    func problem(_ reason: String) -> FileProblem {
      FileProblem("\(file): \(reason). Remove the file, or choose another directory with --output")
    }
    guard (try? FileSystem.length(of: file)) != nil else { return [] }
    let json: JSONValue
    do {
      json = try JSONValue(parsing: String(decoding: FileSystem.contents(of: file), as: UTF8.self))
    } catch {
      throw problem("\(error)")
    }
    guard case .array(let submissions)? = json["submissions"] else {
      throw problem("the field \"submissions\" is missing or is not an array")
    }
    return try submissions.enumerated().map { index, json in
      guard let grade = Grade(json) else { throw problem("submission \(index + 1) is not a valid grade") }
      return grade
    }
  }

  /// Writes new grades in place of those of the same names, and keeps all others. Returns those that it has kept.
  func add(_ new: [Grade], title: String) throws -> [Grade] {
    // Read now: others may have been graded meanwhile.
    var grades = try read()
    for index in grades.indices { grades[index].isOfOtherPlan = !new.allSatisfy(grades[index].hasPlan) }
    let kept = grades.filter { grade in !new.contains { $0.submission == grade.submission } }
    for grade in new {
      if let index = grades.firstIndex(where: { $0.submission == grade.submission }) {
        grades[index] = grade
      } else {
        grades.append(grade)
      }
      try write(GradeReport(grade, title: title).html, to: "grade.html", in: "\(path)/\(grade.submission)")
      try write(grade.gradescope(title: title), to: "results.json", in: "\(path)/\(grade.submission)")
    }
    let json: JSONValue = ["plan": .string(title), "submissions": .array(grades.map { .object($0.json) })]
    try write(json.description + "\n", to: "grades.json", in: path)
    try write(grades.csv, to: "grades.csv", in: path)
    try write(grades.junit, to: "junit.xml", in: path)
    try write(grades.markdown, to: "summary.md", in: path)
    try write(GradeReport.overview(grades, title: title), to: "index.html", in: path)
    return kept
  }

  /// Whether a submission has the files of a finished grade.
  func hasFeedback(for name: String) -> Bool {
    let page = "\(path)/\(name)/grade.html"
    return FileSystem.info(of: page) != nil && FileSystem.info(of: "\(path)/\(name)/results.json") != nil
  }

  /// Writes the points so far, so that a submission has a `results.json` however this process ends.
  ///
  /// Ignores a file that it cannot or must not write: ``checkWritable(for:)`` and ``add(_:title:)`` report that.
  func writeUnfinished(_ grade: Grade, title: String, error: String? = nil) {
    let directory = "\(path)/\(grade.submission)"
    guard OutputFormat.gradescope.mayReplace("\(directory)/results.json") else { return }
    try? write(grade.gradescope(title: title, error: error), to: "results.json", in: directory)
  }

  private func write(_ text: String, to name: String, in folder: String) throws {
    do throws(Errno) {
      try FileSystem.makeDirectories(folder)
      try FileSystem.replace("\(folder)/\(name)", with: text.masked)
    } catch {
      throw FileProblem("cannot write \(folder)/\(name): \(error)")
    }
  }
}
