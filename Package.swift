// swift-tools-version: 6.3
import PackageDescription

// The daemon and its libraries. The tester, `eddy`, is the package in Tester/.

let settings: [SwiftSetting] = [
  .enableUpcomingFeature("ExistentialAny"),
  // An import is visible only in the file that writes it, so a dependency cannot appear by accident.
  .enableUpcomingFeature("InternalImportsByDefault"),
  .enableUpcomingFeature("MemberImportVisibility"),
  // The tester has the same flag, and so sees the `package` declarations. It replaces `packageAccess`.
  .unsafeFlags(["-package-name", "eddy"]),
  // A debug build needs neither the compiler's checks of its own output, nor an index of the system's modules.
  .unsafeFlags(
    ["-Xfrontend", "-disable-llvm-verify", "-Xfrontend", "-sil-verify-none", "-index-ignore-system-modules"],
    .when(configuration: .debug)),
]

/// The Makefile's quick build passes `-Onone` to all packages, which the daemon's modules override.
let optimized: [SwiftSetting] =
  settings + [.unsafeFlags(["-Xfrontend", "-O"], .when(configuration: .release))]

/// Links Swift's runtime into a program. Unlike `--static-swift-stdlib`, it does not change how modules are compiled.
let staticRuntime: LinkerSetting = .unsafeFlags(
  [
    "-static-stdlib", "-l_FoundationCollections", "-l_FoundationCShims", "-lswiftSynchronization",
    "-Xclang-linker", "-static-libgcc",
    // CEddyStaticRuntime replaces these functions.
    "-Xlinker", "--wrap=arc4random", "-Xlinker", "--wrap=mktemp",
  ], .when(configuration: .release))

/// `Double.rounded()` and its like call libm, which nothing else links in a program without Foundation.
func library(
  _ name: String, at path: String, _ dependencies: [Target.Dependency] = [],
  settings: [SwiftSetting] = settings
) -> Target {
  .target(
    name: name, dependencies: dependencies, path: path, packageAccess: false, swiftSettings: settings,
    linkerSettings: [.linkedLibrary("m")])
}

func daemon(_ directory: String, _ dependencies: [Target.Dependency] = []) -> Target {
  library("Eddy" + directory, at: "Sources/" + directory, dependencies, settings: optimized)
}

func simulator(_ directory: String, _ dependencies: [Target.Dependency]) -> Target {
  library("Eddy" + directory, at: "Sources/Simulator/" + directory, dependencies)
}

func program(_ name: String, at path: String, _ dependencies: [Target.Dependency]) -> Target {
  .executableTarget(
    name: name, dependencies: dependencies + ["CEddyStaticRuntime"], path: path, packageAccess: false,
    swiftSettings: optimized, linkerSettings: [staticRuntime])
}

/// In one job, a module of tests expands each macro once, and compiles in two thirds of the time.
let inOneJob: SwiftSetting = .unsafeFlags([
  "-whole-module-optimization", "-disable-batch-mode", "-no-emit-module-separately-wmo", "-num-threads", "1",
])

func tests(_ name: String, _ dependencies: [Target.Dependency], exclude: [String] = []) -> Target {
  .testTarget(
    name: name, dependencies: dependencies + ["TestSupport"], exclude: exclude, packageAccess: false,
    swiftSettings: settings + [inOneJob])
}

let logging: Target.Dependency = .product(name: "Logging", package: "swift-log")

