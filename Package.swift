// swift-tools-version: 6.3
import Foundation
import PackageDescription

/// Every module is compiled in Swift 6 mode with these on: `any` is written out, and an
/// import is visible only in the file that writes it, so an arrow between modules cannot
/// appear by accident.
let strict: [SwiftSetting] = [
  .enableUpcomingFeature("ExistentialAny"),
  .enableUpcomingFeature("InternalImportsByDefault"),
  .enableUpcomingFeature("MemberImportVisibility"),
]

/// Tests are never optimized: their macros compile faster, and a value lives to the end of its scope.
let unoptimized = strict + [.unsafeFlags(["-Onone", "-no-emit-module-separately-wmo"])]

/// The Makefile links Swift's runtime into the programs. Unlike `--static-swift-stdlib`, these flags do not change how
/// modules are compiled.
let hasStaticRuntime = Context.environment["EDDY_STATIC_RUNTIME"] != nil
let staticRuntime = LinkerSetting.unsafeFlags([
  "-static-stdlib", "-l_FoundationCollections", "-l_FoundationCShims", "-lswiftSynchronization",
  "-Xclang-linker", "-static-libgcc",
  // CEddyStaticRuntime replaces these functions.
  "-Xlinker", "--wrap=arc4random", "-Xlinker", "--wrap=mktemp",
])

typealias Dependencies = [Target.Dependency]

/// A module in `Sources/FOLDER`, or in a folder of several modules there, is named `EddyFOLDER`: no name collides in the
/// graph of a package that depends on this one, and no module is hidden by a type of its own name.
///
/// `Double.rounded()` and its like call libm, which nothing else links in a program without Foundation.
func library(
  _ folder: String, in parent: String = "", named name: String? = nil, _ dependencies: Dependencies...
) -> Target {
  .target(
    name: "Eddy" + (name ?? folder), dependencies: Array(dependencies.joined()),
    path: "Sources/" + parent + folder, swiftSettings: strict, linkerSettings: [.linkedLibrary("m")])
}

func program(_ name: String, folder: String, _ dependencies: Dependencies) -> Target {
  .executableTarget(
    name: name, dependencies: dependencies + ["CEddyStaticRuntime"], path: folder, swiftSettings: strict,
    linkerSettings: hasStaticRuntime ? [staticRuntime] : [])
}

func tests(_ name: String, _ dependencies: Dependencies..., exclude: [String] = []) -> Target {
  .testTarget(
    name: name,
    dependencies: dependencies.joined() + ["Expectations", "Skipping", "TestPaths", "TestThreads"],
    exclude: exclude,
    swiftSettings: unoptimized)
}

/// A module that several test targets share.
func testHelper(_ name: String, _ dependencies: Dependencies = []) -> Target {
  .target(name: name, dependencies: dependencies, path: "Tests/Support/" + name, swiftSettings: unoptimized)
}

// Modules that are usually needed together. CI checks every import against the lists below.
let base: Dependencies = ["EddyTiming", "EddyWire"]
let histories: Dependencies = base + ["EddyHistory", "EddyText"]
let system: Dependencies = ["EddyEventLoop", "EddyProcess"]
let simulator: Dependencies =
  histories + ["EddyCheckers", "EddyNetwork", "EddyNode", "EddyRaftLab", "EddyRun", "EddySimulation"]

let argumentParser = Target.Dependency.product(name: "ArgumentParser", package: "swift-argument-parser")
let logging = Target.Dependency.product(name: "Logging", package: "swift-log")
let yams = Target.Dependency.product(name: "Yams", package: "Yams")

