import EddyEventLoop
import EddyProcess
import EddyProcessCluster
import EddyRunner
import EddySweeps
import EddyText
import EddyVirtualProcesses

/// Decides what the build and the nodes of each submission get of the grader's files and variables.
struct SubmissionSandbox {
  static let submissionWord: String = "{submission}"
  /// The beginnings of the variables of compilers and package managers, beyond those that a node inherits.
  private static let toolPrefixes: [String] = [
    "CC", "CFLAGS", "CGO_", "CPPFLAGS", "CXX", "DOTNET_", "GOFLAGS", "GOPROXY", "GOSUMDB", "GOTOOLCHAIN",
    "HTTPS_PROXY",
    "HTTP_PROXY", "LANG", "LC_", "LDFLAGS", "MAVEN_", "NO_PROXY", "NPM_CONFIG_", "PIP_", "PKG_CONFIG_",
    "RUSTFLAGS",
    "RUSTUP_", "SSL_CERT_", "SWIFTLY_", "UV_",
  ]

  private let program: NodeCommand
  private let plan: GradePlan
  /// The plan's file, the grades and all submissions.
  private let secrets: [String]
  private let isConfined: Bool

  /// - Parameters:
  ///   - files: The plan's file and the directory of the grades.
  ///   - submissions: The paths of these submissions, and of those that were graded earlier.
  init(_ program: NodeCommand, plan: GradePlan, files: [String], submissions: [String], isConfined: Bool) {
    (self.program, self.plan, self.isConfined) = (program, plan, isConfined)
    secrets = (files + submissions.filter { !$0.isEmpty }).compactMap(Paths.real)
  }

  /// The variables to set or remove for the jobs of a submission. Call it before any build, which could change a link.
  func variables(of submission: String, forBuild: Bool) -> [String: String?] {
    let environment: [String: String] = System.environment
    let inherited: [String] = ProgramLaunch.environment(inherited: environment, given: [])
    var variables: [String: String?] = [:]
    for (name, value) in environment.sorted(by: <) where !plan.flagWords.contains(name) {
      let isUsual: Bool =
        inherited.contains("\(name)=\(value)")
        || Self.toolPrefixes.contains(where: name.uppercased().hasPrefix)
      let hasLogin: Bool = value.contains("://") && value.contains("@")
      if !isUsual || CredentialName.isCredential(variable: name) || value.masked != value || hasLogin {
        variables.updateValue(nil, forKey: name)
      }
    }
    if isConfined { variables[Confinement.variable] = confinement(of: submission, forBuild: forBuild).text }
    return variables
  }

  /// The paths of a submission's programs and scripts beside it, as with `--bin '{submission}.py'`.
  func filesBeside(_ submission: String) -> [String] {
    let words: [String] = program.bins.map { Program.assignment($0).path } + program.arguments
    let templates: [String] = words.filter { $0.hasPrefix(Self.submissionWord) }
    let endings: [String] = templates.map { String($0.dropFirst(Self.submissionWord.count)) }
    return endings.filter { !$0.isEmpty && !$0.contains("/") && !submission.hasSuffix("/") }.flatMap {
      ending in
      plan.workloads.map { submission + ending.replacing("{workload}", with: $0) }
    }.uniqued()
  }

  private func confinement(of submission: String, forBuild: Bool) -> Confinement {
    let beside: [String] = filesBeside(submission).filter { FileStatus($0)?.isRegular == true }
    let own: [String] = ([submission.isEmpty ? "." : submission] + beside).compactMap(Paths.real)
    var confinement = Confinement()
    confinement.visible = plan.visible.compactMap(Paths.real)
    confinement.projects = (secrets.map(Paths.folder) + [Paths.real(".") ?? "/"]).uniqued()
    // A submission may lie inside another directory that was graded.
    confinement.hidden = secrets.filter { (path: String) -> Bool in
      !own.contains { $0.path(below: path) != nil }
    }
    if forBuild {
      confinement.writable = own
      confinement.keepsNetwork = plan.buildHasNetwork
    } else {
      confinement.visible += own
    }
    addPrograms(to: &confinement, hasSubmission: !submission.isEmpty, forBuild: forBuild)
    return confinement
  }

  private func paths(of templates: [String]) -> [String] {
    templates.flatMap { path in plan.workloads.map { path.replacing("{workload}", with: $0) } }.uniqued()
  }

  /// What a student's programs would see of a reference solution, in the working directory or in their own directories.
  private static func hiddenParts(ofReference file: String, beside programs: [String]) -> [String] {
    let working: String = Paths.real(".") ?? "/"
    // The build may not have created a program or its directory yet.
    let places: [String] = programs.compactMap { (path: String) -> String? in
      let absolute: String = Paths.join(working, path)
      let parents = sequence(first: absolute.parentPath, next: \.parentPath).prefix(absolute.pathNames.count)
      return Paths.real(path).map(Paths.folder) ?? parents.compactMap(Paths.real).first
    }
    let shown: [String] = places + [working]
    guard shown.contains(where: { file.path(below: $0) != nil }), !file.hasPrefix("/usr/bin/") else {
      return []
    }
    let folder: String = Paths.folder(of: file)
    return shown.contains { $0.path(below: folder) != nil } ? [file] : [folder]
  }

  /// Adds the programs and the scripts that are not the submission's.
  private func addPrograms(to confinement: inout Confinement, hasSubmission: Bool, forBuild: Bool) {
    let isWrapper: Bool = program.arguments.contains { $0.contains(Self.submissionWord) }
    let isMixed: Bool = !isWrapper && program.bins.contains { $0.contains(Self.submissionWord) }
    let given: [String] = program.bins.map { Program.assignment($0).path }
    let templates: [String] = given.filter { !$0.contains(Self.submissionWord) }
    // Without submissions, the nodes that are named run the student's program.
    let references: [String] =
      isMixed ? templates : hasSubmission || given.count == 1 ? [] : given.filter(program.bins.contains)
    var files: [String] = program.arguments.filter { $0.contains(".") && !Paths.isFolder($0) }.compactMap(
      Paths.real)
    let others: [String] = paths(of: templates.filter { !references.contains($0) })
    files += others.compactMap(Paths.real)
    if !hasSubmission {
      // The program may be part of a submission that was graded earlier.
      confinement.hidden.removeAll { path in files.contains { $0.path(below: path) != nil } }
    }
    for path in paths(of: references) {
      guard let file = Paths.real(path), !files.contains(file) else { continue }
      confinement.trusted[path] = file
      confinement.projects.append(Paths.folder(of: file))
      if !hasSubmission { confinement.hidden += Self.hiddenParts(ofReference: file, beside: others) }
    }
    guard !forBuild else { return }
    // The system's directories are visible anyway.
    let shown: [String] = files.map { hasSubmission ? $0 : Paths.folder(of: $0) }
    let known: [String] = confinement.visible + ["/usr/bin", "/usr/local/bin"]
    confinement.visible += shown.filter { path in !known.contains { path.path(below: $0) != nil } }
  }
}
