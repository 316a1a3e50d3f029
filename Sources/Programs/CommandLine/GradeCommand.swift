import ArgumentParser
import EddyEventLoop
import EddyHistory
import EddyProcess
import EddyReport
import EddyRun
import EddyStore
import EddyTiming
import EddyWire

/// Runs the challenges of a plan with each submission, and counts points.
struct GradeCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "grade",
    abstract: "Grades programs by a plan: challenges, seeds, limits, points.",
    discussion: """
      The runs are in virtual time, so that a submission gets the same points each time. docs/grading.md \
      describes the plan.

        eddy grade plan.json --bin ./node.py
        eddy grade plan.json --bin '{submission}/node.py' submissions/*
        eddy grade plan.json --bin ./reference.py --bin n0,n1=./node.py

      The exit code is 0 if every submission has all points, or as many as the plan asks for, and 1 if not.
      """)

  @Argument(help: "The plan, a file in JSON.", transform: FlagValue.path)
  var plan: String

  @Argument(
    help: ArgumentHelp(
      """
      The submissions, each a path that takes the place of {submission} in --bin and in the program's arguments. These \
      follow after --.
      """, valueName: "submissions"))
  var positionals: [String] = []

  @Option(
    help: ArgumentHelp(
      """
      The program of the nodes, as in 'eddy simulate'. {submission} stands for the submission, {workload} for the \
      challenge's workload.
      """, valueName: "path"))
  var bin: [String]

  @Option(
    help: ArgumentHelp("Where the results go (default: grades).", valueName: "directory"),
    transform: FlagValue.path)
  var output = "grades"

  @Flag(help: "Run in real time, one run after the other.")
  var realTime = false

  /// The program's arguments. The parser allows only one list of positional arguments.
  private var arguments: [String] { Array(ThisProgram.arguments.drop { $0 != "--" }.dropFirst()) }
  private var submissions: [String] { positionals.dropLast(arguments.count) }

  func validate() throws {
    let usesName = (bin + arguments).contains { $0.contains(Self.submissionWord) }
    if usesName, submissions.isEmpty {
      throw ValidationError("name the submissions that {submission} stands for")
    }
    if !usesName, submissions.count > 1 {
      throw ValidationError("--bin is the same for all submissions; say where {submission} stands in it")
    }
    let names = names
    if let double = names.first(where: { name in names.count { $0 == name } > 1 }) {
      throw ValidationError("two submissions are named \(double)")
    }
  }

  private static let submissionWord = "{submission}"

  /// The submissions' names: the last part of each path that differs, so that `alice/src` and `bob/src` are told apart.
  private var names: [String] {
    guard !submissions.isEmpty else { return ["submission"] }
    let parts = submissions.map { $0.split(separator: "/").filter { $0 != "." && $0 != ".." } }
    let shared = parts.map { Array($0.reversed()) }.reduce(parts.first.map { Array($0.reversed()) } ?? []) {
      a, b in
      zip(a, b).prefix { $0 == $1 }.map(\.0)
    }.count
    return parts.map { part in
      String(part.dropLast(submissions.count > 1 ? shared : 0).last ?? part.last ?? "submission")
    }
  }

  func run() throws {
    let console = Console()
    let plan = try readPlan()
    if !realTime { try ProgramSimulator.checkMachine(alternative: "With --real-time, this command") }
    try checkOutput()
    let paths = submissions.isEmpty ? [""] : submissions
    let runs = zip(names, paths).flatMap { name, path in
      plan.tasks.flatMap { task in
        task.seeds.map { GradedRun(name: name, path: path, task: task, seed: $0) }
      }
    }
    let results = try carryOut(runs, within: plan.bounds, console)
    let grades = names.map { name in
      Grade(submission: name, runs: runs.indices.filter { runs[$0].name == name }.compactMap { results[$0] })
    }
    try write(grades, plan)
    console.report(String(grades.markdown.dropLast()))
    console.report("Results: \(output)/index.html, grades.json, junit.xml, summary.md")
    if !grades.allSatisfy({ $0.points >= plan.pass ?? $0.possible }) { throw ExitCode(1) }
  }

  /// Carries out the runs, several at a time in virtual time. Returns their results by index.
  private func carryOut(_ runs: [GradedRun], within bounds: Job.Bounds, _ console: Console) throws -> [Int:
    Grade.Run]
  {
    var (waiting, results) = (runs.indices, [Int: Grade.Run]())
    let queue = try JobQueue(atOnce: realTime ? 1 : System.processorCount) { _ in
      console.show("\(results.count) of \(runs.count) runs")
      guard let index = waiting.popFirst() else { return nil }
      var run = runs[index]
      let arguments = words(for: run)
      return Job(
        arguments: arguments, bounds: bounds, reported: { run.receipt = RunReceipt($0) ?? run.receipt },
        ended: {
          let result = run.judge($0, arguments: arguments)
          results[index] = result
          console.print(
            "\(run.name), \(result.challenge), seed \(result.seed): \(result.problem == nil ? "passed" : "failed")"
          )
        })
    }
    defer { console.clear() }
    if let signal = try queue.run() { throw ExitCode(interruptedBy: signal) }
    return results
  }

  /// Refuses a folder that cannot be written to, before the runs that take hours.
  private func checkOutput() throws {
    let probe = "\(output)/.writable"
    do throws(Errno) {
      try FileSystem.makeDirectories(output)
      try FileSystem.replace(probe, with: "")
      try FileSystem.remove(probe)
    } catch {
      throw FileProblem("--output: \(output) cannot be written to: \(error)")
    }
  }

  private func readPlan() throws -> GradePlan {
    do {
      return try GradePlan(String(decoding: FileSystem.contents(of: plan, limit: 1 << 20), as: UTF8.self))
    } catch {
      throw FileProblem("\(plan): \(error)")
    }
  }

  /// The arguments of the run of a job.
  private func words(for job: GradedRun) -> [String] {
    func filled(_ text: String) -> String {
      text.replacing(Self.submissionWord, with: job.path).replacing("{workload}", with: job.task.workload)
    }
    let run = realTime ? ["test"] + job.task.flags : ["simulate"] + job.task.simulationFlags
    return run + ["--seed", "\(job.seed)", "--quiet"]
      + bin.flatMap { ["--bin", filled($0)] } + ["--store", "\(output)/\(job.name)"]
      + (arguments.isEmpty ? [] : ["--"] + arguments.map(filled))
  }

  private func write(_ grades: [Grade], _ plan: GradePlan) throws {
    let json: JSONObject = [
      "plan": .string(plan.name), "submissions": .array(grades.map { .object($0.json) }),
    ]
    var files = [
      ("grades.json", JSONValue.object(json).description + "\n"), ("junit.xml", grades.junit),
      ("summary.md", grades.markdown), ("index.html", GradePage.overview(grades, title: plan.name)),
    ]
    for grade in grades {
      files.append(("\(grade.submission)/grade.html", GradePage(grade, title: plan.name).html))
    }
    for (name, text) in files {
      let path = "\(output)/\(name)"
      do throws(Errno) {
        try FileSystem.makeDirectories(String(path.dropLast(path.split(separator: "/").last?.count ?? 0)))
        try FileSystem.replace(path, with: text)
      } catch {
        throw FileProblem("\(path) could not be written: \(error)")
      }
    }
  }
}
