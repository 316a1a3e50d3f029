import EddyCheckers
import EddyHistory
import EddyNode
import EddyRun
import EddySimulatedRuns
import EddyVirtualKernel
import EddyVirtualProcesses
import Foundation
import TesterSupport
import Testing

extension ProgramTests {
  /// Programs in many languages, unchanged, in virtual time: the nodes of `Examples/Nodes`.
  ///
  /// A node whose language is not installed, or that has not been built (`make -k -C Examples/Nodes`), is skipped.
  @Suite(.needsNamespaces) struct LanguageTests {
    struct Language: CustomTestStringConvertible, Sendable {
      var program: String
      /// What runs the program; nil if it runs by itself.
      var interpreter: String?

      var testDescription: String { program }

      var path: String { LanguageTests.folder + program }

      var isInstalled: Bool {
        let files = FileManager.default
        guard files.isExecutableFile(atPath: path) else { return false }
        // The script of the Java node runs what has been built.
        let classes = LanguageTests.folder + "build/java"
        guard interpreter != "java" || files.fileExists(atPath: classes) else { return false }
        return interpreter.map(TestSupport.isInstalled) ?? true
      }
    }

    static let folder =
      TestPath.root.path + "/Examples/Nodes/"

    static let all = [
      Language(program: "Python/threads.py", interpreter: "python3"),
      Language(program: "Python/coroutines.py", interpreter: "python3"),
      Language(program: "Ruby/node.rb", interpreter: "ruby"),
      Language(program: "JavaScript/node.js", interpreter: "node"),
      Language(program: "Java/node.sh", interpreter: "java"),
      Language(program: "build/go-static"), Language(program: "build/go-cgo"),
      Language(program: "build/rust"), Language(program: "build/swift"),
      Language(program: "build/c-epoll"), Language(program: "build/c-threads"),
    ]

    func run(
      _ language: Language, _ workload: String, seed: UInt64 = 7, order: RunQueue.Order = .fair
    ) throws -> SimulationOutcome {
      var texts = ["workload": workload, "node-count": "3", "time-limit": "3", "rate": "10", "latency": "50"]
      texts["seed"] = String(seed)
      if workload == "broadcast" { texts["nemesis"] = "partition,pause,loss,duplicate" }
      let plan = try SimulationPlan(texts)
      let environment = ProgramLaunch.environment(inherited: ProcessInfo.processInfo.environment, given: [])
      var host: TracedNodes?
      defer { host?.end() }
      let outcome = plan.run { run, seed in
        let made = TracedNodes(
          ProgramLaunch(path: language.path, environment: environment) {
            _ throws(ProgramLaunch.CannotStart) in []
          },
          names: run.options.nodes, seed: seed, order: order)
        host = made
        return made
      }
      return try require(outcome)
    }

    @Test(arguments: all.prefix(1)) func theSameSeedGivesTheSameRun(_ language: Language) throws {
      guard language.isInstalled else { return try skip("\(language.program) is not installed or not built") }
      let runs = [try run(language, "broadcast"), try run(language, "broadcast")]
      expectEqual(runs[0].failure, nil, "\(runs[0].failure.map { "\($0)" } ?? "")")
      expectEqual(runs[0].results.validity, .valid)
      expectEqual(runs[0].reproducibility?.description, "yes")
      expectEqual(runs[0].digest, runs[1].digest)
      expectGreater(runs[0].run.history.count, 40)
      expectEqual(runs[0].log.map(\.text), runs[1].log.map(\.text))
    }
  }
}