let package = Package(
  name: "eddy",
  products: [
    // To write a node: `import Eddy`. `import EddyWorkloads` for Eddy's own nodes, and the gossip engine.
    .library(name: "Eddy", targets: ["Eddy", "EddyWorkloads"]),
    // Consensus for a system of one's own, without IO: `import EddyRaft`.
    .library(name: "EddyRaft", targets: ["EddyRaft"]),
    // To test a node in virtual time: `import EddySimulationTesting`, or `import EddySimulation` without files.
    .library(name: "EddySimulation", targets: ["EddySimulation", "EddySimulationTesting"]),
    // To run a workload and a checker of one's own, in real and in virtual time: `import EddyWorkbench`.
    .library(name: "EddyWorkbench", targets: ["EddyWorkbench"]),
    // The command line of `eddy` for it: `import EddyCommandLine`. A product of its own, as it compiles a parser.
    .library(name: "EddyCommandLine", targets: ["EddyCommandLine"]),
    .executable(name: "eddy-node", targets: ["EddyNodeTool"]),
    .executable(name: "eddy", targets: ["EddyTool"]),
  ],
  dependencies: [
    .package(url: "https://github.com/apple/swift-argument-parser", from: "1.8.2"),
    .package(url: "https://github.com/apple/swift-log", from: "1.16.2"),
    // Eddy imports the module CYaml, which is no product of Yams, so a minor version could remove it.
    .package(url: "https://github.com/jpsim/Yams", .upToNextMinor(from: "6.2.2")),
  ],
  targets: [
    // What a node is, without IO.

    // `Instant`, and the queue of timers.
    library("Timing"),
    // JSON, the messages that are made of it, and seeded random numbers: all that the workbench needs of a node.
    library("Wire"),
    // The node runtime, the disk as handlers see it, and clients of the Maelstrom services. It re-exports EddyWire.
    library("Node", base),
    // Consensus, without IO and without Maelstrom.
    library("Raft", ["EddyTiming"]),
    // One handler per workload, and what they share: gossip, consensus and durability.
    library("Workloads", ["EddyNode", "EddyRaft", "EddyTiming"]),

    // The event loop, and the daemon that joins a node to it.
    .target(name: "CEddyEventLoop", path: "Sources/CEventLoop"),
    library("EventLoop", ["CEddyEventLoop", "EddyTiming"]),
    // Child processes and files, which the daemon does without.
    .target(name: "CEddyProcess", dependencies: ["CEddyEventLoop"], path: "Sources/Support/CProcess"),
    library("Process", in: "Support/", ["CEddyEventLoop", "CEddyProcess", "EddyEventLoop", "EddyTiming"]),
    // The files of a node's disk.
    .target(name: "CEddyStorage", dependencies: ["CEddyEventLoop"], path: "Sources/Support/CStorage"),
    // Runs a node on the standard streams, with a real disk.
    library("Daemon", ["CEddyStorage", "EddyEventLoop", "EddyNode", "EddyTiming"]),
    // One import for whoever writes a node.
    .target(
      name: "Eddy", dependencies: base + ["EddyDaemon", "EddyEventLoop", "EddyNode", logging],
      path: "Sources/Eddy", swiftSettings: strict),
    // The built-in workloads with their flags: what the daemon and the simulator offer.
    library("Registry", in: "Programs/", ["EddyNode", "EddyWorkloads"]),
    program(
      "EddyNodeTool", folder: "Sources/Programs/eddy-node",
      ["EddyDaemon", "EddyNode", "EddyRegistry", "EddyWire"]),

    // The workbench. Checkers know histories and nothing else, a report knows no run, and only the
    // drivers of real processes and of files see the event loop.

    // Operations and faults, their file formats, and the pairing of invocations with completions.
    library("History", in: "Checking/", base, ["EddyProgramOutput", "EddyText"]),
    // Formats of numbers and sentences, and helpers for collections. Nothing in it is public.
    library("Text", in: "Support/", base),
    // Reads what programs print: the reports of test runners, exceptions and stack traces.
    library("ProgramOutput", in: "Support/", base, ["EddyText"]),
    // What checkers find and reports show, so that neither waits for the other to compile.
    library("Verdicts", in: "Checking/", histories),
    // The linearizability checker for registers.
    library("Linearizability", in: "Checking/", histories, ["EddyVerdicts"]),
    // The checkers of transactions, and the consistency models.
    library("Transactions", in: "Checking/", histories, ["EddyVerdicts"]),
    // The checkers of histories that no built-in workload makes.
    library("ApplicationCheckers", in: "Checking/", named: "Judges", histories, ["EddyVerdicts"]),
    // The checkers of the other workloads, adapters for users' histories, and the challenges' rules. It re-exports
    // all checkers.
    library(
      "Checkers", in: "Checking/", histories,
      ["EddyJudges", "EddyLinearizability", "EddyTransactions", "EddyVerdicts"]),
    // State lines of Raft nodes, Raft's invariants, and the steps of the Raft lab.
    library("RaftLab", in: "Checking/", histories, ["EddyVerdicts"]),
    // Messages in flight, partitions, packet loss, the Maelstrom services, and the record of all messages.
    library("Network", in: "Workbench/", histories),
    // Recognizes protocols, and pairs requests with replies.
    library("Traffic", in: "Workbench/", histories, ["EddyNetwork"]),
    // One run without IO: its network, faults and history, the plan of a seed, and each workload's clients.
    library("Run", in: "Workbench/", histories, ["EddyCheckers", "EddyNetwork", "EddyRaftLab"]),
    // Watches the code of simulated nodes in real time.
    .target(name: "CEddySteps", path: "Sources/Workbench/CSteps"),
    // Drives a run in virtual time, with built-in nodes or a Compose project.
    library(
      "Simulation", in: "Workbench/", histories,
      ["CEddySteps", "EddyCheckers", "EddyNetwork", "EddyNode", "EddyRaftLab", "EddyRun", "EddyServices"]),
    // Compose tests: services and commands without IO, the Compose files that describe them, and their images.
    library("Model", in: "Compose/", named: "Services", histories),
    // Reads Compose files and test commands. Of Yams it imports only the parser; see `STATIC` in make/swift.mk.
    library("Reader", in: "Compose/", named: "Compose", base, system, ["EddyServices", "EddyText", yams]),
    // The image store: reads archives, merges their layers, and runs container engines.
    library(
      "Images", in: "Compose/", base, system, ["CEddyProcess", "EddyDigest", "EddyServices", "EddyText"]),
    // Programs in virtual time: ptrace and seccomp, the kernel as the programs see it, and the nodes they are.
    .target(
      name: "CEddyVirtualProcess", dependencies: ["CEddyEventLoop", "CEddyProcess"],
      path: "Sources/VirtualPrograms/CVirtualProcess", exclude: ["sites/python_hooks.py"]),
    // The kernel model, which decides the outcome of each intercepted system call.
    library("VirtualKernel", in: "VirtualPrograms/", base, ["EddyHistory", "EddyTraffic"]),
    // The disk model, file timestamps and directory listings.
    library(
      "VirtualDisk", in: "VirtualPrograms/", histories, system,
      ["CEddyVirtualProcess", "EddyRun", "EddyVirtualKernel"]),
    // The root file systems, mounts and volumes of Compose services.
    library(
      "Containers", in: "VirtualPrograms/", system,
      ["CEddyVirtualProcess", "EddyServices", "EddyVirtualDisk", "EddyVirtualKernel"]),
    // Nodes under ptrace: the tracer, their output, and their inspection for `eddy debug`.
    library(
      "VirtualProcesses", in: "VirtualPrograms/", histories, system,
      [
        "CEddyVirtualProcess", "EddyContainers", "EddyRun", "EddyServices", "EddySimulation", "EddyTraffic",
        "EddyVerdicts", "EddyVirtualDisk", "EddyVirtualKernel",
      ]),
    // SHA-256, for reports, grades and images.
    .target(name: "CEddyDigest", path: "Sources/Support/CDigest"),
    library("Digest", in: "Support/", ["CEddyDigest"]),
    // The scripts of the HTML reports, as they are embedded: JavaScript in a C module.
    .target(
      name: "CEddyPage", path: "Sources/Reporting/Assets",
      exclude: ["run", "store", "styles", "wrapper"]),
    // The recording of a run, and the search for the causes of its anomalies. It draws nothing.
    library(
      "Diagnosis", in: "Reporting/", histories, ["EddyNetwork", "EddyRaftLab", "EddyTraffic", "EddyVerdicts"]),
    // The HTML reports, with their charts and Lamport diagrams, and the exports.
    library(
      "Report", in: "Reporting/", histories,
      [
        "CEddyPage", "EddyDiagnosis", "EddyDigest", "EddyNetwork", "EddyRaftLab", "EddyTraffic",
        "EddyVerdicts",
      ]),
    // A run's nodes as child processes in real time.
    library(
      "ProcessCluster", in: "Workbench/", histories, system, ["EddyNetwork", "EddyRun", "EddyVirtualKernel"]),
    // The files that a run leaves behind.
    library(
      "Store", in: "Reporting/", histories, system,
      ["EddyCheckers", "EddyNetwork", "EddyRaftLab", "EddyReport", "EddyRun"]),
    // Runs, reruns and shrinks simulations of any target: built-in nodes, programs or a Compose project.
    library(
      "Runner", in: "Workbench/", simulator, system,
      [
        "EddyCompose", "EddyContainers", "EddyDigest", "EddyImages", "EddyProcessCluster", "EddyReport",
        "EddyServices", "EddyStore", "EddyTraffic", "EddyVirtualDisk", "EddyVirtualKernel",
        "EddyVirtualProcesses",
      ]),
    // Runs many seeds as jobs, and adds up their results. It parses no flags and prints nothing.
    library(
      "Sweeps", in: "Workbench/", simulator, system,
      ["EddyReport", "EddyRunner", "EddyServices", "EddyStore", "EddyVerdicts", "EddyVirtualDisk"]),
    // For the tests of other packages: a diagram of each failure.
    library(
      "SimulationTesting", in: "Workbench/", histories, system,
      ["EddyNetwork", "EddyNode", "EddyReport", "EddySimulation"]),
    // One import for whoever runs a custom workload.
    library(
      "Umbrella", in: "Workbench/", named: "Workbench", simulator,
      ["EddyEventLoop", "EddyProcessCluster", "EddyReport", "EddyStore"]),
    // The nodes that `eddy new` writes, as they are embedded.
    .target(name: "CEddyTemplates", path: "Sources/Programs/CTemplates"),
    // The commands of `eddy`, which a custom workload gets by one call.
    library(
      "CommandLine", in: "Programs/", simulator, system,
      [
        "CEddyTemplates", "EddyCompose", "EddyDigest", "EddyImages", "EddyProcessCluster", "EddyRegistry",
        "EddyReport", "EddyRunner", "EddyServices", "EddyStore", "EddySweeps", "EddyTraffic",
        "EddyVirtualDisk",
        "EddyVirtualKernel", "EddyVirtualProcesses", argumentParser,
      ]),
    program("EddyTool", folder: "Sources/Programs/eddy", ["EddyCommandLine"]),
    // Replaces two functions of glibc that the static runtimes refer to.
    .target(name: "CEddyStaticRuntime", path: "Sources/Programs/CStaticRuntime"),

    // What `make bench` measures from within; no product.
    program(
      "LoopBenchmark", folder: "Benchmarks/LoopBenchmark",
      ["Eddy", "EddyDaemon", "EddyEventLoop", "EddyNode", "EddyTiming", "EddyWorkloads"]),
    // What `make checkers` measures; no product.
    program(
      "CheckerBenchmark", folder: "Benchmarks/CheckerBenchmark",
      ["EddyCheckers", "EddyHistory", "EddyNode", "EddyTiming"]),

    // `eddy-node` as a process on three pipes.
    testHelper("DaemonTesting", system + ["Expectations", "Skipping"]),
    // Pipes for the tests of the loop and of processes.
    testHelper("PipeTesting", system),
    // Transcripts as they were when a person last read them.
    testHelper("GoldenFiles"),
    // Histories as tests write them: a line per operation.
    testHelper("HistoryScripts", histories + ["EddyCheckers", "EddyNode"]),
    // A node with a disk, for tests of disks.
    testHelper("StorageTesting", ["EddyNode", "EddyTiming"]),
    // `expectEqual` and `expectContains`.
    testHelper("Expectations"),
    // Skips the long tests, and those that this machine cannot run.
    testHelper("Skipping"),
    // The repository's root, and temporary paths.
    testHelper("TestPaths"),
    // Runs a few tests at a time, on threads that they may block.
    testHelper("TestThreads"),
    // A node with a disk as a program, for tests that kill it.
    program(
      "DurableNode", folder: "Tests/Support/DurableNode", ["EddyDaemon", "EddyNode", "StorageTesting"]),
    // A custom workload whose handlers hang, print or leave their thread.
    program(
      "MistakenHandler", folder: "Tests/Support/MistakenHandler",
      ["Eddy", "EddyCommandLine", "EddyNode", "EddyWorkbench"]),
    // A program that makes most of the intercepted system calls, in several ways.
    .executableTarget(name: "SystemCallProbe", path: "Tests/Support/SystemCallProbe"),

    // Checks the sources, the documents and the Makefile against the project's conventions.
    tests("HouseRulesTests"),
    // Tests/Loop/Package.swift builds the next two targets without the rest of this package.
    tests("TimingTests", ["EddyTiming"]),
    tests("EventLoopTests", system, ["EddyTiming", "PipeTesting"]),
    tests("ProcessTests", system, ["EddyTiming", "PipeTesting"]),
    tests("RaftTests", ["EddyRaft", "EddyTiming", "GoldenFiles"], exclude: ["Transcripts", "mistakes.py"]),
    tests("WireTests", ["EddyWire"]),
    tests("NodeTests", ["EddyNode", "EddyTiming"]),
    tests("EddyTests", simulator, ["Eddy", logging]),
    tests(
      "WorkloadsTests", simulator,
      ["EddyRaft", "EddyRegistry", "EddyReport", "EddySimulationTesting", "EddyWorkloads", "GoldenFiles"],
      exclude: ["Transcripts"]),
    // The workloads under faults, which take too long in the debug build of plain `swift test`.
    tests("WorkloadFaultsTests", ["WorkloadsTests"]),
    tests("HistoryTests", simulator, ["EddyStore", "HistoryScripts"]),
    tests(
      "CheckersTests", simulator, ["EddyLinearizability", "GoldenFiles", "HistoryScripts"],
      exclude: ["Transcripts"]),
    tests(
      "TransactionsTests", histories,
      ["EddyCheckers", "EddyNode", "EddyStore", "GoldenFiles", "HistoryScripts"],
      exclude: ["Transcripts"]),
    tests("JudgesTests", histories, ["EddyJudges", "EddyVerdicts", "GoldenFiles"], exclude: ["Transcripts"]),
    tests("RaftLabTests", simulator, ["EddyWorkloads", "HistoryScripts"]),
    tests("NetworkTests", histories, ["EddyNetwork", "EddyNode", "EddyTraffic"]),
    tests("RunTests", simulator, ["EddyWorkloads", "HistoryScripts"]),
    tests(
      "SimulationTests", simulator,
      [
        "EddyReport", "EddyRunner", "EddyServices", "EddySweeps", "EddyTraffic", "EddyVirtualKernel",
        "HistoryScripts", "StorageTesting",
      ]),
    tests(
      "ReportTests", simulator,
      ["EddyDiagnosis", "EddyReport", "EddyStore", "EddyWorkloads", "HistoryScripts"]),
    tests("SweepsTests", simulator, system, ["EddyReport", "EddyRunner", "EddySweeps"]),
    tests("ServicesTests", histories, ["EddyServices"]),
    tests("ComposeTests", ["EddyCompose", "EddyNetwork", "EddyServices", "EddyText"]),
    // The kernel's decisions, without programs.
    tests("VirtualKernelTests", ["EddyHistory", "EddyNode", "EddyTiming", "EddyVirtualKernel"]),
    // Programs in virtual time.
    tests(
      "VirtualProcessesTests", simulator, system,
      [
        "EddyServices", "EddyVirtualDisk", "EddyVirtualKernel", "EddyVirtualProcesses",
        "SystemCallProbe",
      ]),
    tests(
      "StoreTests", simulator, system, ["EddyReport", "EddyStore", "EddyWorkloads"], exclude: ["EarlierRuns"]),
    tests(
      "ImagesTests", ["CEddyDigest", "EddyDigest", "EddyImages", "EddyServices", "EddyWire"]),
    // Histories that Maelstrom recorded and checked, checked again.
    tests(
      "ParityTests", simulator, ["EddyReport", "EddyStore", "EddyTransactions"],
      exclude: ["README.md", "Runs"]),
    // Campaigns in the simulator: the built-in nodes under every fault that they survive, and nodes with planted bugs.
    tests("PropertyTests", simulator, ["EddyRegistry", "EddyReport", "EddyWorkloads"]),
    // The next two drive the built executables as their users do, through pipes.
    tests("DaemonTests", ["DaemonTesting", "EddyDaemon"], exclude: ["EarlierDisks", "Libraries"]),
    tests(
      "CommandLineTests", simulator, system,
      [
        "DaemonTesting", "EddyCommandLine", "EddyProcessCluster", "EddyReport", "EddyRunner", "EddyStore",
        "EddySweeps", "EddyVirtualProcesses",
      ],
      exclude: ["Nodes", "Stored-5eb697b", "Stored-f4a7f49"]),
  ],
  swiftLanguageModes: [.v6],
  cLanguageStandard: .c11
)

