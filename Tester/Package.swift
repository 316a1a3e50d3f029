// swift-tools-version: 6.3
import Foundation
import PackageDescription

// The tester, `eddy`. It builds on the daemon's package in the parent directory.

/// As in the daemon's package, whose `package` declarations the shared name makes visible.
let strict: [SwiftSetting] = [
  .enableUpcomingFeature("ExistentialAny"),
  .enableUpcomingFeature("InternalImportsByDefault"),
  .enableUpcomingFeature("MemberImportVisibility"),
  .unsafeFlags(["-package-name", "eddy"]),
]

/// Tests are never optimized: their macros compile faster, and a value lives to the end of its scope.
let unoptimized: [SwiftSetting] = strict + [.unsafeFlags(["-Onone", "-no-emit-module-separately-wmo"])]

/// The Makefile's quick build optimizes nothing here, because the optimizer would take longer than the tests.
let settings: [SwiftSetting] = Context.environment["EDDY_TEST_BUILD"] == nil ? strict : unoptimized

/// As for `eddy-node`. It needs the link command that the Makefile sets up; see `STATIC` in make/swift.mk.
let staticRuntime: LinkerSetting = .unsafeFlags([
  "-static-stdlib", "-l_FoundationCollections", "-l_FoundationCShims", "-lswiftSynchronization",
  "-Xclang-linker", "-static-libgcc", "-Xlinker", "--wrap=arc4random", "-Xlinker", "--wrap=mktemp",
  // Swift would export all symbols, which keeps unused code in the program.
  "-Xlinker", "--no-export-dynamic",
])

typealias Dependencies = [Target.Dependency]

/// The module `EddyNAME`, for the directory `Sources/GROUP/NAME`.
func library(_ path: String, _ dependencies: Dependencies) -> Target {
  .target(
    name: "Eddy" + path.split(separator: "/").last!, dependencies: dependencies, path: "Sources/" + path,
    packageAccess: false, swiftSettings: settings, linkerSettings: [.linkedLibrary("m")])
}

/// The module `CEddyNAME`, for the directory `Sources/GROUP/CNAME`.
func cLibrary(_ path: String, _ dependencies: Dependencies = [], exclude: [String] = []) -> Target {
  .target(
    name: "CEddy" + path.split(separator: "/").last!.dropFirst(), dependencies: dependencies,
    path: "Sources/" + path, exclude: exclude)
}

func program(_ name: String, at path: String, _ dependencies: Dependencies) -> Target {
  .executableTarget(
    name: name, dependencies: dependencies + [daemon("CEddyStaticRuntime")], path: path, packageAccess: false,
    swiftSettings: settings,
    linkerSettings: Context.environment["EDDY_STATIC_RUNTIME"] == nil ? [] : [staticRuntime])
}

func testLibrary(_ name: String, at path: String, _ dependencies: Dependencies) -> Target {
  .target(
    name: name, dependencies: dependencies, path: path, packageAccess: false, swiftSettings: unoptimized)
}

func tests(_ name: String, at path: String? = nil, _ dependencies: Dependencies, exclude: [String] = [])
  -> Target
{
  .testTarget(
    name: name, dependencies: dependencies + [path == nil ? "TesterSupport" : "TestSupport"], path: path,
    exclude: exclude, packageAccess: false, swiftSettings: unoptimized)
}

/// A module of the daemon's package, with the modules that it needs.
func daemon(_ module: String) -> Target.Dependency { .product(name: "_" + module, package: "eddy") }

/// A test module of the daemon's package. `Tests/Root` links to them, so that `make test` compiles nothing twice.
func daemonTests(_ name: String, _ modules: String..., exclude: [String] = []) -> Target {
  let dependencies: Dependencies = modules.map { $0.hasPrefix("Eddy") ? daemon($0) : .byName(name: $0) }
  return tests(name, at: "Tests/Root/" + name, dependencies, exclude: exclude)
}

/// A product of the daemon's package, offered again so that a user of the tester needs only one dependency.
func forwarding(_ product: String, from directory: String) -> Target {
  library("Libraries/" + directory, [.product(name: product, package: "eddy")])
}

let network: Target.Dependency = daemon("EddyNetwork")
let node: Target.Dependency = daemon("EddyNode")
let workloads: Target.Dependency = daemon("EddyWorkloads")
let argumentParser: Target.Dependency = .product(name: "ArgumentParser", package: "swift-argument-parser")
let yams: Target.Dependency = .product(name: "Yams", package: "Yams")

