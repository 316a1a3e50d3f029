// swift-tools-version: 6.2
import PackageDescription

/// Every module is compiled in Swift 6 mode with these on: `any` is written out, and an
/// import is visible only in the file that writes it, so an arrow between modules cannot
/// appear by accident.
let strict: [SwiftSetting] = [
  .enableUpcomingFeature("ExistentialAny"),
  .enableUpcomingFeature("InternalImportsByDefault"),
  .enableUpcomingFeature("MemberImportVisibility"),
]

/// Tests are never optimized: their macros compile faster, and a value lives to the end of its scope. What they
/// test is optimized by `make test`.
let unoptimized = strict + [.unsafeFlags(["-Onone", "-no-emit-module-separately-wmo"])]

/// `make build` links Swift's runtime into the programs. With `--static-swift-stdlib` the compiler would name the
/// libraries that a static Foundation consists of, but the tests could not use what it has compiled.
let runtime: [LinkerSetting] =
  Context.environment["EDDY_STATIC_RUNTIME"].map { folder in
    [
      .unsafeFlags([
        "-static-stdlib", "-l_FoundationCollections", "-l_FoundationCShims", "-lswiftSynchronization",
        // Where the archive of the C++ library is.
        "-L\(folder)", "-Xclang-linker", "-static-libgcc",
      ])
    ]
  } ?? []

/// A module in `Sources/FOLDER`, or in a folder of several modules there, is named `EddyFOLDER`: no name collides in the
/// graph of a package that depends on this one, and no module is hidden by a type of its own name.
///
/// `Double.rounded()` and its like call libm, which nothing else links in a program without Foundation.
func library(
  _ folder: String, in parent: String = "", named name: String? = nil,
  _ dependencies: [Target.Dependency] = []
) -> Target {
  .target(
    name: "Eddy" + (name ?? folder), dependencies: dependencies, path: "Sources/" + parent + folder,
    swiftSettings: strict,
    linkerSettings: [.linkedLibrary("m")])
}

func program(_ name: String, folder: String, _ dependencies: [Target.Dependency]) -> Target {
  .executableTarget(
    name: name, dependencies: dependencies, path: folder, swiftSettings: strict, linkerSettings: runtime)
}

func tests(_ name: String, _ dependencies: [Target.Dependency], exclude: [String] = []) -> Target {
  .testTarget(name: name, dependencies: dependencies, exclude: exclude, swiftSettings: unoptimized)
}

/// What several test targets share.
func testHelper(_ name: String, _ dependencies: [Target.Dependency] = []) -> Target {
  .target(name: name, dependencies: dependencies, path: "Tests/" + name, swiftSettings: unoptimized)
}

