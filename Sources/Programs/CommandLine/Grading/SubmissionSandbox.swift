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
      if !isUsual || CredentialName.isCredential(variable: name) || value.masked != value {
        variables.updateValue(nil, forKey: name)
      }
    }
    if isConfined { variables[Confinement.variable] = confinement(of: submission, forBuild: forBuild).text }
    return variables
  }

  private func confinement(of submission: String, forBuild: Bool) -> Confinement {
    let own: [String] = Paths.real(submission.isEmpty ? "." : submission).map { [$0] } ?? []
    var confinement = Confinement()
    confinement.visible = own + plan.visible.compactMap(Paths.real)
    if forBuild {
      confinement.writable = own
      confinement.keepsNetwork = plan.buildHasNetwork
    } else {
      addPrograms(to: &confinement, hasSubmission: !submission.isEmpty)
    }
    // A submission may lie inside another directory that was graded.
    confinement.hidden = secrets.filter { (path: String) -> Bool in
      !own.contains { $0.path(below: path) != nil }
    }
    return confinement
  }

  /// Adds the programs and the arguments that are not the submission's.
  private func addPrograms(to confinement: inout Confinement, hasSubmission: Bool) {
    let isWrapper: Bool = program.arguments.contains { $0.contains(Self.submissionWord) }
    let isMixed: Bool = !isWrapper && program.bins.contains { $0.contains(Self.submissionWord) }
    for path in program.bins.map({ Program.assignment($0).path }) where !path.contains(Self.submissionWord) {
      // A path with `{workload}` is no file yet.
      let file: String? = Paths.real(path)
      let directory: String? =
        file.map(Paths.folder) ?? (path.contains("/") ? Paths.real(Paths.folder(of: path)) : nil)
      if isMixed {
        for workload in plan.workloads {
          confinement.trusted[path.replacing("{workload}", with: workload)] = directory
        }
      } else if let shown = hasSubmission ? file : directory {
        confinement.visible.append(shown)
      }
    }
    let files: [String] = program.arguments.filter { $0.isAbsolute || $0.contains(".") }.compactMap(
      Paths.real)
    confinement.visible += files.filter { !Paths.isFolder($0) }
  }
}