// A module may import its dependencies, and theirs. CI checks every import against them.
let modules: [Target] = [
  // Diagnostics, the masking of secrets, and text files.
  library("Support/Text", [daemon("EddyBasics")]),
  // Reads what programs print: the reports of test runners, exceptions and stack traces.
  library("Support/ProgramOutput", ["EddyText"]),
  // Child processes and files.
  cLibrary("Support/CProcess", [daemon("CEddyEventLoop")]),
  library("Support/Process", ["CEddyProcess", daemon("EddyEventLoop")]),
  // SHA-256, for reports, grades and images.
  cLibrary("Support/CDigest"),
  library("Support/Digest", ["CEddyDigest"]),

  // Reads and writes histories in all formats, and pairs invocations with completions.
  library("Checking/History", ["EddyProgramOutput", daemon("EddyRecords")]),
  // What checkers find and reports show, so that neither waits for the other to compile.
  library("Checking/Verdicts", ["EddyHistory"]),
  // The linearizability checker for registers.
  library("Checking/Linearizability", ["EddyVerdicts"]),
  // The checkers of transactions, and the consistency models.
  library("Checking/Transactions", ["EddyLinearizability"]),
  // The checkers of histories that no built-in workload makes.
  library("Checking/ApplicationCheckers", ["EddyVerdicts"]),
  // The checkers of the other workloads, adapters for users' histories, and the challenges' rules.
  library("Checking/Checkers", ["EddyApplicationCheckers", "EddyTransactions"]),
  // State lines of Raft nodes, Raft's invariants, and the steps of the Raft lab.
  library("Checking/RaftLab", ["EddyVerdicts"]),

  // Compose tests: services and commands, without I/O.
  library("Compose/Services", ["EddyHistory"]),
  // Reads Compose files and test commands. Of Yams it imports only the parser.
  library("Compose/ComposeFiles", ["EddyProcess", "EddyServices", yams]),
  // The image store: reads archives, merges their layers, and runs container engines.
  library("Compose/Images", ["EddyDigest", "EddyProcess", "EddyServices"]),

  // Programs in virtual time: ptrace, seccomp and namespaces.
  cLibrary("VirtualPrograms/CVirtualProcess", ["CEddyProcess"], exclude: ["sites/python_hooks.py"]),
  // The kernel model, which decides the outcome of each intercepted system call.
  library("VirtualPrograms/VirtualKernel", ["EddyTraffic"]),
  // The disk model, file timestamps and directory listings.
  library(
    "VirtualPrograms/VirtualDisk",
    ["CEddyVirtualProcess", "EddyDigest", "EddyProcess", "EddyRun", "EddyVirtualKernel"]),
  // The root file systems, mounts and volumes of Compose services.
  library("VirtualPrograms/Containers", ["EddyServices", "EddyVirtualDisk"]),
  // Nodes under ptrace: the tracer, their output, and their inspection for `eddy debug`.
  library("VirtualPrograms/VirtualProcesses", ["EddyContainers", "EddySimulatedRuns"]),

  // The recording of a run, and the search for the causes of its anomalies. It draws nothing.
  library("Reporting/Diagnosis", ["EddyRaftLab", "EddyTraffic", daemon("EddyDiagram")]),
  // The HTML reports with their charts and embedded scripts, what Lamport diagrams show of a run, and the exports.
  cLibrary("Reporting/CAssets", exclude: ["run", "store", "styles", "wrapper"]),
  library("Reporting/Report", ["CEddyAssets", "EddyDiagnosis", "EddyDigest"]),
  // The files that a run leaves behind.
  library("Reporting/Store", ["EddyProcess", "EddyReport", "EddyRun"]),

  // Recognizes protocols, and pairs requests with replies.
  library("Workbench/Traffic", ["EddyHistory", network]),
  // One run without I/O: its network, faults and history, the plan of a seed, and each workload's clients.
  library("Workbench/Run", ["EddyCheckers", "EddyRaftLab", network]),
  // Drives a run in virtual time, with built-in nodes, programs or a Compose project.
  library("Workbench/SimulatedRuns", ["EddyRun", "EddyServices", daemon("EddySimulation")]),
  // Drives a run in real time, with child processes.
  library("Workbench/ProcessCluster", ["EddyProcess", "EddyRun", "EddyVirtualKernel"]),
  // Runs, reruns and shrinks simulations of any target.
  library(
    "Workbench/Runner",
    ["EddyComposeFiles", "EddyImages", "EddyProcessCluster", "EddyStore", "EddyVirtualProcesses"]),
  // Runs many seeds as jobs, and adds up their results.
  library("Workbench/Sweeps", ["EddyRunner"]),
  // Runs a test, from its request to its verdict. It parses no flags, and reports its progress as events.
  library("Workbench/Engine", ["EddySweeps", daemon("EddyRegistry")]),

  // The commands of `eddy`, which a custom workload gets by one call. CTemplates embeds the nodes of `eddy new`.
  cLibrary("CTemplates"),
  library("CommandLine", ["CEddyTemplates", "EddyEngine", argumentParser]),
  program("EddyTool", at: "Sources/eddy", ["EddyCommandLine"]),

  // One import for whoever runs a custom workload.
  library("Libraries/Workbench", ["EddyProcessCluster", "EddySimulatedRuns", "EddyStore"]),
  forwarding("Eddy", from: "NodeProduct"),
  forwarding("EddyRaft", from: "RaftProduct"),
  forwarding("EddySimulation", from: "SimulationProduct"),
]

