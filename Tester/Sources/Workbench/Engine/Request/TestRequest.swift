import EddyEventLoop
import EddyProcess
package import EddyRun
import EddyStore

/// A test as a value: all that the flags of `eddy simulate` or `eddy test` say.
package struct TestRequest {
  /// Who has asked for the test.
  package enum Origin {
    /// The user has typed its flags.
    case user
    /// `eddy challenge` has chosen them. The arguments take that challenge again, without its seeds.
    case challenge([String])
    /// The same for the failing seed of a Raft step, which prints its own heading.
    case raftStep([String])
    /// A grade or a Raft step has chosen them, and runs the test as a ``Job``.
    case job
  }

  package enum SkippedSites: String, CaseIterable {
    case firstStart = "first-start"
    case all
  }

  package var origin: Origin = .user
  /// The arguments of `eddy` that make this request. Reports and replay commands quote them.
  package var arguments: [String] = []
  /// Whether the nodes are processes in real time, as with `eddy test`.
  package var isRealTime: Bool = false
  /// The stored run that this test runs again.
  package var replay: Replay?

  // MARK: What is tested

  /// The texts of the given options of ``PlanOption/all``, by name.
  package var texts: [String: String]
  /// The arguments of the nodes, or a Compose file.
  package var nodeArguments: [String] = []
  package var programs = ProgramOptions()
  package var project = ProjectOptions()
  /// Whether each node has its own host in real time. In virtual time, it always has.
  package var givesHosts: Bool = false
  /// What each seed chooses; nil if it chooses none of the options.
  package var swarmMode: Swarm.Mode?
  package var skippedSites: SkippedSites?
  /// The failures that do not count for the verdict, in addition to those of a Compose file.
  package var knownFailures: [String] = []

  // MARK: How it runs

  package var sweep = SweepOptions()
  /// The number of runs with consecutive seeds.
  package var testCount: Int = 1
  /// The number of seeds or reruns at a time; nil for one per CPU.
  package var jobs: Int?
  package var shrinks: Bool = false
  package var skipsReruns: Bool = false
  /// Whether to list the faults of a suite or the sites of a swarm, and try none.
  package var listsFaults: Bool = false
  /// The real time after which a call into a built-in node counts as endless, in seconds.
  package var stepTimeout: Int?
  /// Whether a service reports the end of its setup. If it is nil, a trial run finds that out.
  package var awaitsSetup: Bool?
  /// The number of a call into the nodes' code that traps, for tests of what becomes of a trap.
  package var plantedTrap: Int64?

  // MARK: What it shows and stores

  package var logs = LogOptions()
  package var store: String = ResultsDirectory.standard
  package var reports = ReportFiles()
  /// The size limit for the nodes' files that are stored with a run, in bytes.
  package var keptDataLimit: Int = 256 << 20
  /// Whether to write Jepsen's files too.
  package var writesEDN: Bool = false
  /// The given flags that Maelstrom has and Eddy ignores.
  package var ignoredFlags: [String] = []

  package init(_ texts: [String: String]) { self.texts = texts }
}

extension TestRequest {
  func has(_ option: PlanOption) -> Bool { texts[option.name] != nil }

  var workload: String? { texts[PlanOption.workload.name] }
  var withholdsDisks: Bool { has(.noDisk) }
  /// Whether the seed determines what the options do not, as with `--swarm` and `--search`.
  var isDrawn: Bool { swarmMode == .swarm || swarmMode == .search }
  /// `--suite` is a sweep unless `--seed` selects one run.
  package var isSweep: Bool {
    sweep.seeds != nil || sweep.checksAllStates || (project.suite != nil && !has(.seed))
  }
  var jobCount: Int { jobs ?? System.processorCount }

  var isJob: Bool { if case .job = origin { true } else { false } }
  var isRaftStep: Bool { if case .raftStep = origin { true } else { false } }
  var challenge: [String]? {
    switch origin {
    case .challenge(let words), .raftStep(let words): words
    case .user, .job: nil
    }
  }
  /// Whether the command that the user has typed accepts none of the flags, so that advice on them would mislead.
  var hasFixedFlags: Bool { isJob || challenge != nil }

  /// The files and directories that the test writes.
  var outputs: [String] { [store, sweep.findings, reports.junit, reports.sarif].compactMap(\.self) }

  /// Adds a value to an option that can be given several times.
  mutating func add(_ text: String, to option: PlanOption) {
    texts[option.name] = [texts[option.name], text].compactMap(\.self).joined(separator: option.separator)
  }
}