// The directory `Tests/NAMETests/Long` is the module `NAMELongTests`, so that `make test` need not compile it.
let withLongTests = [
  "Checkers", "CommandLine", "Compose", "History", "Judges", "Parity", "Property", "Raft", "RaftLab",
  "Report",
  "Run", "Simulation", "Store", "Transactions", "VirtualKernel", "VirtualProcesses", "Wire", "WorkloadFaults",
  "Workloads",
]
for name in withLongTests {
  package.targets.first { $0.name == name + "Tests" }!.exclude.append("Long")
  package.targets.append(
    .testTarget(
      name: name + "LongTests", dependencies: [.target(name: name + "Tests")],
      path: "Tests/\(name)Tests/Long",
      swiftSettings: unoptimized))
}

let targets = Dictionary(uniqueKeysWithValues: package.targets.map { ($0.name, $0) })

extension Target.Dependency {
  /// Nil for a product of another package.
  var targetName: String? {
    switch self {
    case .byNameItem(let name, _), .targetItem(let name, _): name
    default: nil
    }
  }
}

/// These targets, followed by all that they depend on.
@MainActor func withDependencies(_ names: [String]) -> [String] {
  var (all, seen) = ([String](), Set<String>())
  var pending = names[...]
  while let name = pending.popFirst() {
    guard seen.insert(name).inserted else { continue }
    all.append(name)
    pending += targets[name]!.dependencies.compactMap(\.targetName)
  }
  return all
}