let shortTests: [Target] = [
  daemonTests("TimingTests", "EddyTiming"),
  daemonTests("EventLoopTests", "EddyEventLoop"),
  daemonTests("WireTests", "EddyWire"),
  daemonTests("NodeTests", "EddyNode"),
  daemonTests("RaftTests", "EddyRaft", exclude: ["Transcripts", "mistakes.py"]),
  daemonTests("WorkloadsTests", "EddyRegistry", "EddySimulationTesting", exclude: ["Transcripts"]),
  daemonTests("DaemonTests", "EddyDaemon", exclude: ["EarlierDisks", "Libraries"]),
  daemonTests("EddyTests", "Eddy", "EddySimulation"),
  daemonTests("NetworkTests", "EddyNetwork", "EddyNode"),
  daemonTests("SimulationTests", "EddySimulationTesting", "StorageTesting"),

  tests("ProcessTests", ["EddyProcess"]),
  tests("HistoryTests", ["EddySimulatedRuns", "EddyStore"]),
  tests("CheckersTests", ["EddySimulatedRuns"], exclude: ["Transcripts"]),
  tests("TransactionsTests", ["EddyStore"], exclude: ["Transcripts"]),
  tests("ApplicationCheckersTests", [], exclude: ["Transcripts"]),
  tests("RaftLabTests", ["EddySimulatedRuns", workloads]),
  tests("ServicesTests", ["EddyServices"]),
  tests("ComposeFilesTests", ["EddyComposeFiles", network]),
  tests("ImagesTests", ["EddyImages"]),
  tests("VirtualKernelTests", ["EddyVirtualKernel"]),
  tests("VirtualProcessesTests", ["EddyVirtualProcesses", "SystemCallProbe"]),
  tests("ReportTests", ["EddySimulatedRuns", "EddyStore", workloads]),
  tests("StoreTests", ["EddySimulatedRuns", "EddyStore", workloads], exclude: ["EarlierRuns"]),
  tests("TrafficTests", ["EddyTraffic"]),
  tests("RunTests", ["EddySimulatedRuns", workloads]),
  tests("SimulatedRunsTests", ["EddySweeps", "StorageTesting"]),
  tests("SweepsTests", ["EddySweeps"]),
  tests("CommandLineTests", ["EddyCommandLine"], exclude: ["Nodes", "Stored-5eb697b", "Stored-f4a7f49"]),

  // The workloads in whole runs, and under faults that take too long in a debug build.
  tests("WorkloadFaultsTests", ["EddySimulatedRuns", "WorkloadsTests"]),
  // Campaigns in the simulator: the built-in nodes under every fault that they survive, and nodes with planted bugs.
  tests("PropertyTests", ["EddyReport", "EddySimulatedRuns", daemon("EddyRegistry")]),
  // Histories that Maelstrom recorded and checked, checked again.
  tests("ParityTests", ["EddySimulatedRuns", "EddyStore"], exclude: ["README.md", "Runs"]),
  // Checks the sources, the documents and the Makefile against the project's conventions.
  tests("HouseRulesTests", []),
]

/// The directory `Tests/NAMETests/Long` is the module `NAMELongTests`, so that `make test` need not compile it.
let longTests: [Target] = shortTests.compactMap { short in
  let path: String = "Tests/\(short.name)/Long"
  guard FileManager.default.fileExists(atPath: Context.packageDirectory + "/" + path) else { return nil }
  short.exclude.append("Long")
  return tests(short.name.dropLast("Tests".count) + "LongTests", at: path, [.byName(name: short.name)])
}