let argumentParser = Target.Dependency.product(name: "ArgumentParser", package: "swift-argument-parser")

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
    .package(url: "https://github.com/jpsim/Yams", from: "6.2.2"),
  ],
  targets: [
    // What a node is, without IO.
    library("Timing"),
    // JSON, the messages that are made of it, and seeded random numbers: all that the workbench needs of a node.
    library("Wire"),
    library("Node", ["EddyTiming", "EddyWire"]),
    // Consensus, without IO and without Maelstrom.
    library("Raft", ["EddyTiming"]),
    library("Workloads", ["EddyNode", "EddyRaft", "EddyTiming"]),

    // The event loop, and the daemon that joins a node to it.
    .target(name: "CEddyEventLoop", path: "Sources/CEventLoop"),
    library("EventLoop", ["CEddyEventLoop", "EddyTiming"]),
    // Child processes and files, which the daemon does without.
    .target(name: "CEddyProcess", dependencies: ["CEddyEventLoop"], path: "Sources/OS/CProcess"),
    library("Process", in: "OS/", ["CEddyEventLoop", "CEddyProcess", "EddyEventLoop", "EddyTiming"]),
    // The files of a node's disk.
    .target(name: "CEddyStorage", dependencies: ["CEddyEventLoop"], path: "Sources/OS/CStorage"),
    library("Daemon", ["CEddyStorage", "EddyEventLoop", "EddyNode", "EddyTiming"]),
    // One import for whoever writes a node.
    .target(
      name: "Eddy",
      dependencies: [
        "EddyDaemon", "EddyEventLoop", "EddyNode", "EddyTiming", "EddyWire",
        .product(name: "Logging", package: "swift-log"),
      ],
      path: "Sources/Eddy",
      swiftSettings: strict),
    // Eddy's own workloads with their flags: what the daemon and the simulator offer.
    library("Registry", in: "Programs/", ["EddyNode", "EddyWorkloads"]),
    program(
      "EddyNodeTool", folder: "Sources/Programs/eddy-node",
      ["EddyDaemon", "EddyNode", "EddyRegistry", "EddyWire"]),

    // The workbench. Checkers know histories and nothing else, a report knows no run, and only the
    // drivers of real processes and of files see the event loop.
    library("History", in: "Workbench/", ["EddyWire", "EddyTiming"]),
    // What checkers find and reports show, so that neither waits for the other to compile.
    library("Verdicts", in: "Workbench/", ["EddyHistory", "EddyWire", "EddyTiming"]),
    library("Linearizability", in: "Workbench/", ["EddyVerdicts", "EddyHistory", "EddyWire", "EddyTiming"]),
    library("Transactions", in: "Workbench/", ["EddyVerdicts", "EddyHistory", "EddyWire", "EddyTiming"]),
    // The checkers of histories that no workload of Eddy's makes.
    library("Judges", in: "Workbench/", ["EddyVerdicts", "EddyHistory", "EddyWire", "EddyTiming"]),
    library(
      "Checkers", in: "Workbench/",
      [
        "EddyJudges", "EddyLinearizability", "EddyTransactions", "EddyVerdicts", "EddyHistory", "EddyWire",
        "EddyTiming",
      ]),
    library("Network", in: "Workbench/", ["EddyHistory", "EddyWire", "EddyTiming"]),
    library(
      "Run", in: "Workbench/", ["EddyCheckers", "EddyHistory", "EddyNetwork", "EddyWire", "EddyTiming"]),
    // Watches the code of simulated nodes in real time.
    .target(name: "CEddySteps", path: "Sources/Workbench/CSteps"),
    library(
      "Simulation", in: "Workbench/",
      [
        "CEddySteps", "EddyCheckers", "EddyHistory", "EddyNetwork", "EddyNode", "EddyRun", "EddyServices",
        "EddyTiming",
      ]),
    // Tests of one's own: services and commands without IO, the Compose files that describe them, and their images.
    library("Services", in: "Services/", ["EddyTiming", "EddyWire"]),
    // Of Yams it imports only the parser, the module CYaml, which is no product: see `program` in the Makefile.
    library(
      "Compose", in: "Services/",
      [
        "EddyServices", "EddyEventLoop", "EddyProcess", "EddyHistory", "EddyNetwork",
        .product(name: "Yams", package: "Yams"),
      ]),
    library(
      "Images", in: "Services/",
      [
        "CEddyImages", "EddyDigest", "EddyServices", "EddyEventLoop", "EddyHistory", "EddyProcess",
        "EddyWire",
      ]),
    .target(name: "CEddyImages", dependencies: ["CEddyEventLoop"], path: "Sources/Services/CImages"),
    // Programs in virtual time: ptrace and seccomp, the kernel as the programs see it, and the nodes they are.
    .target(
      name: "CEddyVirtualProcess", dependencies: ["CEddyEventLoop", "CEddyProcess"],
      path: "Sources/VirtualPrograms/CVirtualProcess"),
    library("VirtualKernel", in: "VirtualPrograms/", ["EddyWire", "EddyTiming"]),
    library(
      "VirtualProcesses", in: "VirtualPrograms/",
      [
        "CEddyVirtualProcess", "EddyEventLoop", "EddyHistory", "EddyWire", "EddyProcess", "EddyRun",
        "EddyServices", "EddySimulation", "EddyTiming", "EddyVirtualKernel",
      ]),
    // SHA-256, for pages, grades and images.
    .target(name: "CEddyDigest", path: "Sources/Workbench/CDigest"),
    library("Digest", in: "Workbench/", ["CEddyDigest"]),
    // The scripts of its pages, as they are embedded: JavaScript in a C module.
    .target(name: "CEddyPage", path: "Sources/Workbench/PageScripts", exclude: ["run", "store", "wrapper"]),
    library(
      "Report", in: "Workbench/",
      ["CEddyPage", "EddyDigest", "EddyVerdicts", "EddyHistory", "EddyNetwork", "EddyWire", "EddyTiming"]),
    library(
      "ProcessCluster", in: "Workbench/",
      [
        "EddyEventLoop", "EddyProcess", "EddyHistory", "EddyNetwork", "EddyWire", "EddyRun", "EddyTiming",
        "EddyVirtualKernel",
      ]),
    // The files that a run leaves behind.
    library(
      "Store", in: "Workbench/",
      [
        "EddyCheckers", "EddyEventLoop", "EddyProcess", "EddyHistory", "EddyNetwork", "EddyWire",
        "EddyReport", "EddyRun", "EddyTiming",
      ]),
    // For other packages' tests: what a failing one was about, drawn.
    library(
      "SimulationTesting", in: "Workbench/",
      [
        "EddyEventLoop", "EddyProcess", "EddyHistory", "EddyNetwork", "EddyNode", "EddyReport",
        "EddySimulation",
        "EddyTiming",
      ]),
    // One import for whoever runs a workload of their own.
    library(
      "Import", in: "Workbench/", named: "Workbench",
      [
        "EddyCheckers", "EddyEventLoop", "EddyHistory", "EddyNetwork", "EddyNode", "EddyProcessCluster",
        "EddyReport", "EddyRun", "EddySimulation", "EddyStore", "EddyTiming",
      ]),
    // The nodes that `eddy new` writes, as they are embedded.
    .target(name: "CEddyTemplates", path: "Sources/Programs/CTemplates"),
    // The commands of `eddy`, which a workload of one's own gets by one call.
    library(
      "CommandLine", in: "Programs/",
      [
        "CEddyTemplates", "EddyEventLoop", "EddyProcess", "EddyProcessCluster", "EddyStore", "EddyCheckers",
        "EddyHistory", "EddyNetwork", "EddyVirtualKernel", "EddyVirtualProcesses",
        "EddyServices", "EddyCompose", "EddyImages", "EddyDigest",
        "EddyReport", "EddyRun", "EddySimulation", "EddyRegistry", "EddyNode",
        "EddyTiming", "EddyWire", argumentParser,
      ]),
    program("EddyTool", folder: "Sources/Programs/eddy", ["EddyCommandLine"]),

    // What `make bench` measures from within; no product.
    program(
      "LoopBenchmark", folder: "Benchmarks/LoopBenchmark",
      ["Eddy", "EddyDaemon", "EddyEventLoop", "EddyNode", "EddyTiming", "EddyWorkloads"]),
    // What `make checkers` measures; no product.
    program(
      "CheckerBenchmark", folder: "Benchmarks/CheckerBenchmark",
      ["EddyCheckers", "EddyHistory", "EddyNode", "EddyTiming"]),

    // Checks the sources, the documents and the Makefile against the project's conventions.
    tests("HouseRulesTests", []),
    // A node with a disk as a program, for tests that kill it; no product.
    program("DurableNode", folder: "Tests/DurableNode", ["EddyDaemon", "StorageTesting"]),
    // A workload of one's own whose handlers hang, print or leave their thread; no product.
    program(
      "MistakenHandler", folder: "Tests/MistakenHandler", ["Eddy", "EddyCommandLine", "EddyWorkbench"]),
    tests("TimingTests", ["EddyTiming"]),
    tests("EventLoopTests", ["EddyEventLoop", "CEddyEventLoop", "EddyProcess", "EddyTiming", "PipeTesting"]),
    tests("ProcessTests", ["EddyEventLoop", "EddyProcess", "EddyTiming", "PipeTesting"]),
    // Pipes for the tests of both.
    testHelper("PipeTesting", ["EddyEventLoop", "EddyProcess"]),
    tests("RaftTests", ["EddyRaft", "EddyTiming", "GoldenFiles"], exclude: ["Transcripts", "mistakes.py"]),
    // Transcripts as they were when a person last read them.
    testHelper("GoldenFiles"),
    tests("WireTests", ["EddyWire"]),
    tests("NodeTests", ["EddyNode", "EddyTiming"]),
    tests(
      "EddyTests",
      [
        "Eddy", "EddyHistory", "EddyNetwork", "EddySimulation", "EddyTiming", "EddyWire",
        .product(name: "Logging", package: "swift-log"),
      ]),
    tests(
      "WorkloadsTests",
      [
        "EddyWorkloads", "EddyRegistry", "EddyCheckers", "EddyHistory", "EddyNetwork", "EddyRaft",
        "EddyReport",
        "EddyRun", "EddySimulation", "EddySimulationTesting", "EddyNode", "EddyTiming", "GoldenFiles",
      ],
      exclude: ["Transcripts"]),
    // Histories as tests write them: a line per operation.
    testHelper("HistoryScripts", ["EddyCheckers", "EddyHistory", "EddyNode", "EddyTiming"]),
    tests(
      "HistoryTests", ["EddyHistory", "EddyNode", "EddyRun", "EddyStore", "EddyTiming", "HistoryScripts"]),
    tests(
      "CheckersTests",
      [
        "EddyLinearizability", "EddyCheckers", "EddyHistory", "EddyNetwork", "EddyNode", "EddyRun",
        "EddyStore", "EddyTiming", "HistoryScripts",
      ]),
    tests("JudgesTests", ["EddyJudges", "EddyHistory", "EddyTiming", "EddyVerdicts", "EddyWire"]),
    tests("NetworkTests", ["EddyHistory", "EddyNetwork", "EddyNode", "EddyTiming"]),
    tests(
      "RunTests",
      [
        "EddyCheckers", "EddyHistory", "EddyNetwork", "EddyNode", "EddyRun", "EddySimulation", "EddyTiming",
        "EddyWorkloads", "HistoryScripts",
      ]),
    tests(
      "SimulationTests",
      [
        "EddyCheckers", "EddyHistory", "EddyNetwork", "EddyNode", "EddyRun", "EddySimulation", "EddyTiming",
        "HistoryScripts", "StorageTesting",
      ]),
    // A node with a disk, for tests of disks.
    testHelper("StorageTesting", ["EddyNode", "EddyTiming"]),
    tests(
      "ReportTests",
      [
        "EddyCheckers", "EddyHistory", "EddyNetwork", "EddyNode", "EddyReport", "EddyRun", "EddySimulation",
        "EddyStore", "EddyTiming", "EddyWorkloads", "HistoryScripts",
      ]),
    tests("ServicesTests", ["EddyServices", "EddyTiming", "EddyWire"]),
    tests("ComposeTests", ["EddyCompose", "EddyServices"]),
    // The kernel's decisions, without programs.
    tests("VirtualKernelTests", ["EddyNode", "EddyTiming", "EddyVirtualKernel"]),
    // Programs in virtual time. One of them makes each system call in every way; no product.
    .executableTarget(name: "SystemCallProbe", path: "Tests/SystemCallProbe"),
    tests(
      "VirtualProcessesTests",
      [
        "EddyCheckers", "EddyEventLoop", "EddyHistory", "EddyNode", "EddyProcess", "EddyRun",
        "EddySimulation",
        "EddyServices", "EddyTiming", "EddyVirtualKernel", "EddyVirtualProcesses", "SystemCallProbe",
      ]),
    tests(
      "StoreTests",
      [
        "EddyStore", "EddyEventLoop", "EddyProcess", "EddyCheckers", "EddyHistory", "EddyNetwork",
        "EddyReport", "EddyRun",
        "EddySimulation", "EddyWorkloads", "EddyNode", "EddyTiming",
      ], exclude: ["EarlierRuns"]),
    tests("ImagesTests", ["CEddyDigest", "EddyDigest", "EddyImages", "EddyServices", "EddyWire"]),
    // Histories that Maelstrom recorded and judged, judged anew.
    tests(
      "ParityTests",
      [
        "EddyStore", "EddyCheckers", "EddyHistory", "EddyNetwork", "EddyReport", "EddyRun", "EddySimulation",
        "EddyNode", "EddyTransactions",
      ], exclude: ["Runs"]),
    // Every workload under every fault it survives, over hundreds of seeds.
    tests(
      "PropertyTests",
      [
        "EddyRegistry", "EddyCheckers", "EddyHistory", "EddyNetwork", "EddyReport", "EddyRun",
        "EddySimulation", "EddyWorkloads", "EddyNode", "EddyTiming",
      ]),
    // Drives the built executables as their users do, through pipes.
    tests(
      "CommandLineTests",
      [
        "EddyTool", "EddyCommandLine", "EddyNodeTool", "DurableNode", "MistakenHandler", "EddyEventLoop",
        "EddyProcess",
        "EddyDaemon", "EddyProcessCluster", "EddyCheckers", "EddyStore",
        "EddyHistory", "EddyNetwork", "EddyReport", "EddyRun", "EddySimulation",
        "EddyNode", "EddyTiming",
      ],
      exclude: ["EarlierDisks", "Nodes"]),
  ],
  swiftLanguageModes: [.v6],
  cLanguageStandard: .c11
)

// The commands only parse flags and print, and are the last module that a build waits for: `make` does not optimize them.
if Context.environment["EDDY_MAKE"] != nil {
  package.targets.first { $0.name == "EddyCommandLine" }?.swiftSettings = unoptimized
}

// `make docs` needs the plugin; whoever builds or depends on the package does not.
if Context.environment["EDDY_DOCS"] != nil {
  package.dependencies.append(.package(url: "https://github.com/swiftlang/swift-docc-plugin", from: "1.5.0"))
}