// SwiftPM recompiles a module only if a direct dependency has changed. But a module also compiles in the layout of the
// structs that it gets indirectly, and crashes when they change. So all dependencies become direct, also in the products.
for target in package.targets {
  let direct = target.dependencies.compactMap(\.targetName)
  target.dependencies += withDependencies(direct).filter { !direct.contains($0) }.map { .target(name: $0) }
}
package.products = package.products.map { product in
  (product as? Product.Library).map { .library(name: $0.name, targets: withDependencies($0.targets)) }
    ?? product
}

// SwiftPM compiles every target of the root package before it runs any test. So the package has only the products, and
// the test modules and benchmarks that `EDDY_TESTS` selects. See "Select tests" in CONTRIBUTING.md.
let groups: [String: [String]] = [
  "daemon": ["TimingTests", "EventLoopTests", "WireTests", "NodeTests", "WorkloadsTests", "DaemonTests"],
  "short": package.targets.filter { $0.isTest && !$0.name.hasSuffix("LongTests") }.map(\.name),
  "all": package.targets.map(\.name),
]
// As dependencies, these programs would pass their linker flags on to the tests that start them.
let startedPrograms: [String: [String]] = [
  "DaemonTests": ["DurableNode"], "CommandLineTests": ["DurableNode", "MistakenHandler"],
]
let words = (Context.environment["EDDY_TESTS"] ?? "").split { $0 == "," || $0.isWhitespace }.map(String.init)
let selected = (words.isEmpty ? ["daemon"] : words).flatMap { groups[$0] ?? [$0] }
if let unknown = selected.first(where: { targets[$0] == nil }) {
  let known = groups.keys.sorted() + package.targets.filter(\.isTest).map(\.name).sorted()
  print("error: EDDY_TESTS names the unknown module \(unknown).")
  print("Choose from: \(known.joined(separator: ", "))")
  exit(1)
}
let needed = withDependencies(
  package.targets.filter { $0.path?.hasPrefix("Sources/") == true }.map(\.name) + selected
    + withDependencies(selected).flatMap { startedPrograms[$0] ?? [] })
package.targets.removeAll { !needed.contains($0.name) }

// The quick build passes `-Onone` to all packages, because the optimizer would take longer than the tests. Only the
// daemon's modules override that.
if Context.environment["EDDY_TEST_BUILD"] != nil {
  let optimized = [
    "EddyDaemon", "EddyEventLoop", "EddyNode", "EddyNodeTool", "EddyRaft", "EddyRegistry", "EddyTiming",
    "EddyWire", "EddyWorkloads",
  ]
  for target in package.targets where target.swiftSettings != nil {
    target.swiftSettings =
      optimized.contains(target.name) ? strict + [.unsafeFlags(["-Xfrontend", "-O"])] : unoptimized
  }
}

// `make docs` needs the plugin; whoever builds or depends on the package does not.
if Context.environment["EDDY_DOCS"] != nil {
  package.dependencies.append(.package(url: "https://github.com/swiftlang/swift-docc-plugin", from: "1.5.0"))
}