let modules: [Target] = [
  // `Instant`, and the queue of timers.
  daemon("Timing"),
  // The event loop, over a C shim for epoll and timerfd.
  .target(name: "CEddyEventLoop", path: "Sources/CEventLoop"),
  daemon("EventLoop", ["CEddyEventLoop", "EddyTiming"]),
  // JSON, the messages that are made of it, and seeded random numbers.
  daemon("Wire"),
  // The node runtime, the disk as handlers see it, and clients of the Maelstrom services. It does no I/O.
  daemon("Node", ["EddyTiming", "EddyWire"]),
  // Consensus, without I/O and without Maelstrom.
  daemon("Raft", ["EddyTiming"]),
  // One handler per workload, and what they share: gossip, consensus and durability.
  daemon("Workloads", ["EddyNode", "EddyRaft"]),
  // The built-in workloads with their flags.
  daemon("Registry", ["EddyWorkloads"]),
  // Runs a node on the event loop, with the standard streams and a data directory.
  .target(name: "CEddyStorage", dependencies: ["CEddyEventLoop"], path: "Sources/CStorage"),
  daemon("Daemon", ["CEddyStorage", "EddyEventLoop", "EddyNode"]),
  // One import for whoever writes a node, and async handlers.
  library("Eddy", at: "Sources/Eddy", ["EddyDaemon", logging]),
  // Replaces two functions of glibc that the static runtimes refer to.
  .target(name: "CEddyStaticRuntime", path: "Sources/CStaticRuntime"),

  // Formats of numbers and sentences, and helpers for collections.
  simulator("Basics", ["EddyTiming", "EddyWire"]),
  // What a run records: operations, faults, log lines and the states of nodes.
  simulator("Records", ["EddyBasics"]),
  // Messages in flight, partitions, packet loss, the Maelstrom services, and the journal of all messages.
  simulator("Network", ["EddyRecords"]),
  // A cluster of handlers in virtual time. CSteps watches their code in real time.
  .target(name: "CEddySteps", path: "Sources/Simulator/CSteps"),
  simulator("Simulation", ["CEddySteps", "EddyNetwork", "EddyNode"]),
  // Lamport diagrams as SVG.
  .target(
    name: "CEddyDiagramStyles", path: "Sources/Simulator/CDiagramStyles",
    exclude: ["lamport.css", "theme.css"]),
  simulator("Diagram", ["CEddyDiagramStyles", "EddyNetwork"]),
  // One import for unit tests of a node, and a diagram of each failure.
  simulator("SimulationTesting", ["EddyDiagram", "EddySimulation"]),
]

let targets: [Target] =
  modules + [
    program("EddyNodeTool", at: "Sources/eddy-node", ["EddyDaemon", "EddyRegistry"]),
    program("LoopBenchmark", at: "Benchmarks/LoopBenchmark", ["Eddy", "EddyWorkloads"]),

    library("TestSupport", at: "Tests/TestSupport", ["EddyEventLoop"]),
    // A node with a disk, and the same as a program for the tests that kill it.
    library("StorageTesting", at: "Tests/StorageTesting", ["EddyNode"]),
    program("DurableNode", at: "Tests/DurableNode", ["EddyDaemon", "StorageTesting"]),

    tests("TimingTests", ["EddyTiming"]),
    tests("EventLoopTests", ["EddyEventLoop"]),
    tests("WireTests", ["EddyWire"]),
    tests("NodeTests", ["EddyNode"]),
    tests("RaftTests", ["EddyRaft"], exclude: ["Transcripts", "mistakes.py"]),
    tests("WorkloadsTests", ["EddyRegistry", "EddySimulationTesting"], exclude: ["Transcripts"]),
    tests("DaemonTests", ["EddyDaemon"], exclude: ["EarlierDisks", "Libraries"]),
    tests("EddyTests", ["Eddy", "EddySimulation", logging]),
    tests("NetworkTests", ["EddyNetwork", "EddyNode"]),
    tests("SimulationTests", ["EddySimulationTesting", "StorageTesting"]),
  ]

// SwiftPM recompiles a module only if a direct dependency has changed. But a module also compiles in the layout of the
// structs that it gets indirectly, and crashes when they change. So all dependencies become direct, also in the products.

/// The target, and all targets that it needs.
@MainActor func withDependencies(_ name: String) -> Set<String> {
  var all: Set<String> = [name]
  for case .byNameItem(let dependency, _) in targets.first(where: { $0.name == name })!.dependencies {
    all.formUnion(withDependencies(dependency))
  }
  return all
}

@MainActor func product(_ name: String, _ modules: String...) -> Product {
  .library(name: name, targets: Set(modules.flatMap(withDependencies)).sorted())
}

for target in targets {
  var indirect: Set<String> = withDependencies(target.name).subtracting([target.name])
  for case .byNameItem(let direct, _) in target.dependencies { indirect.remove(direct) }
  target.dependencies += indirect.sorted().map { .target(name: $0) }
}

let package = Package(
  name: "eddy",
  products: [
    .executable(name: "eddy-node", targets: ["EddyNodeTool"]),
    // To write a node: `import Eddy`. `import EddyWorkloads` for the built-in handlers.
    product("Eddy", "Eddy", "EddyWorkloads"),
    // To embed consensus in another system: `import EddyRaft`.
    product("EddyRaft", "EddyRaft"),
    // To test a node in virtual time: `import EddySimulationTesting`.
    product("EddySimulation", "EddySimulationTesting"),
    .executable(name: "LoopBenchmark", targets: ["LoopBenchmark"]),
  ]
    // For the tester, so that each of its modules depends only on what it uses.
    + modules.map { product("_" + $0.name, $0.name) },
  dependencies: [.package(url: "https://github.com/apple/swift-log", from: "1.16.2")],
  targets: targets,
  cLanguageStandard: .c11
)
