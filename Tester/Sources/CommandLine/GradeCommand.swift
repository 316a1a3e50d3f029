import ArgumentParser
import EddyEngine
import EddyEventLoop
import EddyHistory
import EddyProcess
import EddyProcessCluster
import EddyRaftLab
import EddyReport
import EddyRun
import EddyRunner
import EddyStore
import EddySweeps

/// Runs the challenges of a plan with each submission, and counts points.
struct GradeCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "grade",
    abstract: "Grade submissions against a grading plan.",
    discussion: """
      The grading plan lists the challenges or Raft steps to run, with their seeds, limits and points. Runs \
      use virtual time, so the machine's load does not affect a score. See docs/guides/grade-a-course.md \
      for the plan format.

        eddy grade plan.json --bin ./node.py
        eddy grade plan.json --bin '{submission}/node.py' submissions/*
        eddy grade plan.json --bin ./reference.py --bin n0,n1=./node.py

      The grade tables also include other submissions that you graded earlier into the same output \
      directory. Exits with code 0 if every submission on the command line earns full points (or the plan's \
      "pass" score), and with code 1 otherwise.
      """)

  @Argument(help: "The grading plan, a JSON file.", transform: FlagValue.path)
  var plan: String

  @Argument(
    help: ArgumentHelp(
      """
      The paths of the submissions to grade. Each replaces {submission} in --bin and in the program's \
      arguments, which follow --.
      """, valueName: "submissions"))
  var positionals: [String] = []

  @Option(
    help: ArgumentHelp(
      """
      The program that each node runs, as in 'eddy simulate'. {submission} is replaced with the submission's \
      path, and {workload} with the challenge's workload.
      """, valueName: "path"))
  var bin: [String]

  @Option(
    help: ArgumentHelp("The directory to write the grades to. (default: grades)", valueName: "directory"),
    transform: FlagValue.path)
  var output = "grades"

  @Flag(help: "Run in real time, one run at a time.")
  var realTime = false

  @Option(
    name: .shortAndLong, parsing: .unconditional,
    help: ArgumentHelp("The number of runs at a time. (default: the number of CPUs)", valueName: "number"),
    transform: FlagValue.positive)
  var jobs: Int?

  /// The program's arguments. The parser allows only one list of positional arguments.
  private var arguments: [String] { Array(typedArguments.drop { $0 != "--" }.dropFirst()) }
  private var submissions: [String] { positionals.dropLast(arguments.count) }

  private var namesSubmission: Bool { (bin + arguments).contains { $0.contains(Self.submissionWord) } }

  private func checkSubmissions() throws {
    if namesSubmission, submissions.isEmpty {
      throw ValidationError(
        "{submission} is used, but no submissions were specified. List their paths after the plan")
    }
    if !namesSubmission, submissions.count > 1 {
      throw ValidationError(
        """
        every submission would run the same program. Use {submission} in --bin, as in --bin \
        '{submission}/node.py'
        """
      )
    }
    var known: Set<String> = []
    if let double = submissions.first(where: { !known.insert($0).inserted }) {
      throw ValidationError("the submission \(double) is listed twice")
    }
  }

  private static let submissionWord: String = SubmissionSandbox.submissionWord

  private static let refusalWithoutNamespaces: String = """
    this machine does not let Eddy confine submissions, so they could read and change each other. Grade each in its own \
    container, or allow namespaces and overlayfs. 'eddy doctor' shows what is missing
    """

  func run() throws {
    let console = Console()
    let folder = GradeFolder(path: output)
    let stored = Result { try folder.read() }
    let known: [Grade] = (try? stored.get()) ?? []
    let earlier = known.map { Submission(name: $0.submission, path: $0.path ?? "") }
    let submissions = Submission.named(
      self.submissions.isEmpty ? [""] : self.submissions, after: earlier.filter { !$0.path.isEmpty },
      reserved: GradeFolder.files)
    let plan: GradePlan
    let isConfined: Bool = Confinement.isSupported
    do {
      plan = try checkedPlan()
      guard isConfined || submissions.count == 1 else { throw FileProblem(Self.refusalWithoutNamespaces) }
      _ = try stored.get()
      try folder.checkWritable(for: submissions)
    } catch {
      let text = "Not graded, because of an error in the grader's setup: \(error)"
      for submission in submissions where !folder.hasFeedback(for: submission.name) {
        folder.writeUnfinished(Grade(submission: submission.name, runs: []), title: "", error: text)
      }
      throw error
    }
    for warning in warnings(on: plan) { console.print(warning) }
    let queue = GradingQueue(
      plan: plan, jobCount: jobCount, console: console,
      progressed: { folder.writeUnfinished($0, title: plan.name) })
    let sandbox = SubmissionSandbox(
      NodeCommand(bins: bin, arguments: arguments), plan: plan, files: [self.plan, output],
      submissions: (submissions + earlier).map(\.path), isConfined: isConfined)
    if isConfined, plan.build != nil,
      let path = submissions.flatMap({ sandbox.filesBeside($0.path) }).first(where: { Paths.real($0) == nil })
    {
      throw FileProblem(
        "a build cannot create \(path), which is outside of its submission. Give each submission a directory")
    }
    let results = try queue.run(
      submissions.map { ($0.name, $0.path, setup(of: $0, within: plan.bounds, sandbox)) })
    let digest = plan.digest
    let grades = zip(submissions, results).map { submission, runs in
      Grade(
        submission: submission.name, runs: runs, path: Submission.place(of: submission.path),
        planDigest: digest)
    }
    console.report(String(grades.consoleText.dropLast()))
    let kept = try folder.add(grades, title: plan.name)
    if !kept.isEmpty {
      let others = kept.count(where: \.isOfOtherPlan)
      console.report(
        "The grade tables also include \(kept.count.counted("submission")) graded earlier"
          + (others == 0 ? "." : ", \(others) of them with a different plan."))
    }
    console.report("Results: \(output)/\(GradeFolder.files.joined(separator: ", "))")
    let name = grades.count == 1 ? grades[0].submission : "NAME"
    console.report("Feedback: \(output)/\(name)/grade.html, results.json (for Gradescope)")
    if !grades.allSatisfy({ $0.points >= plan.pass ?? $0.possible }) { throw ExitCode(.invalid) }
  }

  private func checkedPlan() throws -> GradePlan {
    try checkSubmissions()
    if realTime, jobs != nil { throw ValidationError("specify either --jobs or --real-time, not both") }
    let plan = try readPlan()
    if !realTime { try Runner.checkMachine(alternative: "with --real-time, this command") }
    if let path = plan.visible.first(where: { Paths.real($0) == nil }) {
      throw FileProblem("\(self.plan): \"visible\": \(path) does not exist")
    }
    for entry in plan.entries { try checkArguments(of: entry) }
    return plan
  }

  private var jobCount: Int { realTime ? 1 : jobs ?? System.processorCount }

  private func setup(of submission: Submission, within bounds: Job.Bounds, _ sandbox: SubmissionSandbox)
    -> GradingSetup
  {
    var setup = GradingSetup(
      program: NodeCommand(bins: bin, arguments: arguments).replacing(
        Self.submissionWord, with: submission.path),
      store: "\(output)/\(submission.name)", bounds: bounds, isRealTime: realTime, runTest: JobConsole.runTest
    )
    setup.bounds.variables = sandbox.variables(of: submission.path, forBuild: false)
    setup.buildVariables = sandbox.variables(of: submission.path, forBuild: true)
    return setup
  }

  private func warnings(on plan: GradePlan) -> [Diagnostic] {
    var warnings: [Diagnostic] = plan.warnings
    if plan.hasExampleSecret {
      warnings.append(
        .warning(
          .exampleSecret,
          "the plan has the example's \"secret\", so students can know the seeds. Replace the secret."))
    }
    if submissions.count > 1, let free = FileSystem.freeSpace(at: "/tmp"), free < jobCount * plan.bounds.disk
    {
      warnings.append(
        .warning(
          .littleSpace,
          "/tmp has only \(free / 1_000_000) MB free for \(jobCount.counted("run")) at a time, so one submission can fill it. "
            + "Lower \"disk\" in the plan."))
    }
    return warnings
  }

  /// Refuses the mistakes that are no submission's: flags of the plan that no run takes, nodes without a program, and a
  /// missing program that all submissions are to run with. A submission whose own program is missing gets no points.
  private func checkArguments(of entry: GradePlan.Entry) throws {
    switch entry {
    case .task(let task):
      let command = task.command(seed: task.seeds[0], isRealTime: realTime)
      try check(command, of: task.name, workload: task.workload, nodeArguments: arguments)
    case .step(let step):
      if realTime { throw FileProblem("\(plan): \(step.name) runs only in virtual time. Remove --real-time") }
      // Parsing takes time, and the schedules as they are suit a cluster of one program.
      let isPlain = step.addedFlags.isEmpty && bin.count == 1 && Program.assignment(bin[0]).nodes.isEmpty
      for schedule in step.lab.schedules.prefix(isPlain ? 1 : .max) {
        // A schedule runs as a sweep, and its failing seed runs alone.
        for seed in isPlain ? ["--seed"] : ["--seeds", "--seed"] {
          try check(
            ["simulate", seed, "1"] + step.flags(of: schedule), of: step.name, workload: schedule.workload,
            nodeArguments: step.lab.nodeArguments(arguments))
        }
      }
    }
  }

  private func check(_ command: [String], of name: String, workload: String, nodeArguments: [String]) throws {
    let programs = bin.map { text in
      let (nodes, path) = Program.assignment(text.replacing("{workload}", with: workload))
      let isShared = namesSubmission && !path.contains(Self.submissionWord)
      return (nodes.isEmpty ? "" : nodes.joined(separator: ",") + "=") + (isShared ? path : "/proc/self/exe")
    }
    // Disk faults require a directory.
    let hasDirectory = nodeArguments.contains { $0.contains(Program.directoryWord) }
    let words =
      command
      + NodeCommand(bins: programs, arguments: hasDirectory ? ["--dir=\(Program.directoryWord)"] : []).words
    do {
      try TestEngine.check(TestRequest(parsing: words, origin: .job))
    } catch {
      throw FileProblem("\(plan): \(name): \(error)")
    }
  }

  private func readPlan() throws -> GradePlan {
    do {
      return try GradePlan(
        String(decoding: FileSystem.contents(of: plan, limit: 1 << 20), as: UTF8.self), isRealTime: realTime)
    } catch {
      throw FileProblem("\(plan): \(error)")
    }
  }
}