let helpers: [Target] = [
  testLibrary("TestSupport", at: "Tests/Root/TestSupport", [daemon("EddyEventLoop")]),
  testLibrary("TesterSupport", at: "Tests/TesterSupport", ["EddyCheckers", "TestSupport", node]),
  testLibrary("StorageTesting", at: "Tests/Root/StorageTesting", [node]),
  program("DurableNode", at: "Tests/Root/DurableNode", [daemon("EddyDaemon"), "StorageTesting"]),
  // A custom workload whose handlers hang, print or leave their thread.
  program(
    "MistakenHandler", at: "Tests/MistakenHandler", [daemon("Eddy"), "EddyCommandLine", "EddyWorkbench"]),
  // A program that makes most of the intercepted system calls, in several ways.
  .executableTarget(name: "SystemCallProbe", path: "Tests/SystemCallProbe"),
  // What `make checkers` measures.
  program("CheckerBenchmark", at: "Benchmarks/CheckerBenchmark", ["EddyCheckers", node]),
]

let targets: [String: Target] = Dictionary(
  uniqueKeysWithValues: (modules + shortTests + longTests + helpers).map { ($0.name, $0) })

/// The names of these targets, and of all targets that they need.
@MainActor func withDependencies(_ names: [String]) -> [String] {
  var (all, pending): (Set<String>, [String]) = ([], names)
  while let name = pending.popLast() {
    guard all.insert(name).inserted else { continue }
    for case .byNameItem(let dependency, _) in targets[name]!.dependencies { pending.append(dependency) }
  }
  return all.sorted()
}

// As in the daemon's package, all dependencies become direct, so that SwiftPM recompiles what a change affects.
let direct: [String: Dependencies] = targets.mapValues(\.dependencies)
for target in targets.values {
  let needed: [String] = withDependencies([target.name])
  var products: [String: String] = [:]
  for case .productItem(let name, let package?, _, _) in needed.flatMap({ direct[$0]! }) {
    products[name] = package
  }
  target.dependencies =
    needed.filter { $0 != target.name }.map { .byName(name: $0) }
    + products.sorted(by: <).map { .product(name: $0.key, package: $0.value) }
}

// SwiftPM compiles every target of a package before it runs any test. So the package has only the test modules and
// benchmarks that `EDDY_TESTS` selects. See "Select tests" in CONTRIBUTING.md.
let groups: [String: [String]] = ["short": shortTests.map(\.name), "all": targets.keys.sorted()]
/// As dependencies, these programs would pass their linker flags on to the tests that start them.
let startedPrograms: [String: [String]] = [
  "DaemonTests": ["DurableNode"], "CommandLineTests": ["DurableNode", "MistakenHandler"],
]
let selected: [String] = (Context.environment["EDDY_TESTS"] ?? "short")
  .split { $0 == "," || $0.isWhitespace }.flatMap { groups[String($0)] ?? [String($0)] }
if let unknown = selected.first(where: { targets[$0] == nil }) {
  let known: [String] = groups.keys.sorted() + (shortTests + longTests).map(\.name).sorted()
  print("error: EDDY_TESTS names the unknown module \(unknown).")
  print("Choose from: \(known.joined(separator: ", "))")
  exit(1)
}
let programs: [String] = withDependencies(selected).flatMap { startedPrograms[$0] ?? [] }

let package = Package(
  name: "tester",
  products: [
    .executable(name: "eddy", targets: ["EddyTool"]),
    // To run a custom workload and checker, in real and in virtual time: `import EddyWorkbench`.
    .library(name: "EddyWorkbench", targets: withDependencies(["EddyWorkbench"])),
    // The command line of `eddy` for such a workload: `import EddyCommandLine`.
    .library(name: "EddyCommandLine", targets: withDependencies(["EddyCommandLine"])),
    .library(name: "Eddy", targets: ["EddyNodeProduct"]),
    .library(name: "EddyRaft", targets: ["EddyRaftProduct"]),
    .library(name: "EddySimulation", targets: ["EddySimulationProduct"]),
  ],
  dependencies: [
    .package(name: "eddy", path: ".."),
    .package(url: "https://github.com/apple/swift-argument-parser", from: "1.8.2"),
    // Eddy imports the module CYaml, which is no product of Yams, so a minor version could remove it.
    .package(url: "https://github.com/jpsim/Yams", .upToNextMinor(from: "6.2.2")),
  ],
  targets: withDependencies(modules.map(\.name) + selected + programs).map { targets[$0]! },
  cLanguageStandard: .c11
)

// `make docs` needs the plugin; whoever builds or depends on the package does not.
if Context.environment["EDDY_DOCS"] != nil {
  package.dependencies.append(.package(url: "https://github.com/swiftlang/swift-docc-plugin", from: "1.5.0"))
}
